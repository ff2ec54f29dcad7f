package import Primitives

/// How long a token lives, as a login, a renewal or a lookup says it.
package struct TokenValidity: Sendable, Equatable {
  /// Every valid token may read it. An edited default policy can refuse the lookup of a valid token, and a needless
  /// login would replace all secrets that have a lease.
  package static let pathForAnyToken: String = "sys/internal/ui/mounts"

  /// Zero for a token without an end.
  package var ttl: TimeSpan
  package var isRenewable: Bool
  /// Such a token is not spent on requests that its owner can do without.
  package var hasLimitedUses: Bool
  /// Without the default policy, a token can be valid although its lookup is refused.
  package let mayLookUp: Bool

  /// - Parameter policies: empty if they are not known, or if the token has just looked itself up.
  package init(ttl: TimeSpan, isRenewable: Bool, hasLimitedUses: Bool = false, policies: [String] = []) {
    mayLookUp = policies.isEmpty || policies.contains("default")
    self.hasLimitedUses = hasLimitedUses
    self.ttl = ttl
    self.isRenewable = isRenewable
  }
}

/// The life of a client's token: when to log in, to renew, and to log in again.
///
/// This type does nothing itself. Its owner calls `next`, does what it says, and reports the outcome. All times must
/// come from the same clock, which should not jump. While a request runs, the current token stays in use.
package struct TokenLifecycle: Sendable {
  package enum Action: Sendable, Equatable {
    /// Report `loggedIn` or `loginFailed`.
    case logIn
    /// Report `renewed` or `renewalFailed`.
    case renew
    /// Look up whether the server still knows the token. Report `lookedUp`.
    case lookUp
    /// Nothing to do before this time, or before something is reported if there is none.
    case wait(until: Timestamp?)
  }

  /// Requests that are refused for other reasons than the token must not cause a lookup each.
  private static let shortestLookupInterval = TimeSpan.seconds(10)

  private let random: RandomSource
  private var loginBackoff: Backoff
  private var renewalBackoff = Backoff(shortest: .seconds(1), longest: .seconds(30))
  /// To replace a token means to log in.
  private var plan: RenewalSchedule.Plan
  private var schedule: RenewalSchedule
  private var lookupDue: Timestamp?
  private var lastLookup: Timestamp?
  /// Whether the owner carries out an action.
  private var isBusy = false
  /// Whether there is a token that the server accepted last.
  private var hasToken = false

  /// - Parameter start: when to log in for the first time.
  package init(backoff: Backoff, random: RandomSource, start: Timestamp) {
    loginBackoff = backoff
    self.random = random
    schedule = RenewalSchedule(random: random)
    plan = .replace(at: start)
  }

  /// When the token ends. Nil without a token, and for a token without an end.
  package var expiry: Timestamp? { schedule.expiry }

  /// Whether the last token can still be used.
  package func isLoggedIn(at now: Timestamp) -> Bool { hasToken && expiry.map { now < $0 } ?? true }

  /// The next action. It is returned once; until its outcome is reported, the action is to wait.
  package mutating func next(at now: Timestamp) -> Action {
    if isBusy { return .wait(until: nil) }
    if let time = plan.time, time <= now {
      isBusy = true
      if case .renew = plan { return .renew }
      return .logIn
    }
    if let lookupDue, lookupDue <= now {
      self.lookupDue = nil
      lastLookup = now
      isBusy = true
      return .lookUp
    }
    return .wait(until: [plan.time, lookupDue].compactMap(\.self).min())
  }

  // MARK: Outcomes

  package mutating func loggedIn(_ validity: TokenValidity, at now: Timestamp) {
    isBusy = false
    hasToken = true
    lookupDue = nil
    loginBackoff.reset()
    renewalBackoff.reset()
    plan = schedule.plan(ttl: validity.ttl, isRenewable: validity.isRenewable, isNew: true, at: now)
  }

  package mutating func loginFailed(at now: Timestamp) {
    isBusy = false
    plan = .replace(at: now + loginBackoff.next(random: random))
  }

  package mutating func renewed(_ validity: TokenValidity, at now: Timestamp) {
    isBusy = false
    renewalBackoff.reset()
    plan = schedule.plan(ttl: validity.ttl, isRenewable: validity.isRenewable, isNew: false, at: now)
  }

  /// - Parameter isRefused: whether the server refused, instead of not responding or being sealed.
  package mutating func renewalFailed(isRefused: Bool, at now: Timestamp) {
    isBusy = false
    let retry = now + renewalBackoff.next(random: random)
    if isRefused {
      plan = .replace(at: now)
    } else if let expiry, retry >= expiry {
      plan = .replace(at: max(now, expiry))
    } else {
      plan = .renew(at: retry)
    }
  }

  /// - Parameter isKnown: nil if the server did not respond.
  package mutating func lookedUp(isKnown: Bool?, at now: Timestamp) {
    isBusy = false
    guard isKnown == false else { return }
    hasToken = false
    plan = .replace(at: now)
  }

  // MARK: Events

  /// The server refused a request with this token. That can be a missing permission, or the token was revoked.
  package mutating func requestRefused(at now: Timestamp) {
    guard hasToken, lookupDue == nil else { return }
    lookupDue = max(now, lastLookup.map { $0 + Self.shortestLookupInterval } ?? now)
  }

  /// The server refused what it allowed this token before, so the lookup does not wait.
  package mutating func accessLost(at now: Timestamp) { if hasToken { lookupDue = now } }

  /// There are new credentials, so the token of the old ones is to be replaced.
  package mutating func credentialsChanged(at now: Timestamp) { plan = .replace(at: now) }
}
