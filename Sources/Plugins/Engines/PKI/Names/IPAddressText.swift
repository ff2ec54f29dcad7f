internal import Glibc
internal import Primitives

/// Converts IP addresses to the form that certificates contain.
enum IPAddressText {
  /// 4 or 16 bytes. An IPv4 address in IPv6 form has 4. Nil if the text is not an address.
  static func bytes(_ text: String) -> [UInt8]? {
    var v4 = in_addr()
    if inet_pton(AF_INET, text, &v4) == 1 { return withUnsafeBytes(of: &v4) { Array($0.prefix(4)) } }
    var v6 = in6_addr()
    guard inet_pton(AF_INET6, text, &v6) == 1 else { return nil }
    let bytes = withUnsafeBytes(of: &v6) { Array($0.prefix(16)) }
    let isMapped = bytes.starts(with: [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xFF, 0xFF])
    return isMapped ? Array(bytes.suffix(4)) : bytes
  }

  /// The address and the mask of a range in CIDR notation. Nil if the text is not one.
  static func range(_ text: String) -> [UInt8]? {
    let parts = text.split(separator: "/", omittingEmptySubsequences: false)
    guard parts.count == 2, let address = bytes(String(parts[0])), let length = Int(parts[1]),
      (0...address.count * 8).contains(length)
    else { return nil }
    let mask = address.indices.map { index -> UInt8 in
      let bits = min(8, max(0, length - index * 8))
      return UInt8(truncatingIfNeeded: 0xFF00 >> bits)
    }
    return zip(address, mask).map { $0 & $1 } + mask
  }

  static func text(_ bytes: [UInt8]) -> String {
    var text = [CChar](repeating: 0, count: Int(INET6_ADDRSTRLEN))
    guard inet_ntop(bytes.count == 4 ? AF_INET : AF_INET6, bytes, &text, socklen_t(text.count)) != nil else {
      return ""
    }
    return String(decoding: text.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)), as: UTF8.self)
  }
}
