internal import Primitives

/// Limits and delays the attempts to revoke a secret.
enum RevocationBackoff {
  static let maximumAttempts = 6
  /// The time between attempts for leases that are irrevocable. Its cause can end, for example by a new grant.
  static let irrevocablePause = TimeSpan.hours(1)
  private static let backoff: Backoff = Backoff(
    shortest: .seconds(10), longest: irrevocablePause, jitter: .upToQuarterLonger)

  /// The delay after this number of failed attempts, which doubles each time; nil after the last attempt.
  static func pause(after attempts: Int, random: RandomSource) -> TimeSpan? {
    attempts < maximumAttempts ? backoff.pause(afterFailures: attempts, random: random) : nil
  }
}
