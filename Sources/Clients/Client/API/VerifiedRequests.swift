internal import HTTPClientAPI
internal import Primitives

/// Requests whose result decides what is written next, or what is reported as done. An object that seems absent is
/// created again with an old password, so only the server's own response counts.
extension APIClient {
  /// What the server's error for an unknown path means.
  package enum UnknownPath: Sendable {
    case fails
    /// For parts that a server may lack, where nothing is overwritten because of that.
    case isAbsent
  }

  /// Nil if the server says that nothing is there. A deleted version has metadata.
  package func stored(
    _ path: String, query: [(name: String, value: String)] = [], unknownPath: UnknownPath = .fails
  ) throws(APIError) -> Secret? {
    do throws(APIError) { return try sendVerified(APIRequest("GET", path, query: query)) } catch {
      guard case .refused(let response) = error, response.status == 404,
        response.body.confirmsAbsence || unknownPath == .isAbsent && error.isFromServer
      else { throw error }
      return response.envelope
    }
  }

  /// Nil if the server says that the folder is empty.
  package func listed(_ path: String, unknownPath: UnknownPath = .fails) throws(APIError) -> Secret? {
    try stored(path, query: [("list", "true")], unknownPath: unknownPath)
  }

  /// Sends a request to which the server always responds with an envelope.
  @discardableResult
  package func sendVerified(_ request: APIRequest) throws(APIError) -> Secret {
    guard let secret = try accepted(request) else { throw Self.foreignResponse(request) }
    return secret
  }

  /// Sends a request to which the server can respond without content. Nil for such a response. It confirms nothing, so
  /// the caller has to read what it has written.
  @discardableResult
  package func accepted(_ request: APIRequest) throws(APIError) -> Secret? {
    let response = try raw(request)
    let body = ResponseBody(response.body)
    guard body.fitsSuccess(status: response.status) else { throw Self.foreignResponse(request) }
    return body.secret
  }

  package static func foreignResponse(_ request: APIRequest) -> APIError {
    .malformed("the response for \(request.path) is not one of the server; check the proxies before it")
  }
}
