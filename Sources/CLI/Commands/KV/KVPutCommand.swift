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
    form as for "write".

        $ coffer kv put secret/app user=app password=@password.txt
        $ coffer kv put -cas=1 -mount=secret app user=app2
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
    let data = try DataArguments.parse(call.arguments.dropFirst(), call.environment)
    let client = try call.client()
    let target = try KVPath(call, client, mount: call[mount], argument: call.argument(0))
    let path = target.api("data")
    var body = data
    if target.isVersioned {
      let options: JSONObject = call[cas] >= 0 ? ["cas": .int(call[cas])] : [:]
      body = ["data": .object(data), "options": .object(options)]
    }
    let secret = try call.attempt("Error writing data to \(path)") { () throws(APIError) in
      try client.put(path, body)
    }
    if target.isVersioned {
      try output.versionWritten(secret, path: path)
    } else {
      try output.written(secret, path)
    }
  }
}
