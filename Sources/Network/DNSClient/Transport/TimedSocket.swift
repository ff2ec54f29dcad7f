internal import Glibc
package import Primitives

/// A connected socket on which all operations together have one time limit. It closes when the last reference is gone.
package final class TimedSocket: Sendable {
  package enum Failure: Error, Sendable, Equatable {
    case timeout
    /// Nothing listens there, or the peer ended the connection.
    case unreachable
  }

  package enum Kind: Sendable { case stream, datagram }

  package let descriptor: Int32
  private let deadline: UInt64

  /// Connects. A datagram socket only gets messages of this peer then.
  package init(_ kind: Kind, to peer: SocketAddress, within limit: TimeSpan) throws(Failure) {
    deadline = WallClock.monotonicNanoseconds() &+ UInt64(max(0, limit.nanoseconds))
    let type = kind == .stream ? SOCK_STREAM : SOCK_DGRAM
    descriptor = socket(peer.family, Int32(type.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue), 0)
    guard descriptor >= 0 else { throw .unreachable }
    // From here on, an error releases this object, which closes the socket.
    if peer.withSocketAddress({ connect(descriptor, $0, $1) }) == 0 { return }
    guard errno == EINPROGRESS else { throw .unreachable }
    try waitUntilWritable()
    var code: Int32 = 0
    var length = socklen_t(MemoryLayout<Int32>.size)
    guard getsockopt(descriptor, SOL_SOCKET, SO_ERROR, &code, &length) == 0, code == 0 else { throw .unreachable }
  }

  deinit { if descriptor >= 0 { close(descriptor) } }

  package func waitUntilReadable() throws(Failure) { try wait(for: POLLIN) }
  package func waitUntilWritable() throws(Failure) { try wait(for: POLLOUT) }

  private func wait(for event: Int32) throws(Failure) {
    while true {
      let now = WallClock.monotonicNanoseconds()
      guard now < deadline else { throw .timeout }
      var state = pollfd(fd: descriptor, events: Int16(truncatingIfNeeded: event), revents: 0)
      let ready = poll(&state, 1, Int32(clamping: (deadline - now) / 1_000_000 + 1))
      if ready > 0 { return }
      if ready < 0 && errno != EINTR { throw .unreachable }
    }
  }

  package func send(_ bytes: [UInt8]) throws(Failure) {
    var rest = bytes[...]
    while !rest.isEmpty {
      let count = rest.withUnsafeBytes { Glibc.send(descriptor, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL)) }
      if count > 0 {
        rest = rest.dropFirst(count)
      } else {
        try waitAfterError { () throws(Failure) in try waitUntilWritable() }
      }
    }
  }

  /// The next message, or the next bytes of a stream: at least one and at most `limit`.
  package func receive(atMost limit: Int) throws(Failure) -> [UInt8] {
    while true {
      var count = 0
      let bytes = [UInt8](unsafeUninitializedCapacity: limit) { space, filled in
        count = recv(descriptor, space.baseAddress, limit, 0)
        filled = max(0, count)
      }
      if count > 0 { return bytes }
      if count == 0 { throw .unreachable }
      try waitAfterError { () throws(Failure) in try waitUntilReadable() }
    }
  }

  private func waitAfterError(_ wait: () throws(Failure) -> Void) throws(Failure) {
    switch errno {
    case EAGAIN, EWOULDBLOCK: try wait()
    case EINTR: return
    default: throw .unreachable
    }
  }
}
