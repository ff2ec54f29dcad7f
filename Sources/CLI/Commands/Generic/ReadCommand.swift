internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct ReadCommand: Command, SupportsRawFormat {
  let words = ["read"]
  let synopsis = "Read the data at a path"
  let usage = "PATH [K=V ...]"
  let details = """
    Reads the data at a path, such as a secret, generated credentials or a configuration. K=V pairs
    are sent as query parameters.

        $ coffer read cubbyhole/notes
        $ coffer read -field=ttl sys/auth/token/tune
    """
  let arity = Arity.atLeast(1)
  let argumentKinds: [ArgumentKind] = [.path]
  let takesData = true
  let sharedFlags: SharedFlags = [.client, .format, .field]

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let path = call.path()
    let query = try DataArguments.query(call.arguments.dropFirst(), call.environment)
    let client = try call.client()
    if output.format == .raw && output.field.isEmpty {
      var request = APIRequest("GET", path, query: query)
      request.acceptsMarkup = true
      let response = try call.attempt("Error reading \(path)") { () throws(APIError) in try client.raw(request) }
      return call.environment.writeOutput(response.body)
    }
    let secret = try call.attempt("Error reading \(path)") { () throws(APIError) in
      try client.read(path, query: query)
    }
    guard let secret else { throw .remote("No value found at \(path)") }
    if output.isTable, output.field.isEmpty, path.hasPrefix(SnapshotTable.route),
      let files = secret.data?["files"]?.arrayValue
    {
      return SnapshotTable.print(files, call, output)
    }
    try output.secret(secret)
  }
}
