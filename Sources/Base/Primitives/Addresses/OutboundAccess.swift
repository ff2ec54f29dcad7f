/// For whom the server calls another system. Clients require this value, and engines have it from their mount.
package enum OutboundAccess: Sendable, Hashable {
  /// For the server itself, or a mount of the root namespace.
  case unrestricted
  /// For a mount of another namespace. It gets no credentials, files or Unix sockets of the server.
  case tenant(AllowedNetworks)

  package var isTenant: Bool { self != .unrestricted }

  /// - Parameter address: the IP address that is about to be connected. A name could resolve differently next time.
  package func permits(_ address: String) -> Bool {
    guard case .tenant(let networks) = self else { return true }
    return networks.contains(address)
  }

  /// The error's text if no address of a host is permitted.
  package static let addressRefusal: String = "the address is not in the server's namespace_allowed_networks"

  /// The error's text for something that belongs to the server.
  package static func refusal(of subject: String) -> String { "only mounts of the root namespace can use \(subject)" }
}
