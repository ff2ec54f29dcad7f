/// The pauses between failed attempts, which grow from `shortest` to `longest`.
package struct Backoff: Sendable, Equatable {
  /// The random part of a pause, so that clients that failed together do not come back together.
  package enum Jitter: Sendable {
    case upToQuarterShorter, upToHalfShorter, upToQuarterLonger
  }

  private let shortest: TimeSpan
  private let longest: TimeSpan
  private let factor: Double
  private let jitter: Jitter
  /// Calls of `next` since the last `reset`.
  package private(set) var failures: Int = 0

  /// A `longest` below `shortest` counts as `shortest`.
  /// - Parameter jitter: applies only to calls that get a source of random numbers.
  package init(shortest: TimeSpan, longest: TimeSpan, factor: Double = 2, jitter: Jitter = .upToQuarterShorter) {
    self.shortest = max(shortest, .milliseconds(1))
    self.longest = max(longest, self.shortest)
    self.factor = factor
    self.jitter = jitter
  }

  /// Counts a failure and returns the time to wait before the next attempt.
  package mutating func next(random: RandomSource? = nil) -> TimeSpan {
    failures &+= 1
    return pause(afterFailures: failures, random: random)
  }

  package mutating func reset() { failures = 0 }

  /// For callers that count failures themselves. The pause after the first one is `shortest`.
  package func pause(afterFailures failures: Int, random: RandomSource? = nil) -> TimeSpan {
    var grown = Double(shortest.nanoseconds)
    for _ in 1..<min(max(failures, 1), 128) { grown *= factor }
    let span = grown < Double(longest.nanoseconds) ? UInt64(grown) : UInt64(longest.nanoseconds)
    return TimeSpan(nanoseconds: Int64(clamping: random.map { spread(span, $0) } ?? span))
  }

  private func spread(_ span: UInt64, _ random: RandomSource) -> UInt64 {
    switch jitter {
    case .upToQuarterShorter: span - random.below(span / 4 + 1)
    case .upToHalfShorter: span / 2 + random.below(span / 2)
    case .upToQuarterLonger: span + random.below(span / 4)
    }
  }
}
