internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

/// Starts, shows and cancels the generation of a root token. If the server requires a token for that, the client uses
/// the socket in the server's data folder, if the server is local and this user has access.
struct RootGenerationClient {
  let client: APIClient
  let call: Invocation
  /// API path of the attempt.
  let path: String

  func begin(_ body: JSONObject) throws(CommandFailure) -> JSONObject {
    try request("Error initializing root generation") { (client) throws(APIError) in
      try client.state(APIRequest("PUT", path, body: body))
    }
  }

  func status() throws(CommandFailure) -> JSONObject {
    try request("Error getting root generation status") { (client) throws(APIError) in
      try client.state(APIRequest("GET", path))
    }
  }

  /// Nil if the server denies access.
  func visibleStatus() throws(CommandFailure) -> JSONObject? {
    try call.attempt("Error getting root generation status") { () throws(APIError) in
      do throws(APIError) { return try client.state(APIRequest("GET", path)) } catch {
        guard error.status == 403 else { throw error }
        return nil
      }
    }
  }

  func cancel() throws(CommandFailure) {
    _ = try request("Error canceling root token generation") { (client) throws(APIError) in
      try client.accepted(APIRequest("DELETE", path))
    }
  }

  private func request<R>(_ what: String, _ body: (APIClient) throws(APIError) -> R) throws(CommandFailure) -> R {
    try call.attempt(what) { () throws(APIError) in
      do throws(APIError) { return try body(client) } catch {
        guard error.status == 403 else { throw error }
        guard let socketClient = NodeSocketFile.client(of: client, call) else {
          call.warn(
            "This needs a token with sudo. Without one, run the command on the server's machine as the server's user.")
          throw error
        }
        return try body(socketClient)
      }
    }
  }
}
