/// The addresses to which the server connects for somebody whom it does not trust. Without limits, they could make it
/// talk to services that trust the server.
package struct AllowedNetworks: Sendable, Hashable {
  /// All but the protected addresses. Private networks are allowed, because databases and directories are there.
  package static let `default`: AllowedNetworks = AllowedNetworks(
    ["0.0.0.0/0", "::/0"].compactMap { AddressBlock($0) })

  /// This machine, its links, and the metadata services of clouds that are not link-local.
  private static let alwaysProtected: [AddressBlock] = [
    "0.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "224.0.0.0/4", "255.255.255.255", "100.100.100.200", "168.63.129.16",
    "192.0.0.192", "::", "::1", "fe80::/10", "ff00::/8", "fd00:ec2::/32", "fd20:ce::254", "fd00:c1::a9fe:a9fe",
  ].compactMap { AddressBlock($0) }

  package let blocks: [AddressBlock]
  private let protected: [AddressBlock]
  private let excluded: [AddressBlock]

  /// - Parameters:
  ///   - blocks: the only addresses to connect to. A protected address needs a block that lies in its protected range,
  ///     because `0.0.0.0/0` does not say that somebody wants loopback.
  ///   - protecting: further protected ranges.
  ///   - excluding: never connected to.
  package init(_ blocks: [AddressBlock], protecting: [AddressBlock] = [], excluding: [AddressBlock] = []) {
    self.blocks = blocks
    // A loopback address is already in a range, which a block can name as a whole.
    protected = Self.alwaysProtected + protecting.filter { new in !Self.alwaysProtected.contains { $0.contains(new) } }
    excluded = excluding
  }

  /// False for anything but an IP address without brackets, zone or port.
  package func contains(_ address: String) -> Bool {
    guard let bytes = IPAddress.unmappedBytes(address), allows(address) else { return false }
    return Self.embeddedIPv4(in: bytes).map { allows(IPAddress.text($0)) } ?? true
  }

  private func allows(_ address: String) -> Bool {
    let matches = blocks.filter { $0.contains(address) }
    if matches.isEmpty || excluded.contains(where: { $0.contains(address) }) { return false }
    return protected.allSatisfy { range in !range.contains(address) || matches.contains { range.contains($0) } }
  }

  /// What gateways take an IPv6 address for: compatible addresses (RFC 4291), NAT64 (RFC 6052) and 6to4 (RFC 3056).
  private static func embeddedIPv4(in address: [UInt8]) -> [UInt8]? {
    guard address.count == 16 else { return nil }
    if address.starts(with: [0x20, 0x02]) { return Array(address[2..<6]) }
    let last = Array(address.suffix(4))
    let isCompatible = address.prefix(12).allSatisfy { $0 == 0 } && last.contains { $0 > 1 }
    return isCompatible || address.starts(with: [0, 0x64, 0xFF, 0x9B]) ? last : nil
  }
}
