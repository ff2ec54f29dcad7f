internal import Gateway
internal import HTTPClientAPI
internal import HTTPServer
internal import Primitives

/// A client's request on its way from a standby to the leader.
///
/// Since protocol 6, it is a POST to `path`, with the envelope of a `ResolvedRequest` in a header field. Before, it is
/// the client's own request with additional fields: the address and certificates of its connection, and the position of
/// the listener. Fields of these names that a client sends are dropped.
enum ForwardedRequest {
  static let path: String = "/forward"
  private static let prefix = "coffer-peer-"
  private static let envelope: String = prefix + "request"
  private static let client = prefix + "client"
  private static let certificate = prefix + "client-certificate"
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

  /// Nil if the request does not have the form of protocol 6.
  static func resolved(in request: HTTPRequest) -> ResolvedRequest? {
    guard request.path == path, let text = request.headers[envelope] else { return nil }
    return ResolvedRequest(envelope: text, carrier: request)
  }

  /// The path and query in the earlier form. In a URL, `#` would begin a fragment, which is not sent.
  static func target(of request: HTTPRequest) -> String {
    (request.path + (request.query.isEmpty ? "" : "?" + request.query)).replacing("#", with: "%23")
  }

  static func write(_ request: HTTPRequest, to outbound: inout OutboundRequest) {
    outbound.headers = request.headers.all.filter { !ownFields.contains($0.name) && !$0.name.hasPrefix(prefix) }
    let address = request.remoteAddress.isEmpty ? "-" : request.remoteAddress
    outbound.headers.append(
      (client, "\(request.listener) \(request.isTLS) \(request.protocolName) \(request.remotePort) \(address)"))
    for der in request.clientCertificates { outbound.headers.append((certificate, Base64.encode(der))) }
    // An empty body has another meaning than none in some methods.
    outbound.body = request.body.isEmpty && request.headers["content-length"] == nil ? nil : request.body
  }

  /// The request as the standby received it. Nil if the fields are missing.
  static func read(_ request: HTTPRequest) -> HTTPRequest? {
    let parts = request.headers[client]?.split(separator: " ").map(String.init) ?? []
    guard parts.count == 5, let listener = Int(parts[0]), let port = Int(parts[3]) else { return nil }
    return request.with(
      headers: HTTPHeaders(request.headers.all.filter { !$0.name.hasPrefix(prefix) }), listener: listener,
      remoteAddress: parts[4] == "-" ? "" : parts[4], remotePort: port, isTLS: parts[1] == "true",
      protocolName: parts[2],
      clientCertificates: request.headers.values(certificate).compactMap { try? Base64.decode($0) })
  }

  static func response(_ response: OutboundResponse) -> HTTPResponse {
    let headers = response.headers.filter { !ownFields.contains($0.name.lowercased()) && !$0.name.hasPrefix(prefix) }
    return HTTPResponse(status: response.status, headers: headers, body: .bytes(response.body))
  }
}
