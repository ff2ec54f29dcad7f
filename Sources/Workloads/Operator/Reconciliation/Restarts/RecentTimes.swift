internal import Primitives

/// Tells whether something has happened three times in ten minutes.
struct RecentTimes: Sendable {
  private static let maxCount: Int = 3
  private static let window: TimeSpan = .minutes(10)

  private var times: [Timestamp] = []

  mutating func add(_ now: Timestamp) {
    times = (recent(at: now) + [Timestamp(seconds: now.seconds)]).suffix(Self.maxCount)
  }

  /// When there is room for another time. Nil if there is room now.
  func fullUntil(at now: Timestamp) -> Timestamp? {
    let recent = recent(at: now)
    return recent.count < Self.maxCount ? nil : recent.first.map { $0 + Self.window }
  }

  /// Times in the future are from before the clock was set back.
  private func recent(at now: Timestamp) -> [Timestamp] { times.filter { $0 <= now && now - $0 < Self.window } }
}
