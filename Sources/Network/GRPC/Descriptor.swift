internal import CSystem
internal import Glibc
internal import Primitives

/// A descriptor that closes with its last reference, so that its number is not reused while a thread waits for it.
final class Descriptor: Sendable {
  let number: Int32

  /// - Parameter number: the result of a system call, which has set `errno` if it is negative.
  init(_ number: Int32) throws(GRPCError) {
    guard number >= 0 else { throw .connection(SystemError.text(errno)) }
    self.number = number
  }

  deinit { close(number) }
}

/// Lets other threads interrupt the one that waits for a socket.
struct Wakeup: Sendable {
  private let counter: Descriptor

  init() throws(GRPCError) { counter = try Descriptor(eventfd(0, Int32(EFD_NONBLOCK | EFD_CLOEXEC))) }

  /// Ends the current wait, or the next one.
  func signal() { eventfd_write(counter.number, 1) }

  /// Returns the socket's events of poll(2). None after a signal, or at the deadline.
  func wait(for events: Int32, on socket: Descriptor, until end: Deadline) -> Int32 {
    var entries = [
      pollfd(fd: socket.number, events: Int16(events), revents: 0),
      pollfd(fd: counter.number, events: Int16(POLLIN), revents: 0),
    ]
    let milliseconds = end == .never ? -1 : Int32(clamping: end.remaining.nanoseconds / 1_000_000 + 1)
    // The callers try again, which must not spin while the system lacks memory.
    if poll(&entries, 2, milliseconds) < 0, errno != EINTR { WallClock.blockThread(for: .milliseconds(10)) }
    var count: eventfd_t = 0
    if entries[1].revents != 0 { eventfd_read(counter.number, &count) }
    return Int32(entries[0].revents)
  }
}
