package import Client
package import CommandFramework
internal import Primitives

struct DeleteCommand: Command {
  let words = ["delete"]
  let synopsis = "Delete the data at a path"
  let usage = "PATH [K=V ...]"
  let details = """
    Deletes the data at a path. Succeeds even if there is no data.

        $ coffer delete cubbyhole/notes
    """
  let arity = Arity.custom(
    1...Int.max, few: "Not enough arguments (expected at least 1, got %)", many: "")
  let argumentKinds: [ArgumentKind] = [.path]
  let takesData = true
  let sharedFlags: SharedFlags = [.client, .format, .field]

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let path = call.path()
    let query = try DataArguments.query(call.arguments.dropFirst(), call.environment)
    let client = try call.client()
    let (secret, isUnchanged) = try call.attempt("Error deleting \(path)") { () throws(APIError) in
      try client.change(APIRequest("DELETE", path, query: query))
    }
    if isUnchanged { return output.unchanged() }
    try output.deleted(secret, path)
  }
}

extension Output {
  package func deleted(_ secret: Secret?, _ path: String) throws(CommandFailure) {
    if let secret, secret.data != nil || secret.auth != nil || secret.wrapInfo != nil {
      return try self.secret(secret)
    }
    if let secret { warnings(of: secret) }
    if format == .table { line("Success! Data deleted (if it existed) at: \(path)") }
  }
}
