internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct PathHelpCommand: Command {
  let words = ["path-help"]
  let synopsis = "Show the help for an API path"
  let usage = "PATH"
  let details = """
    Shows the help that the engine or auth method provides for a path of its API.

        $ coffer path-help sys/mounts
    """
  let arity = Arity.exactly(1)
  let argumentKinds: [ArgumentKind] = [.path]
  let sharedFlags: SharedFlags = [.client, .format]

  func run(_ call: Invocation) throws(CommandFailure) {
    try PathHelpRequest.show(call, path: call.path())
  }
}

enum PathHelpRequest {
  static func show(_ call: Invocation, path: String) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    let object = try call.attempt("Error retrieving help") { () throws(APIError) in
      try client.object(APIRequest("GET", path, query: [("help", "1")]))
    }
    if !output.isTable { return output.structured(.object(object)) }
    output.line(object["help"]?.stringValue ?? "")
  }
}
