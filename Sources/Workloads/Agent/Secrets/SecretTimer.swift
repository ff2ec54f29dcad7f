internal import AutoAuth
package import Primitives
package import WorkloadAccess

/// Decides when one secret is read, when its lease is renewed or checked, and when it is read again.
///
/// Each secret has its own timer, so none of them affects another. Like `TokenLifecycle`, this type does nothing
/// itself: its owner does what `next` says and reports the outcome.
package struct SecretTimer: Sendable {
  package struct Settings: Sendable {
    /// How often secrets without a lease are read, and others are checked.
    package var staticInterval: TimeSpan
    /// The part of a lease after which a secret that cannot be renewed is replaced.
    package var threshold: Double

    package init(staticInterval: TimeSpan = .minutes(5), threshold: Double = 0.9) {
      self.staticInterval = staticInterval
      self.threshold = threshold
    }
  }

  package enum Action: Sendable, Equatable {
    /// Report `fetched` or `fetchFailed`.
    case fetch
    /// Report `renewed` or `renewalFailed`.
    case renew(lease: String)
    /// Asks whether the server has revoked it. Report `checked`.
    case check(IssuedCredential)
    case wait(until: Timestamp?)
  }

  private let settings: Settings
  private let random: RandomSource
  private var schedule: RenewalSchedule
  private var plan: RenewalSchedule.Plan
  private var credential: IssuedCredential = IssuedCredential()
  /// The time that the server has last granted.
  private var leaseTTL: TimeSpan = .zero
  /// Nil for secrets that a read returns again.
  private var checkDue: Timestamp?
  /// Whether the secret ends with the token that read it.
  private var endsWithToken = false
  /// When that token ends, if there is a new one already.
  private var tokenEnd: Timestamp?
  private(set) var isBusy = false
  /// The secret changed after the running request began.
  private var isOutdated = false
  /// Leases whose end the server reported during the running request.
  private var endedLeases: [String] = []
  /// A secret that changes all the time is read at most once a second.
  private var earliestRefresh: Timestamp?
  private var backoff = Backoff(shortest: .milliseconds(250), longest: .minutes(1))

  package init(_ settings: Settings, random: RandomSource, start: Timestamp) {
    self.settings = settings
    self.random = random
    let middle = Int64(settings.threshold * 100)
    schedule = RenewalSchedule(replacement: max(1, middle - 5)...min(98, max(2, middle + 5)), random: random)
    plan = .replace(at: start)
  }

  /// Failed attempts to read the secret since the last success.
  package var failures: Int { backoff.failures }

  var lease: String? { credential.lease }

  /// When `next` has something to do. Nil during a request.
  var due: Timestamp? { isBusy ? nil : [plan.time, checkDue].compactMap(\.self).min() }

  package mutating func next(at now: Timestamp) -> Action {
    guard let earliest = due, earliest <= now else { return .wait(until: due) }
    isBusy = true
    isOutdated = false
    earliestRefresh = now + .seconds(1)
    guard let time = plan.time, time <= now else { return .check(credential) }
    if case .renew = plan, let lease = credential.lease { return .renew(lease: lease) }
    return .fetch
  }

  // MARK: Outcomes

  mutating func fetched(_ validity: SecretValidity, _ issued: IssuedCredential = IssuedCredential(), at now: Timestamp)
  {
    backoff.reset()
    credential = issued
    credential.lease = nil
    endsWithToken = false
    tokenEnd = nil
    switch validity {
    case .lease(let id, let ttl, let isRenewable):
      credential.lease = id
      leaseTTL = ttl
      endsWithToken = id != nil
      plan = schedule.plan(ttl: ttl, isRenewable: isRenewable && id != nil, isNew: true, at: now)
    case .token(let ttl):
      endsWithToken = true
      plan = schedule.plan(ttl: ttl, isRenewable: false, isNew: true, at: now)
    case .changes(let span): plan = .replace(at: now + min(span, staticInterval))
    case .unlimited: plan = .replace(at: now + staticInterval)
    }
    checkDue = credential.isRevocable ? now + staticInterval : nil
    finish(at: now)
  }

  /// - Parameter hasEnded: nil if the server did not respond.
  package mutating func checked(hasEnded: Bool?, at now: Timestamp) {
    checkDue = now + (hasEnded == nil ? min(.seconds(5), staticInterval) : staticInterval)
    if hasEnded == true { end(at: now) }
    finish(at: now)
    followToken(at: now)
  }

  /// Catches up on what was reported during a request.
  private mutating func finish(at now: Timestamp) {
    isBusy = false
    for lease in endedLeases { leaseEnded(lease, at: now) }
    endedLeases = []
    if isOutdated { outdated(at: now) }
  }

  private mutating func end(at now: Timestamp) {
    credential = IssuedCredential()
    checkDue = nil
    tokenEnd = nil
    plan = .replace(at: now)
  }

  package mutating func fetchFailed(at now: Timestamp) {
    plan = .replace(at: now + min(backoff.next(random: random), settings.staticInterval))
    finish(at: now)
  }

  package mutating func renewed(ttl: TimeSpan, isRenewable: Bool, at now: Timestamp) {
    backoff.reset()
    leaseTTL = ttl
    plan = schedule.plan(ttl: ttl, isRenewable: isRenewable, isNew: false, at: now)
    checkDue = now + staticInterval
    finish(at: now)
    followToken(at: now)
  }

  package mutating func renewalFailed(hasEnded: Bool, at now: Timestamp) {
    let retry = hasEnded ? nil : RenewalRetry.next(expiry: schedule.expiry ?? now, ttl: leaseTTL, at: now)
    plan = retry.map { .renew(at: $0) } ?? .replace(at: now)
    finish(at: now)
    if !hasEnded { followToken(at: now) }
  }

  /// The token can be replaced while a renewal runs.
  private mutating func followToken(at now: Timestamp) {
    if let tokenEnd { tokenReplaced(end: tokenEnd, at: now) }
  }

  // MARK: Events

  /// The secret may have changed or ended on the server.
  package mutating func outdated(at now: Timestamp) {
    isOutdated = true
    if isBusy { return }
    let time = max(now, earliestRefresh ?? now)
    if let due = checkDue {
      checkDue = min(due, time)
    } else {
      plan = .replace(at: min(time, plan.time ?? time))
    }
  }

  package mutating func leaseEnded(_ lease: String, at now: Timestamp) {
    if isBusy { return endedLeases.append(lease) }
    if credential.lease == lease { end(at: now) }
  }

  /// There is a new token. Leases end with the token that created them, so a secret with a lease is replaced before
  /// that. Others are not affected.
  /// - Parameter end: of the old token.
  package mutating func tokenReplaced(end: Timestamp, at now: Timestamp) {
    guard endsWithToken else {
      // The reason for a failure may have been the old token.
      if failures > 0 { plan = .replace(at: now) }
      return
    }
    tokenEnd = end
    let rest = max(0, (min(end, schedule.expiry ?? end) - now).nanoseconds)
    let time = now + TimeSpan(nanoseconds: Int64(clamping: random.below(UInt64(rest / 2) + 1)))
    if case .replace(let planned) = plan, planned < time { return }
    plan = .replace(at: time)
  }

  /// Between 85 % and 95 % of the setting, so that the requests of many agents spread.
  private var staticInterval: TimeSpan {
    let percent = settings.staticInterval.nanoseconds / 100
    return TimeSpan(nanoseconds: percent &* 85 &+ Int64(clamping: random.below(UInt64(percent) &* 10 + 1)))
  }
}
