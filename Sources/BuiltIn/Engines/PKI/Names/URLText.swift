internal import Primitives

/// Checks URLs that certificates contain.
enum URLText {
  /// Whether the text has a scheme and something after it (RFC 3986, section 3), such as `urn:shop:1`.
  static func isURI(_ text: String) -> Bool {
    let url = ParsedURL(text)
    guard let host = HostAndPort(url.hostAndPort), (host.port ?? "").utf8.allSatisfy(\.isASCIIDigit),
      !host.host.contains(".."), PercentEncoding.decodeBytes(text.utf8) != nil
    else { return false }
    return !url.scheme.isEmpty && text != url.scheme + ":"
      && text.utf8.allSatisfy { $0.isASCIIGraphic && !"<>\"{}|\\^`".utf8.contains($0) }
  }

  /// Whether clients can fetch the URL: it also has a host.
  static func isURL(_ text: String) -> Bool {
    guard isURI(text), let start = text.firstRange(of: "://") else { return false }
    return text[start.upperBound...].utf8.first.map { !"/?#".utf8.contains($0) } ?? false
  }
}
