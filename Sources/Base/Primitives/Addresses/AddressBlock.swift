/// A range of network addresses in CIDR notation (RFC 4632, RFC 4291), or a single address.
package struct AddressBlock: Sendable, Hashable, CustomStringConvertible {
  private let bytes: [UInt8]
  private let prefixLength: Int

  /// Parses `192.0.2.0/24`, `2001:db8::/32` or a single address. Nil for anything else.
  package init?(_ text: String) {
    let parts = text.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
    guard let first = parts.first, let bytes = IPAddress.unmappedBytes(String(first)) else { return nil }
    self.bytes = bytes
    if parts.count == 2 {
      guard var length = Int(parts[1]) else { return nil }
      if bytes.count == 4, first.contains(":"), length >= 96 { length -= 96 }
      guard length >= 0, length <= bytes.count * 8 else { return nil }
      prefixLength = length
    } else {
      prefixLength = bytes.count * 8
    }
  }

  /// Whether the range contains `address`, an address without port. IPv4 addresses in IPv6 form count as IPv4.
  package func contains(_ address: String) -> Bool {
    IPAddress.unmappedBytes(address).map { contains(bytes: $0) } ?? false
  }

  private func contains(bytes other: [UInt8]) -> Bool {
    guard other.count == bytes.count else { return false }
    let whole = prefixLength / 8
    guard other.prefix(whole) == bytes.prefix(whole) else { return false }
    let rest = prefixLength % 8
    guard rest > 0, whole < bytes.count else { return true }
    let mask = UInt8(truncatingIfNeeded: 0xFF00 >> rest)
    return other[whole] & mask == bytes[whole] & mask
  }

  /// Whether the range contains every address of `other`.
  package func contains(_ other: AddressBlock) -> Bool {
    other.prefixLength >= prefixLength && contains(bytes: other.bytes)
  }

  /// The canonical form (RFC 5952), with the prefix length if the range has more than one address.
  package var description: String {
    let address = IPAddress.text(bytes)
    return prefixLength == bytes.count * 8 ? address : "\(address)/\(prefixLength)"
  }
}
