internal import Primitives

/// Decides when a document of another server is fetched.
///
/// A token may name a key that the cached key set does not have. Then either the issuer has new keys, or the token is
/// made up. So a fetch is allowed at once, even several times in a row, but only every few seconds on average.
struct FetchSchedule: Sendable {
  static let burst = 10
  static let interval = TimeSpan.seconds(5)
  /// The age at which a document is fetched again without a reason, so that removed keys stop working.
  static let lifetime = TimeSpan.hours(1)
  /// The pause after a failed replacement of an old document.
  static let pause = TimeSpan.minutes(1)

  private var allowance = burst
  private var refilled: Timestamp
  private var replacement: Timestamp?

  init(now: Timestamp) { refilled = now }

  /// Whether a fetch is allowed now. If so, it counts.
  mutating func take(now: Timestamp) -> Bool {
    if now < refilled { refilled = now }  // The clock was set back.
    let earned = (now - refilled).nanoseconds / Self.interval.nanoseconds
    allowance = min(Self.burst, allowance + Int(clamping: min(earned, Int64(Self.burst))))
    refilled = allowance == Self.burst ? now : refilled + TimeSpan(nanoseconds: earned * Self.interval.nanoseconds)
    guard allowance > 0 else { return false }
    allowance -= 1
    return true
  }

  /// Whether the cached document is too old. True for one caller only, which then fetches it.
  mutating func takeReplacement(now: Timestamp) -> Bool {
    // A document from the future was fetched while the clock was ahead, so its age is unknown.
    guard let replacement, replacement <= now || replacement > now + Self.lifetime + Self.pause else { return false }
    self.replacement = now + Self.pause
    return true
  }

  mutating func succeeded(now: Timestamp) { replacement = now + Self.lifetime }

  /// The server did not respond in time. Until the next fetch is earned, requests fail at once instead of waiting.
  mutating func timedOut(now: Timestamp) {
    allowance = 0
    refilled = now
  }
}
