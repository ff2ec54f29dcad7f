package import Client
package import CommandFramework
internal import JSONText
internal import Primitives

struct ListCommand: Command {
  let words = ["list"]
  let synopsis = "List the keys below a path"
  let usage = "PATH"
  let details = """
    Lists the keys below a path. A key that ends with a slash is a folder.

        $ coffer list secret/metadata
    """
  let arity = Arity.exactly(1)
  let argumentKinds: [ArgumentKind] = [.path]
  let sharedFlags: SharedFlags = [.client, .format, .detailed]
  var flags: [any AnyFlag] { [PageFlags.after, PageFlags.limit] }

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let path = call.path()
    let client = try call.client()
    let request = APIRequest("GET", path, query: [(name: "list", value: "true")] + PageFlags.query(call))
    let secret = try call.attempt("Error listing \(path)") { () throws(APIError) in
      try client.secret(request, absentIsNil: true)
    }
    try output.list(secret, path)
  }
}

extension Output {
  package func list(_ secret: Secret?, _ path: String) throws(CommandFailure) {
    if let secret, secret.wrapInfo != nil { return try self.secret(secret) }
    let keys = secret?.data?["keys"]?.arrayValue
    if !isTable && keys == nil {
      structured([:])
      throw CommandFailure(status: 2)
    }
    guard let secret else { throw .remote("No value found at \(path)") }
    // The response contains no data, only warnings.
    if secret.data == nil { return try self.secret(secret) }
    guard keys != nil else { throw .remote("No entries found at \(path)") }
    self.keys(secret)
  }
}
