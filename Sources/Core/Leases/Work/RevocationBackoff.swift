internal import Primitives

/// Limits and delays the attempts to revoke a secret.
enum RevocationBackoff {
  static let maximumAttempts = 6
  /// The time between attempts for leases that are irrevocable. Its cause can end, for example by a new grant.
  static let irrevocablePause = TimeSpan.hours(1)

  /// The delay after this number of failed attempts, which doubles each time; nil after the last attempt.
  static func pause(after attempts: Int, random: RandomSource) -> TimeSpan? {
    guard attempts < Self.maximumAttempts else { return nil }
    let base = TimeSpan.seconds(10 << Int64(max(0, attempts - 1))).nanoseconds
    // Random jitter prevents leases that failed together from being retried together.
    return TimeSpan(nanoseconds: base + Int64(random.below(UInt64(base / 4))))
  }
}
