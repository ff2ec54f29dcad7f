package import Primitives

/// The waiting times between failed attempts: they double from `shortest` to `longest`, and each is up to a quarter
/// shorter at random, so that many clients do not return at the same moment.
package struct Backoff: Sendable, Equatable {
  package let shortest: TimeSpan
  package let longest: TimeSpan
  /// Failures since the last success.
  package private(set) var failures = 0

  /// A `longest` below `shortest` counts as `shortest`.
  package init(shortest: TimeSpan, longest: TimeSpan) {
    self.shortest = max(shortest, .milliseconds(1))
    self.longest = max(longest, self.shortest)
  }

  /// Counts a failure and returns the time to wait before the next attempt.
  package mutating func next(random: RandomSource) -> TimeSpan {
    var span = shortest.nanoseconds
    for _ in 0..<min(failures, 62) where span < longest.nanoseconds { span = span.multipliedReportingOverflow(by: 2).0 }
    if span <= 0 || span > longest.nanoseconds { span = longest.nanoseconds }
    failures &+= 1
    return TimeSpan(nanoseconds: span - Int64(clamping: random.below(UInt64(span / 4) + 1)))
  }

  package mutating func reset() { failures = 0 }
}
