internal import Glibc

/// Converts between the text of an IP address and its 4 or 16 bytes.
package enum IPAddress {
  /// Nil if the text is not an address.
  package static func bytes(_ text: String) -> [UInt8]? {
    // The C library would read only up to a NUL.
    if text.utf8.contains(0) { return nil }
    var v4 = in_addr()
    if inet_pton(AF_INET, text, &v4) == 1 { return withUnsafeBytes(of: &v4) { Array($0) } }
    var v6 = in6_addr()
    return inet_pton(AF_INET6, text, &v6) == 1 ? withUnsafeBytes(of: &v6) { Array($0) } : nil
  }

  /// The same, but an IPv4 address in IPv6 form (`::ffff:192.0.2.1`) has 4 bytes.
  package static func unmappedBytes(_ text: String) -> [UInt8]? {
    bytes(text).map { $0.starts(with: mappedPrefix) ? Array($0.suffix(4)) : $0 }
  }

  /// The canonical form (RFC 5952). Empty unless there are 4 bytes or 16.
  package static func text(_ bytes: [UInt8]) -> String {
    guard bytes.count == 4 || bytes.count == 16 else { return "" }
    var text: [CChar] = Array(repeating: 0, count: Int(INET6_ADDRSTRLEN))
    inet_ntop(bytes.count == 4 ? AF_INET : AF_INET6, bytes, &text, socklen_t(INET6_ADDRSTRLEN))
    return String(nullTerminated: text)
  }

  private static let mappedPrefix: [UInt8] = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xFF, 0xFF]
}
