internal import Glibc
internal import Primitives
internal import SocketStream

/// A TCP port on which a command waits for other programs. It closes with the last reference.
package final class LocalListener: Sendable {
  let descriptor: Int32
  package let port: UInt16

  /// - Parameter port: 0 for any free one.
  package init(host: String, port: UInt16) throws(FileError) {
    // Browsers find `localhost` at this address, even where it has an IPv6 address, too.
    let family = host == "localhost" ? AF_INET : AF_UNSPEC
    guard let own = try? NameLookup.addresses(of: host, port: String(port), family: family).first else {
      throw FileError("listen on \(host): unknown address")
    }
    let descriptor = socket(own.family, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
    var yes: Int32 = 1
    setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &yes, socklen_t(MemoryLayout<Int32>.size))
    guard own.withPointer({ bind(descriptor, $0, $1) }) == 0, listen(descriptor, 64) == 0 else {
      let reason = SystemError.text(errno)
      close(descriptor)
      throw FileError("listen on \(host):\(port): \(reason.lowercased())")
    }
    self.descriptor = descriptor
    self.port = UInt16(bigEndian: Self.address { getsockname(descriptor, $0, $1) }.sin_port)
  }

  deinit { close(descriptor) }

  /// Waits for a connection, which the caller closes.
  package func accept() -> Int32? {
    let connection = Glibc.accept(descriptor, nil, nil)
    if connection < 0 { return nil }
    _ = fcntl(connection, F_SETFD, FD_CLOEXEC)
    return connection
  }

  /// Whether the other end of an IPv4 connection belongs to this user, or to root.
  func isFromThisUser(_ connection: Int32) -> Bool {
    let peer = Self.address { getpeername(connection, $0, $1) }
    let own = Self.address { getsockname(connection, $0, $1) }
    guard peer.sin_family == AF_INET else { return false }
    // The kernel can skip a line if other sockets close while the table is read.
    for _ in 0..<3 {
      if let owner = Self.owner(ofSocketFrom: peer, to: own) { return owner == geteuid() || owner == 0 }
    }
    return false
  }

  /// Only for established connections (01), because the table lists sockets that their process has closed as root's.
  private static func owner(ofSocketFrom source: sockaddr_in, to destination: sockaddr_in) -> uid_t? {
    func text(_ address: sockaddr_in) -> String {
      let host = withUnsafeBytes(of: address.sin_addr.s_addr.bigEndian) { Hex.encode($0) }
      return (host + ":" + withUnsafeBytes(of: address.sin_port) { Hex.encode($0) }).uppercased()
    }
    let wanted = Array(": \(text(source)) \(text(destination)) 01 ".utf8)
    guard let table = try? FileAccess.system.read("/proc/net/tcp").get(), let found = table.firstRange(of: wanted)
    else { return nil }
    // The queues, the timer and the retransmissions come first.
    let columns = table[found.upperBound...].split(separator: UInt8(ascii: " "), maxSplits: 4)
    return columns.dropFirst(3).first.flatMap { uid_t(String(decoding: $0, as: UTF8.self)) }
  }

  /// IPv6 addresses are cut, but have their family and port at the same places.
  private static func address(
    _ fill: (UnsafeMutablePointer<sockaddr>, UnsafeMutablePointer<socklen_t>) -> Int32
  ) -> sockaddr_in {
    var address = sockaddr_in()
    var size = socklen_t(MemoryLayout<sockaddr_in>.size)
    withUnsafeMutablePointer(to: &address) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { _ = fill($0, &size) }
    }
    return address
  }
}
