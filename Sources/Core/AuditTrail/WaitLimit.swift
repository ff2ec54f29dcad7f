package import Primitives

/// The maximum time that an entry waits for devices, and the clock for it. Tests replace the clock.
package struct WaitLimit: Sendable {
  package let bound: TimeSpan
  /// A monotonic clock in nanoseconds.
  let now: @Sendable () -> UInt64
  /// Called before a thread waits, with the maximum time. Returns the time to wait, which tests shorten.
  let adjustedWait: @Sendable (TimeSpan) -> TimeSpan

  package init(
    bound: TimeSpan, now: @escaping @Sendable () -> UInt64 = { WallClock.monotonicNanoseconds() },
    adjustedWait: @escaping @Sendable (TimeSpan) -> TimeSpan = { $0 }
  ) {
    self.bound = bound
    self.now = now
    self.adjustedWait = adjustedWait
  }

  func deadline(after span: TimeSpan) -> UInt64 { now() &+ UInt64(max(0, span.nanoseconds)) }

  /// Zero after the deadline.
  func remaining(until deadline: UInt64) -> TimeSpan {
    let now = now()
    return now >= deadline ? .zero : TimeSpan(nanoseconds: Int64(clamping: deadline - now))
  }
}
