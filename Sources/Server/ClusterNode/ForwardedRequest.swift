internal import HTTPClientAPI
internal import HTTPServer
internal import Primitives

/// A client's request on its way from a standby to the leader. Additional fields say what the leader cannot see itself:
/// the client's address and certificates, and the listener. Fields of these names that a client sends are dropped.
enum ForwardedRequest {
  private static let prefix = "coffer-peer-"
  private static let client = prefix + "client"
  private static let certificate = prefix + "client-certificate"
  /// In a response: the node is not the leader, and has not begun to process the request.
  static let refusal = prefix + "not-leading"

  /// They belong to one connection (RFC 9110, section 7.6.1), or the HTTP client sets them.
  private static let ownFields: StringSet = [
    "connection", "content-length", "transfer-encoding", "host", "upgrade", "keep-alive", "te", "trailer", "expect",
    "accept-encoding", "proxy-connection", "date",
  ]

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
    var original = request
    original.listener = listener
    original.isTLS = parts[1] == "true"
    original.protocolName = parts[2]
    original.remotePort = port
    original.remoteAddress = parts[4] == "-" ? "" : parts[4]
    original.clientCertificates = request.headers.values(certificate).compactMap { try? Base64.decode($0) }
    original.headers = HTTPHeaders(request.headers.all.filter { !$0.name.hasPrefix(prefix) })
    return original
  }

  static func response(_ response: OutboundResponse) -> HTTPResponse {
    HTTPResponse(
      status: response.status, headers: response.headers.filter { !ownFields.contains($0.name.lowercased()) },
      body: .bytes(response.body))
  }
}
