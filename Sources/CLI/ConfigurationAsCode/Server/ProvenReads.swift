package import Client
internal import JSONText
internal import Primitives

/// Reads whose result decides what is written. An object that seems absent is created again with the password of the
/// files, so only the server's own answer counts as absence. Proxies send the same statuses.
extension APIClient {
  /// What the server's error for an unknown path means.
  package enum UnknownPath: Sendable {
    case fails
    /// For parts that a server may lack, where nothing is overwritten because of that.
    case isAbsent
  }

  /// Nil if the server says that nothing is there.
  package func stored(
    _ path: String, query: [(name: String, value: String)] = [], unknownPath: UnknownPath = .fails
  ) throws(APIError) -> Secret? {
    let answer: Secret?
    do throws(APIError) { answer = try secret(APIRequest("GET", path, query: query)) } catch {
      guard case .refused(let response) = error, response.status == 404, !response.isRaw,
        response.errors.isEmpty || unknownPath == .isAbsent
      else { throw error }
      // A deleted version has metadata.
      return response.envelope
    }
    guard let answer, !answer.requestID.isEmpty else {
      throw .malformed("the response for \(path) is not one of the server; check the proxies before it")
    }
    return answer
  }

  /// Nil if the server says that the folder is empty.
  func listed(_ path: String, unknownPath: UnknownPath = .fails) throws(APIError) -> Secret? {
    try stored(path, query: [("list", "true")], unknownPath: unknownPath)
  }
}
