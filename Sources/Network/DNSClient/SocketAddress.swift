internal import Glibc
internal import Primitives
package import SocketStream

/// An IP address with a port.
package struct SocketAddress: Sendable, Hashable, CustomStringConvertible {
  /// 4 bytes or 16.
  package let address: [UInt8]
  package let port: UInt16

  /// - Parameter address: 4 bytes or 16.
  package init?(address: [UInt8], port: UInt16) {
    guard address.count == 4 || address.count == 16 else { return nil }
    self.address = address
    self.port = port
  }

  /// - Parameter host: an address in text form, without brackets.
  package init?(host: String, port: UInt16) {
    guard let address = IPAddress.bytes(host) else { return nil }
    self.init(address: address, port: port)
  }

  /// The text form of the address.
  package var host: String { system.host ?? "" }

  package var description: String { address.count == 4 ? "\(host):\(port)" : "[\(host)]:\(port)" }

  package var system: SystemAddress {
    if address.count == 4 {
      var value = sockaddr_in()
      value.sin_family = sa_family_t(AF_INET)
      value.sin_port = port.bigEndian
      withUnsafeMutableBytes(of: &value.sin_addr) { $0.copyBytes(from: address) }
      return SystemAddress(&value, count: MemoryLayout<sockaddr_in>.size)
    }
    var value = sockaddr_in6()
    value.sin6_family = sa_family_t(AF_INET6)
    value.sin6_port = port.bigEndian
    withUnsafeMutableBytes(of: &value.sin6_addr) { $0.copyBytes(from: address) }
    return SystemAddress(&value, count: MemoryLayout<sockaddr_in6>.size)
  }
}
