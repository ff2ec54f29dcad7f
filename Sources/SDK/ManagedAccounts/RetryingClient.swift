package import HTTPClientAPI
internal import Primitives
internal import RequestRetries

/// Repeats the requests of an engine that fail with a transient error.
package struct RetryingClient: HTTPClient {
  private let http: any HTTPClient
  private let isIdempotent: @Sendable (OutboundRequest) -> Bool

  /// - Parameter isIdempotent: false for a request that creates an account. It is repeated only if it has certainly had
  ///   no effect, because the second one would find the account and take it for somebody else's.
  package init(_ http: any HTTPClient, isIdempotent: @escaping @Sendable (OutboundRequest) -> Bool) {
    self.http = http
    self.isIdempotent = isIdempotent
  }

  package func send(_ request: OutboundRequest) throws(HTTPClientError) -> OutboundResponse {
    var marked = request
    marked.isIdempotent = isIdempotent(request)
    return try Retries.brief.send(marked, with: http, failure: Self.failure)
  }

  package func stream(
    _ request: OutboundRequest, receive: (ArraySlice<UInt8>) -> Bool
  ) throws(HTTPClientError) -> OutboundResponse {
    try http.stream(request, receive: receive)
  }

  /// A server that names the time for the next attempt is not asked earlier. The caller decides whether to wait.
  private static func failure(_ response: OutboundResponse) -> Retries.Failure? {
    response[header: "Retry-After"] == nil ? Retries.Failure(status: response.status) : nil
  }
}
