package import AuditAPI
internal import Glibc
internal import Primitives
internal import SocketStream

/// A connected socket for sending entries. Each `send` has a time limit. It closes when the last reference is gone.
package final class DeviceConnection: Sendable {
  private let descriptor: Int32
  private let keepsBoundaries: Bool
  private let timeout: TimeSpan?

  init(_ kind: SocketKind, to address: SystemAddress, timeout: TimeSpan?) throws(SocketError) {
    descriptor = try ServerSocket.connect(kind, to: address, until: timeout.map(Deadline.init(after:)) ?? .never)
    keepsBoundaries = kind != .stream
    self.timeout = timeout
    if keepsBoundaries {
      // A message cannot be larger than this buffer. The system may reduce the size.
      var bufferBytes: Int32 = 4 << 20
      setsockopt(descriptor, SOL_SOCKET, SO_SNDBUF, &bufferBytes, socklen_t(MemoryLayout<Int32>.size))
    }
  }

  deinit { close(descriptor) }

  /// True if each entry is a separate message, which arrives completely or not at all.
  package var isMessageOriented: Bool { keepsBoundaries }

  /// False if the receiver has disconnected, as far as the system knows. Otherwise, entries could get lost without an
  /// error.
  package var isUp: Bool {
    var state = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
    guard poll(&state, 1, 0) > 0 else { return true }
    if Int32(state.revents) & (POLLERR | POLLHUP | POLLNVAL) != 0 { return false }
    if keepsBoundaries { return true }
    var byte: UInt8 = 0
    // Data from the receiver is ignored. Only the end of the stream matters.
    while true {
      let n = recv(descriptor, &byte, 1, Int32(MSG_DONTWAIT))
      if n == 0 { return false }
      if n < 0 { return errno == EAGAIN || errno == EWOULDBLOCK || errno == EINTR }
    }
  }

  /// - Throws: if not everything was sent in time. The connection must not be used again.
  package func send(_ bytes: ArraySlice<UInt8>) throws(AuditDeviceError) {
    let deadline = timeout.map(Deadline.init(after:)) ?? .never
    var rest = bytes
    while !rest.isEmpty {
      let flags = Int32(MSG_NOSIGNAL) | Int32(MSG_DONTWAIT)
      let n = rest.withUnsafeBytes { Glibc.send(descriptor, $0.baseAddress, $0.count, flags) }
      if n >= 0 {
        rest = rest.dropFirst(n)
      } else if errno == EAGAIN || errno == EWOULDBLOCK {
        guard deadline.wait(for: POLLOUT, on: descriptor) else {
          throw AuditDeviceError("unable to send: the receiver does not read it in time")
        }
      } else if errno == EMSGSIZE {
        throw AuditDeviceError("unable to send: the entry is too long for one message")
      } else if errno != EINTR {
        throw AuditDeviceError("unable to send: \(SystemError.text(errno))")
      }
    }
  }
}
