internal import JSONText
internal import Primitives
internal import SealAPI

/// Renews the token before it expires, so that it lives as long as this server runs.
final class TokenRenewal: Sendable {
  private static let retryInterval = TimeSpan.minutes(1)
  /// Also for tokens without an expiry, because their configuration can change.
  private static let maxInterval = TimeSpan.hours(24)

  private let server: KeyServer
  private let clock: WallClock
  /// Nil if the token is never renewed.
  private let next: Locked<Timestamp?>

  private let knownEnd: Locked<Timestamp?> = Locked(nil)
  private let longestLease: Locked<Int64> = Locked(0)

  /// When the token ends in spite of renewals. Nil if there is no such time, or nothing has shown it yet.
  var end: Timestamp? { knownEnd.withLock { $0 } }

  init(server: KeyServer, clock: WallClock, isEnabled: Bool) {
    self.server = server
    self.clock = clock
    next = Locked(isEnabled ? Timestamp(seconds: 0) : nil)
  }

  /// An error here is not fatal: the token may still be valid, or be one that cannot be renewed. If not, the operations
  /// of the seal fail and say so.
  func renewIfDue() {
    let now = clock.now()
    let isDue = next.withLock { next in
      guard let time = next, time <= now else { return false }
      next = now + Self.retryInterval
      return true
    }
    guard isDue else { return }
    let response: JSONValue
    do throws(SealError) { response = try server.call("auth/token/renew-self", [:]) } catch {
      if case .refused = error { noteEndWithoutRenewal() }
      return
    }
    let seconds = response["auth"]?["lease_duration"]?.int64Value ?? 0
    // Only a maximum TTL makes a renewal shorter than an earlier one.
    let longest = longestLease.withLock { longest in
      longest = max(longest, seconds)
      return longest
    }
    knownEnd.withLock { $0 = seconds > 0 && seconds < longest - 1 ? now + .seconds(seconds) : nil }
    let half = TimeSpan.seconds(max(1, seconds / 2))
    next.withLock { $0 = now + (seconds > 0 ? min(half, Self.maxInterval) : Self.maxInterval) }
  }

  private func noteEndWithoutRenewal() {
    guard let token = (try? server.call("auth/token/lookup-self", [:]))?["data"], token["renewable"] == false else {
      return
    }
    let end = token["expire_time"]?.stringValue.flatMap { Timestamp(rfc3339: $0) }
    knownEnd.withLock { $0 = end }
  }
}
