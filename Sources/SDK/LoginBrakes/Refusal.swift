internal import EngineAPI
internal import Primitives

/// A login that another system has refused, and when it may be tried again. A state machine without a clock.
struct Refusal: Record {
  /// After each refusal. The first hour has four attempts, and the usual policies lock at the fifth.
  private static let pauses: [TimeSpan] = [.zero, .minutes(1), .minutes(15), .hours(1)]

  /// A digest of the account and its passwords.
  var login: String = ""
  var reason: String = ""
  var time: Timestamp = Timestamp(seconds: 0)
  /// How many refusals in a row slow down work.
  var count: Int = 0
  /// Whether a person has asked for one more attempt.
  var isReleased: Bool = false
  var isBeingTried: Bool = false

  static let schema: RecordSchema<Refusal> = RecordSchema("a refused login") { refusal in
    refusal.state(\.login, "login").essential()
    refusal.state(\.reason, "reason")
    refusal.state(\.time, "time")
    refusal.state(\.count, "count")
  }

  /// Begins an attempt if its time has come. Only one runs at a time, so that a crowd of clients counts as one.
  mutating func beginAttempt(now: Timestamp) -> Bool {
    let isDue =
      count < 1 || !isBeingTried && (now < time || now - time >= Self.pauses[min(count, Self.pauses.count) - 1])
    guard isDue || isReleased else { return false }
    isReleased = false
    isBeingTried = true
    return true
  }
}
