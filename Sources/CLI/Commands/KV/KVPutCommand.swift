internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct KVPutCommand: Command {
  let words = ["kv", "put"]
  let synopsis = "Write a secret"
  let usage = "KEY [K=V ...]"
  let details = """
    Replaces the data of a secret. A versioned engine keeps the previous versions. Data has the same
    form as for "write". A warning names the fields that the write drops. "kv patch" keeps them.

        $ coffer kv put secret/app user=app password=@password.txt
        $ coffer kv put -cas=1 -mount=secret app user=app2

    Version 1 of the engine has no check-and-set. There, -cas=0 reads the secret first, and writes
    only if it does not exist. That is not atomic, and needs the "read" capability. Other versions
    in -cas are refused.
    """
  let arity = Arity.custom(
    1...Int.max, few: "Not enough arguments (expected >1, got %)", many: "")
  let argumentKinds: [ArgumentKind] = [.secret]
  let takesData = true
  let sharedFlags: SharedFlags = [.client, .format, .field]
  private let mount = KVFlags.mount
  private let cas = Flag<Int64>(
    "cas", default: -1, "Check-and-set: write only if this is the current version; 0 if the secret must not exist.")
  var flags: [any AnyFlag] { [mount, cas] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    if call.arguments.count == 1 { throw .local("Must supply data") }
    let options = try KVFlags.options(cas, call)
    let data = try DataArguments.parse(call.arguments.dropFirst(), call.environment)
    let client = try call.client()
    let target = try KVPath(changing: call.argument(0), mount: call[mount], call, client)
    let path = target.api("data")
    var body = data
    if target.isVersioned {
      body = ["data": .object(data), "options": .object(options)]
    } else if !options.isEmpty {
      try requireAbsence(of: path, call, client)
    }
    let secret = try call.attempt("Error writing data to \(path)") { () throws(APIError) in
      try call.askingForHints(client).put(path, body)
    }
    if target.isVersioned {
      try output.versionWritten(secret, path: path)
    } else {
      try output.written(secret, path)
    }
  }

  /// The part of check-and-set that a client can do for an engine without versions.
  private func requireAbsence(of path: String, _ call: Invocation, _ client: APIClient) throws(CommandFailure) {
    guard call[cas] == 0 else { throw .local("-cas=\(call[cas]) is not supported on KV Version 1") }
    try call.showPolicy { $0.allow(.read, .create, .update, path: path) }
    let existing = try call.attempt("Error doing pre-read at \(path) for -cas=0") { () throws(APIError) in
      try client.read(path)
    }
    guard existing == nil else {
      throw .remote(
        "Error writing data to \(path): check-and-set parameter did not match the current version: the secret exists")
    }
    call.warn(
      "WARNING! -cas=0 is not atomic on KV Version 1: it can overwrite a secret that is created at the same time.")
  }
}
