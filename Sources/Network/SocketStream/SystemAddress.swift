package import Glibc
package import Primitives

/// The address of a socket of any family, in the form that system calls take.
package struct SystemAddress: Sendable {
  private let bytes: [UInt8]

  package init(_ address: UnsafeRawPointer, count: Int) {
    bytes = Array(UnsafeRawBufferPointer(start: address, count: count))
  }

  /// Nil if the path is too long. The name of an abstract socket begins with a zero byte.
  package init?(unixPath path: String) {
    bytes = withUnsafeBytes(of: sa_family_t(AF_UNIX)) { Array($0) } + path.utf8
    guard bytes.count < MemoryLayout<sockaddr_un>.size else { return nil }
  }

  package var family: Int32 { Int32(bytes.withUnsafeBytes { $0.loadUnaligned(as: sa_family_t.self) }) }

  /// An IP address in text form, without brackets.
  package var host: String? {
    var text = [CChar](repeating: 0, count: Int(NI_MAXHOST))
    let code = withPointer { getnameinfo($0, $1, &text, socklen_t(NI_MAXHOST), nil, 0, NI_NUMERICHOST) }
    return code == 0 ? String(nullTerminated: text) : nil
  }

  package func isPermitted(by access: OutboundAccess) -> Bool {
    !access.isTenant || (family == AF_INET || family == AF_INET6) && access.permits(host ?? "")
  }

  package func withPointer<R>(_ body: (UnsafePointer<sockaddr>?, socklen_t) -> R) -> R {
    bytes.withUnsafeBytes { body($0.baseAddress?.assumingMemoryBound(to: sockaddr.self), socklen_t($0.count)) }
  }
}

package enum SocketKind: Sendable {
  case stream, datagram, packets

  var type: Int32 {
    switch self {
    case .stream: Int32(SOCK_STREAM.rawValue)
    case .datagram: Int32(SOCK_DGRAM.rawValue)
    case .packets: Int32(SOCK_SEQPACKET.rawValue)
    }
  }
}
