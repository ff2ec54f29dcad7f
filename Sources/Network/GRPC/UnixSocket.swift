internal import CSystem
internal import Glibc
internal import Primitives
internal import SocketStream

/// Opens Unix sockets. All of them close on exec.
enum UnixSocket {
  /// - Parameter process: the process that must be listening there. Nil for any.
  static func connect(to path: String, process: Int32?, until end: Deadline) throws(GRPCError) -> Descriptor {
    let address = try address(path)
    let number: Int32
    do { number = try ServerSocket.connect(.stream, to: address, until: end) } catch {
      throw .connection("cannot connect to the socket: \(error)")
    }
    let socket = try Descriptor(number)
    guard let process else { return socket }
    // Glibc declares `struct ucred` only for _GNU_SOURCE.
    var peer: (process: pid_t, user: uid_t, group: gid_t) = (0, 0, 0)
    var size = socklen_t(MemoryLayout.size(ofValue: peer))
    guard getsockopt(number, SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0, peer.process == process else {
      throw .connection("the socket belongs to another process")
    }
    return socket
  }

  /// Fails if the path exists.
  static func listen(at path: String) throws(GRPCError) -> Descriptor {
    let address = try address(path)
    let listener = try Descriptor(
      socket(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue), 0))
    // The file gets the mode of the socket. A later chmod would follow a link that another program has put there.
    guard fchmod(listener.number, 0o600) == 0, address.withPointer({ bind(listener.number, $0, $1) }) == 0,
      Glibc.listen(listener.number, 16) == 0
    else {
      let reason = SystemError.text(errno)
      throw .connection("cannot listen on \(path): \(reason)")
    }
    return listener
  }

  static func accept(from listener: Descriptor) throws(GRPCError) -> Descriptor {
    var address = sockaddr_storage()
    var number: Int32 = -1
    coffer_accept(listener.number, &address, &number)
    return try Descriptor(number)
  }

  private static func address(_ path: String) throws(GRPCError) -> SystemAddress {
    guard !path.isEmpty, !path.utf8.contains(0), let address = SystemAddress(unixPath: path) else {
      throw .connection("the path of the socket is too long or not valid")
    }
    return address
  }
}
