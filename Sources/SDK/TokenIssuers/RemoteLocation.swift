internal import Cryptography
package import HTTPClientAPI
internal import Primitives

/// The URL of another server, and the authorities that may sign the server's certificate.
package struct RemoteLocation: Sendable, Equatable {
  package var url = ""
  /// In PEM. Empty for those of the system.
  package var authorities = ""

  package init(url: String = "", authorities: String = "") {
    self.url = url
    self.authorities = authorities
  }

  /// Whether the authorities are empty or contain certificates and nothing else.
  package var hasValidAuthorities: Bool {
    if authorities.isEmpty { return true }
    guard let blocks = PEM.all(in: authorities), !blocks.isEmpty else { return false }
    return blocks.allSatisfy { $0.label == "CERTIFICATE" && (try? CertificateInfo(der: $0.bytes)) != nil }
  }

  /// A request to this or another URL of the same system, with the limits for requests that a login waits for.
  package func request(
    _ method: String, _ url: String, headers: [(name: String, value: String)] = [], body: [UInt8]? = nil
  ) -> OutboundRequest {
    var request = OutboundRequest(method, url, headers: headers, body: body)
    request.tls.authorities = authorities
    request.limits.connect = .seconds(5)
    request.limits.total = .seconds(10)
    request.limits.responseBytes = 1 << 20
    return request
  }
}
