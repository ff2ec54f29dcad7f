package import Primitives

/// Which addresses a validation may connect to. The client chooses them by its DNS records, so without limits it could
/// make this server talk to services that trust it.
///
/// Private addresses are allowed, because an internal authority issues certificates for them.
package struct ForbiddenTargets: Sendable {
  private let networks: AllowedNetworks
  let access: OutboundAccess

  /// - Parameters:
  ///   - access: that of the mount. Its settings cannot permit more.
  ///   - own: addresses of this server and of the Kubernetes API server.
  ///   - permitted: if not empty, the only addresses to connect to. A range that lies in a refused one allows it.
  ///   - excluded: never connected to.
  package init(access: OutboundAccess, own: [String], permitted: [AddressBlock] = [], excluded: [AddressBlock] = []) {
    self.access = access
    networks = AllowedNetworks(
      permitted.isEmpty ? AllowedNetworks.default.blocks : permitted,
      protecting: own.compactMap { AddressBlock($0) }, excluding: excluded)
  }

  /// - Parameter address: 4 bytes or 16.
  package func contains(_ address: [UInt8]) -> Bool {
    let text = IPAddress.text(address)
    return !networks.contains(text) || !access.permits(text)
  }
}
