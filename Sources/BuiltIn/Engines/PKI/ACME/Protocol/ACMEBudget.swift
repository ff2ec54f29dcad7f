internal import ACME
internal import Primitives

/// Limits what accounts without an external account can store, since everybody can create one.
struct ACMEBudget: Sendable {
  static let bytesPerHour = 4 << 20

  private var end = Timestamp(seconds: 0)
  private var used = 0

  mutating func spend(_ bytes: Int, now: Timestamp) -> Bool {
    if now >= end {
      end = now + .hours(1)
      used = 0
    }
    guard bytes <= Self.bytesPerHour - used else { return false }
    used += bytes
    return true
  }
}

extension PKIMount {
  /// Call this before records are stored for an account.
  func charge(_ account: Account, bytes: Int, now: Timestamp) throws(ACMEProblem) {
    guard account.binding != nil || acmeBudget.withLock({ $0.spend(bytes, now: now) }) else {
      throw ACMEProblem(.rateLimited, "too many requests without an external account: try again in an hour")
    }
  }
}
