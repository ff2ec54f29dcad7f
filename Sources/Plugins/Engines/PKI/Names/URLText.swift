internal import Primitives

/// Checks URLs that certificates contain.
enum URLText {
  /// Whether the text has a scheme and something after it (RFC 3986, section 3), such as `urn:shop:1`.
  static func isURI(_ text: String) -> Bool {
    guard let colon = text.firstIndex(of: ":") else { return false }
    let scheme = text[..<colon].utf8
    let isScheme =
      scheme.first.map(isLetter) ?? false
      && scheme.allSatisfy { isLetter($0) || (0x30...0x39).contains($0) || "+-.".utf8.contains($0) }
    return isScheme && text[colon...].utf8.count > 1
      && text.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F && !"<>\"{}|\\^`".utf8.contains($0) }
  }

  /// Whether clients can fetch the URL: it also has a host.
  static func isURL(_ text: String) -> Bool {
    guard isURI(text), let start = text.firstRange(of: "://") else { return false }
    return text[start.upperBound...].utf8.first.map { !"/?#".utf8.contains($0) } ?? false
  }

  private static func isLetter(_ c: UInt8) -> Bool { (0x61...0x7A).contains(c | 0x20) }
}
