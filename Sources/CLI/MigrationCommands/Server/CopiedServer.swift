internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives
internal import SecretMemory

/// One of the two servers of a copy.
struct CopiedServer {
  /// A request that the server has refused. Unlike other errors, it does not end the copy.
  struct Refusal: Error {
    let description: String
    let code: RefusalCode?
  }

  let call: Invocation
  let client: APIClient
  /// Such as "the old server".
  let name: String

  /// - Parameter namespace: below the client's own; empty, or with a slash at its end.
  func entering(_ namespace: String) -> CopiedServer {
    namespace.isEmpty ? self : CopiedServer(call: call, client: client.entering(namespace), name: name)
  }

  /// Nil if nothing is there.
  func read(_ path: String, version: Int64? = nil) throws -> JSONObject? {
    let query = version.map { [(name: "version", value: String($0))] } ?? []
    let data = try send("read", path) { () throws(APIError) in try client.read(path, query: query) }
    // Other servers than Coffer ignore the header of `withUntrustedPaths`.
    guard path != "auth/token/lookup-self", let id = data?["id"]?.stringValue, data?["accessor"] != nil,
      constantTimeEqual(id, client.configuration.token)
    else { return data }
    throw Refusal(description: "\(name) answers \(path) with the token of this command", code: nil)
  }

  func names(_ path: String) throws -> [String] {
    let data = try send("list", path) { () throws(APIError) in try client.list(path) }
    return (data?["keys"]?.arrayValue ?? []).compactMap(\.stringValue)
  }

  @discardableResult
  func write(_ path: String, _ body: JSONObject) throws -> JSONObject? {
    try send("write", path) { () throws(APIError) in try client.post(path, body) }
  }

  func delete(_ path: String) throws {
    _ = try send("delete", path) { () throws(APIError) in try client.delete(path) }
  }

  /// - Throws: `Refusal`, or `CommandFailure` if the server cannot respond.
  private func send(_ verb: String, _ path: String, _ request: () throws(APIError) -> Secret?) throws -> JSONObject? {
    do throws(APIError) { return try request()?.data } catch {
      // Vault also responds with 500 to data that it does not accept.
      guard case .refused(let response) = error, (400...500).contains(response.status) else {
        let failure = error
        return try call.attempt("Cannot \(verb) \(path) on \(name)") { () throws(APIError) -> JSONObject? in
          throw failure
        }
      }
      let reason = PlainText.oneLine(response.errors.joined(separator: "; "))
      throw Refusal(description: "\(name) refuses to \(verb) \(path): \(reason) (\(response.status))", code: error.code)
    }
  }
}
