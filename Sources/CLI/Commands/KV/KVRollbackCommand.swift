internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct KVRollbackCommand: Command {
  let words = ["kv", "rollback"]
  let synopsis = "Restore an earlier version of a secret"
  let usage = "KEY"
  let details = """
    Writes the data of an earlier version as a new version.

        $ coffer kv rollback -version=2 secret/app
    """
  let arity = Arity.custom(
    1...1, few: "Invalid number of arguments (expected 1, got %)",
    many: "Invalid number of arguments (expected 1, got %)")
  let argumentKinds: [ArgumentKind] = [.secret]
  let sharedFlags: SharedFlags = [.client, .format, .field]
  private let mount = KVFlags.mount
  private let version = Flag<Int64>("version", default: 0, "Version to restore.")
  var flags: [any AnyFlag] { [mount, version] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    guard let requestedVersion = call.given(version) else { throw .local("Version flag must be specified") }
    if requestedVersion <= 0 { throw .local("Invalid value \(requestedVersion) for the version flag") }
    let client = try call.client()
    let target = try KVPath(changing: call.argument(0), mount: call[mount], call, client)
    guard target.isVersioned else { throw .remote("KV engine mount must be version 2 for rollback support") }
    let path = target.api("data")
    try call.showPolicy { $0.allow(.read, .create, .update, path: path) }
    let newest = try call.attempt("Error doing pre-read at \(path)") { () throws(APIError) in try client.read(path) }
    guard let newest else { throw .remote("No value found at \(path)") }
    guard let cas = newest.data?["metadata"]?["version"] else { throw .remote("No version found at \(path)") }
    let old = try call.attempt("Error doing pre-read at \(path)") { () throws(APIError) in
      try client.read(path, query: [("version", String(requestedVersion))])
    }
    guard let old else { throw .remote("No value found at \(path)") }
    // With `delete_version_after`, readable versions have a deletion time, too.
    guard let data = old.data?["data"]?.objectValue else {
      let fate = old.data?["metadata"]?["destroyed"] == true ? "destroyed" : "deleted"
      let failure = CommandFailure.remote("Cannot roll back to a version that has been \(fate)")
      throw target.absence(in: old).map(failure.caused) ?? failure
    }
    let body: JSONObject = ["data": .object(data), "options": ["cas": cas]]
    let secret = try call.attempt("Error writing data to \(path)") { () throws(APIError) in
      try client.put(path, body)
    }
    try output.written(secret, path)
  }
}
