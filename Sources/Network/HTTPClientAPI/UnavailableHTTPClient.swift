internal import Primitives

/// Reaches nothing. For programs and tests that call no other system.
package struct UnavailableHTTPClient: HTTPClient {
  package init() {}

  package func send(_ request: OutboundRequest) throws(HTTPClientError) -> OutboundResponse {
    throw HTTPClientError(.unreachable, "this program calls no other systems")
  }

  package func stream(
    _ request: OutboundRequest, receive: (ArraySlice<UInt8>) -> Bool
  ) throws(HTTPClientError) -> OutboundResponse {
    try send(request)
  }
}
