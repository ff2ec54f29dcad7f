internal import Glibc

/// The end of a time limit. It is on the monotonic clock, so setting the system's time does not move it.
package struct Deadline: Sendable, Comparable {
  /// A value of `WallClock.monotonicNanoseconds()`.
  package let nanoseconds: UInt64

  package static let never: Deadline = Deadline(nanoseconds: .max)

  package init(nanoseconds: UInt64) { self.nanoseconds = nanoseconds }

  /// A negative limit counts as zero.
  package init(after limit: TimeSpan) {
    nanoseconds = WallClock.monotonicNanoseconds() &+ UInt64(clamping: limit.nanoseconds)
  }

  package static func < (a: Deadline, b: Deadline) -> Bool { a.nanoseconds < b.nanoseconds }

  package var hasPassed: Bool { WallClock.monotonicNanoseconds() >= nanoseconds }

  /// Zero once the deadline has passed.
  package var remaining: TimeSpan {
    let now = WallClock.monotonicNanoseconds()
    return now < nanoseconds ? TimeSpan(nanoseconds: Int64(clamping: nanoseconds - now)) : .zero
  }

  /// Blocks the thread until the descriptor has one of these events of poll(2), or an error.
  /// - Returns: false if the deadline passes first, or if the system cannot wait.
  package func wait(for events: Int32, on descriptor: Int32) -> Bool {
    while !hasPassed {
      var entry = pollfd(fd: descriptor, events: Int16(truncatingIfNeeded: events), revents: 0)
      let count = poll(&entry, 1, Int32(clamping: remaining.nanoseconds / 1_000_000 + 1))
      if count > 0 { return true }
      if count < 0 && errno != EINTR { return false }
    }
    return false
  }
}

extension WallClock {
  /// The monotonic clock as a time, for state machines that a step of the wall clock must not disturb. It is no date.
  package static func monotonicTime() -> Timestamp { Timestamp(nanoseconds: Int64(clamping: monotonicNanoseconds())) }

  /// - Parameter start: a value of `monotonicNanoseconds()`.
  package static func elapsed(since start: UInt64) -> TimeSpan {
    TimeSpan(nanoseconds: Int64(clamping: monotonicNanoseconds() &- start))
  }

  /// Pauses the current thread or fiber.
  package static func sleep(_ span: TimeSpan) { _ = ConditionLocked(()).wait(atMost: span) { _ in Bool?.none } }

  /// Pauses the thread, and with it all of its fibers.
  package static func blockThread(for span: TimeSpan) {
    var time = timespec(tv_sec: Int(span.seconds), tv_nsec: Int(span.nanoseconds % 1_000_000_000))
    var left = timespec()
    while nanosleep(&time, &left) != 0 && errno == EINTR { time = left }
  }
}
