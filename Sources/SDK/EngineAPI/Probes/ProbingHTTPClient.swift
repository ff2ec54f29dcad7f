package import HTTPClientAPI
internal import Primitives

/// The HTTP client of a mount. It asks for a probe whenever a request fails.
struct ProbingHTTPClient: HTTPClient {
  let http: any HTTPClient
  let probes: ProbeRequests

  func send(_ request: OutboundRequest) throws(HTTPClientError) -> OutboundResponse {
    try observed { () throws(HTTPClientError) in try http.send(request) }
  }

  func stream(
    _ request: OutboundRequest, receive: (ArraySlice<UInt8>) -> Bool
  ) throws(HTTPClientError) -> OutboundResponse {
    try observed { () throws(HTTPClientError) in try http.stream(request, receive: receive) }
  }

  private func observed(
    _ send: () throws(HTTPClientError) -> OutboundResponse
  ) throws(HTTPClientError) -> OutboundResponse {
    var hasFailed = true
    defer { probes.noteCall(hasFailed: hasFailed) }
    let response = try send()
    hasFailed = response.status >= 300
    return response
  }
}

extension HTTPClient {
  /// Asks the client's mount for a probe, because a response with a good status was not what it should be.
  package func noteUnusableResponse() { (self as? ProbingHTTPClient)?.probes.noteCall(hasFailed: true) }
}
