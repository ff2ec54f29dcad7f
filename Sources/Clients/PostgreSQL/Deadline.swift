internal import CPostgreSQL
internal import Glibc
internal import Primitives

/// The time limit for a call to the server.
struct Deadline {
  private let end: UInt64

  init(_ span: TimeSpan) { end = WallClock.monotonicNanoseconds() &+ UInt64(max(0, span.nanoseconds)) }

  /// The remaining milliseconds for poll(2), rounded up.
  private var remaining: Int32 {
    let now = WallClock.monotonicNanoseconds()
    return now >= end ? 0 : Int32(clamping: (end - now) / 1_000_000 + 1)
  }

  /// Returns false after a timeout.
  func wait(for events: Int32, on handle: OpaquePointer) -> Bool {
    while true {
      var entry = pollfd(fd: PQsocket(handle), events: Int16(events), revents: 0)
      let remaining = remaining
      let count = remaining > 0 ? poll(&entry, 1, remaining) : 0
      if count > 0 { return true }
      if count == 0 || errno != EINTR { return false }
    }
  }
}
