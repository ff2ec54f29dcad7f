internal import DNSClient
package import Primitives

/// Which addresses a validation may connect to. The client chooses them by its DNS records, so without limits it could
/// make this server talk to services that trust it.
///
/// Private addresses are allowed, because an internal authority issues certificates for them.
package struct ForbiddenTargets: Sendable {
  /// This machine, its links, and the metadata services of clouds that are not link-local.
  private static let always = [
    "0.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "224.0.0.0/4", "255.255.255.255", "100.100.100.200", "168.63.129.16",
    "::", "::1", "fe80::/10", "ff00::/8", "fd00:ec2::254",
  ].compactMap { AddressBlock($0) }

  private let refused: [AddressBlock]
  private let permitted: [AddressBlock]
  private let excluded: [AddressBlock]

  /// - Parameters:
  ///   - own: addresses of this server and of the Kubernetes API server.
  ///   - permitted: if not empty, the only addresses to connect to. A range that lies in a refused one allows it.
  ///   - excluded: never connected to.
  package init(own: [String], permitted: [AddressBlock] = [], excluded: [AddressBlock] = []) {
    // This server's loopback address is already in a range, which a permission can name as a whole.
    refused =
      Self.always
      + own.compactMap { AddressBlock($0) }.filter { own in !Self.always.contains { $0.contains(own) } }
    self.permitted = permitted
    self.excluded = excluded
  }

  /// - Parameter address: 4 bytes or 16.
  package func contains(_ address: [UInt8]) -> Bool {
    Self.meanings(of: address).contains { !allows($0) }
  }

  private func allows(_ address: AddressBlock) -> Bool {
    if excluded.contains(where: { $0.contains(address) }) { return false }
    let permissions = permitted.filter { $0.contains(address) }
    if !permitted.isEmpty && permissions.isEmpty { return false }
    // `0.0.0.0/0` does not say that somebody wants loopback.
    return refused.allSatisfy { refused in
      !refused.contains(address) || permissions.contains { refused.contains($0) }
    }
  }

  /// The address, and the IPv4 address that gateways and the system take it for: mapped and compatible addresses (RFC
  /// 4291), NAT64 (RFC 6052) and 6to4 (RFC 3056).
  private static func meanings(of address: [UInt8]) -> [AddressBlock] {
    var meanings = [address]
    if address.count == 16 {
      let start = address.prefix(12)
      if start.elementsEqual([0, 0x64, 0xFF, 0x9B, 0, 0, 0, 0, 0, 0, 0, 0])
        || start.allSatisfy({ $0 == 0 }) && address.suffix(4).contains(where: { $0 > 1 })
      {
        meanings.append(Array(address.suffix(4)))
      }
      if start.starts(with: [0x20, 0x02]) { meanings.append(Array(address[2..<6])) }
    }
    return meanings.compactMap { SocketAddress(address: $0, port: 0).flatMap { AddressBlock($0.host) } }
  }
}
