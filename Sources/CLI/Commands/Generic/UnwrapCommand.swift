internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct UnwrapCommand: Command {
  let words = ["unwrap"]
  let synopsis = "Unwrap a response with its wrapping token"
  let usage = "[TOKEN]"
  let details = """
    Returns the response that a wrapping token protects. This works only once: if it fails with a
    token that has not expired, somebody else has read the response. Without an argument, the
    current token is used as the wrapping token.

        $ coffer unwrap hvs.CAES…
    """
  let arity = Arity.between(0, 1)
  let sharedFlags: SharedFlags = [.client, .format, .field]

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    let token = call.path()
    var body: JSONObject?
    if !token.isEmpty && token != client.configuration.token { body = ["token": .string(token)] }
    var request = APIRequest("PUT", "sys/wrapping/unwrap", body: body)
    request.acceptsBareObject = true
    let secret = try call.attempt("Error unwrapping") { () throws(APIError) in try client.secret(request) }
    guard let secret else {
      if output.field.isEmpty && output.isTable {
        output.line("Successfully unwrapped. There was no data in the wrapped secret.")
      }
      return
    }
    try output.secret(secret)
  }
}
