package import AuditAPI
package import Primitives
package import SocketStream

/// The address of a receiver.
package enum Endpoint: Sendable, Equatable {
  /// `family` is AF_UNSPEC, AF_INET or AF_INET6.
  case network(host: String, port: String, SocketKind, family: Int32)
  case unix(path: String, SocketKind)

  /// - Parameter timeout: for connecting to each address, and for each `send`. Nil means no limit.
  package func connect(within timeout: TimeSpan?) throws(AuditDeviceError) -> DeviceConnection {
    switch self {
    case .unix(let path, let kind):
      guard let address = SystemAddress(unixPath: path) else {
        throw AuditDeviceError("unable to connect to \(path): the path is too long")
      }
      return try Self.connect(kind, toFirstOf: [address], name: path, within: timeout)
    case .network(let host, let port, let kind, let family):
      let found: [SystemAddress]
      do throws(SocketError) {
        found = try NameLookup.addresses(of: host, port: port, kind: kind, family: family)
      } catch {
        throw AuditDeviceError("unable to connect to \(host): \(error)")
      }
      return try Self.connect(kind, toFirstOf: found, name: "\(host):\(port)", within: timeout)
    }
  }

  private static func connect(
    _ kind: SocketKind, toFirstOf addresses: [SystemAddress], name: String, within timeout: TimeSpan?
  ) throws(AuditDeviceError) -> DeviceConnection {
    var reason = "no address"
    for address in addresses {
      do throws(SocketError) { return try DeviceConnection(kind, to: address, timeout: timeout) } catch {
        reason = error.kind == .timeout ? "Connection timed out" : error.description
      }
    }
    throw AuditDeviceError("unable to connect to \(name): \(reason)")
  }
}
