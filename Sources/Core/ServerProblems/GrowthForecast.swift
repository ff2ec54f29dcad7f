package import Primitives

/// Estimates when a volume will be full, from hourly samples of its free space during the last week.
package struct GrowthForecast: Sendable {
  /// How long before a volume is full the server warns. It leaves time to notice the warning and to order a disk.
  package static let warningTime: TimeSpan = .hours(30 * 24)
  private static let step: Int64 = 3600
  private static let minSamples: Int = 7
  private static let maxSamples: Int = 7 * 24

  private var samples: [(seconds: Int64, free: Int64)] = []

  package init() {}

  package mutating func note(freeBytes: Int64, at now: Timestamp) {
    if let last = samples.last, now.seconds < last.seconds { samples = [] }
    guard samples.last.map({ now.seconds - $0.seconds >= Self.step }) ?? true else { return }
    samples = samples.suffix(Self.maxSamples - 1) + [(now.seconds, freeBytes)]
  }

  /// Returns the estimated time until the volume is full, or nil unless usage grew in both halves of the sampled
  /// period. The slower half sets the rate, because one large file is not a trend.
  package func timeUntilFull(freeBytes: Int64) -> TimeSpan? {
    guard samples.count >= Self.minSamples else { return nil }
    func rate(_ from: Int, _ to: Int) -> Double {
      Double(samples[from].free - samples[to].free) / Double(samples[to].seconds - samples[from].seconds)
    }
    let slower = min(rate(0, samples.count / 2), rate(samples.count / 2, samples.count - 1))
    return slower > 0 ? .seconds(Int64(min(Double(freeBytes) / slower, 1e9))) : nil
  }
}
