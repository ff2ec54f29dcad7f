internal import Gateway
internal import HTTPClientAPI
internal import HTTPServer
internal import Primitives

/// A client's request on its way from a standby to the leader.
///
/// It is a POST to `path`, with the envelope of a `ResolvedRequest` in a header field.
enum ForwardedRequest {
  static let path: String = "/forward"
  private static let prefix = "coffer-peer-"
  private static let envelope: String = prefix + "request"
  /// In a response: the node is not the leader, and has not begun to process the request.
  static let refusal = prefix + "not-leading"

  /// They belong to one connection (RFC 9110, section 7.6.1), or the HTTP client sets them.
  private static let ownFields: StringSet = [
    "connection", "content-length", "transfer-encoding", "host", "upgrade", "keep-alive", "te", "trailer", "expect",
    "accept-encoding", "proxy-connection", "date",
  ]

  static func write(_ resolved: ResolvedRequest, to outbound: inout OutboundRequest) {
    outbound.headers = [(envelope, resolved.envelope)]
    outbound.body = resolved.request.body
  }

  /// Nil if the request is not a forwarded one.
  static func resolved(in request: HTTPRequest) -> ResolvedRequest? {
    guard request.path == path, let text = request.headers[envelope] else { return nil }
    return ResolvedRequest(envelope: text, carrier: request)
  }

  static func response(_ response: OutboundResponse) -> HTTPResponse {
    let headers = response.headers.filter { !ownFields.contains($0.name.lowercased()) && !$0.name.hasPrefix(prefix) }
    return HTTPResponse(status: response.status, headers: headers, body: .bytes(response.body))
  }
}
