internal import Cryptography
internal import EngineAPI
internal import HTTPServer
internal import Primitives

/// The header in which a proxy that terminates TLS passes on the client's certificate.
package struct ClientCertificateHeader: Sendable {
  /// A step from the header's value to certificates in DER. Raw values are the names in the configuration.
  package enum Decoder: String, Sendable {
    case percentEncoding = "URL"
    /// Also between colons, as in RFC 9440.
    case base64 = "BASE64"
    /// From PEM, in spite of the name.
    case pem = "DER"
  }

  /// In lower case.
  package var name: String
  package var decoders: [Decoder]

  package init(name: String, decoders: [Decoder]) {
    self.name = name.lowercased()
    self.decoders = decoders
  }

  /// The certificates in the value, in their order. Commas separate them, before or after percent-encoding.
  func certificates(in value: String) throws(EngineError) -> [[UInt8]] {
    var parts = Self.items(of: Array(value.utf8)).map { Array($0.utf8) }
    for decoder in decoders {
      var decoded: [[UInt8]] = []
      for part in parts {
        guard let results = Self.decode(part, decoder), !results.isEmpty else {
          throw .invalid("failed to decode the client certificate in the header \(name)")
        }
        decoded += results
      }
      parts = decoded
    }
    return parts
  }

  private static func items(of list: [UInt8]) -> [String] {
    list.split(separator: UInt8(ascii: ",")).map { String(decoding: $0, as: UTF8.self).trimmingWhitespace() }
  }

  /// Nil if the bytes are not in this encoding.
  private static func decode(_ part: [UInt8], _ decoder: Decoder) -> [[UInt8]]? {
    switch decoder {
    case .percentEncoding: return PercentEncoding.decodeBytes(part).map { [$0] }
    case .base64:
      let texts = items(of: part).map { text in
        text.hasPrefix(":") && text.hasSuffix(":") ? String(text.dropFirst().dropLast()) : text
      }
      let decoded = texts.compactMap { try? Base64.decode($0) }.filter { !$0.isEmpty }
      return decoded.count == texts.count ? decoded : nil
    case .pem:
      guard let blocks = PEM.all(in: items(of: part).joined(separator: "\n")),
        blocks.allSatisfy({ $0.label == "CERTIFICATE" })
      else { return nil }
      return blocks.map(\.bytes)
    }
  }
}

extension Forwarding {
  /// The client's certificate chain; nil without TLS.
  ///
  /// For a request of a trusted proxy, only the header counts: the certificate of the connection is the proxy's own,
  /// and must not log in its clients.
  static func clientCertificates(
    of request: HTTPRequest, _ settings: ForwardingSettings
  ) throws(EngineError) -> [[UInt8]]? {
    guard request.isTLS else { return nil }
    guard let header = settings.clientCertificateHeader, isFromProxy(request, settings) else {
      return request.clientCertificates
    }
    let values = request.headers.values(header.name)
    // The proxy must replace the header. If it only added its own, the first one would be the client's.
    guard values.count <= 1 else { throw .invalid("the header \(header.name) occurs more than once") }
    guard let value = values.first, !value.isEmpty else { return [] }
    return try header.certificates(in: value)
  }

  static func isFromProxy(_ request: HTTPRequest, _ settings: ForwardingSettings) -> Bool {
    settings.authorised.contains { $0.contains(request.remoteAddress) }
  }
}
