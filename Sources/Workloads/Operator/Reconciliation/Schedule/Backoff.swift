package import Primitives

/// The growing delay between failed attempts.
package struct Backoff: Sendable, Equatable {
  package var initial = TimeSpan.seconds(5)
  package var limit = TimeSpan.seconds(60)

  package init() {}

  /// The delay before the next attempt after this number of failures: half as long again each time, plus or minus half
  /// of it.
  package func delay(failures: Int, random: UInt64) -> TimeSpan {
    var delay = Double(initial.nanoseconds)
    for _ in 1..<max(2, min(failures, 32)) where failures > 1 { delay *= 1.5 }
    delay = min(delay, Double(limit.nanoseconds))
    return TimeSpan(nanoseconds: Int64(delay * (0.5 + Double(random % 1000) / 1000)))
  }
}
