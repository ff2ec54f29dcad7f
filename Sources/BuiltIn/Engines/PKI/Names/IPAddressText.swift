internal import Primitives

/// Converts ranges of IP addresses to the form that certificates contain.
enum IPAddressText {
  /// The address and the mask of a range in CIDR notation. Nil if the text is not one.
  static func range(_ text: String) -> [UInt8]? {
    let parts = text.split(separator: "/", omittingEmptySubsequences: false)
    guard parts.count == 2, let address = IPAddress.unmappedBytes(String(parts[0])), let length = Int(parts[1]),
      (0...address.count * 8).contains(length)
    else { return nil }
    let mask = address.indices.map { index -> UInt8 in
      let bits = min(8, max(0, length - index * 8))
      return UInt8(truncatingIfNeeded: 0xFF00 >> bits)
    }
    return zip(address, mask).map { $0 & $1 } + mask
  }
}
