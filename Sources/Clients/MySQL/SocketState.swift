internal import Glibc
internal import Primitives

enum SocketState {
  /// Whether something arrived on an idle connection. A server sends nothing there except when it closes it.
  static func hasEvent(_ socket: Int32) -> Bool {
    var entry = pollfd(fd: socket, events: Int16(POLLIN), revents: 0)
    return poll(&entry, 1, 0) != 0
  }
}
