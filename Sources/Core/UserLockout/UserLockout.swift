package import Primitives

/// The settings for locking a user out after failed logins.
package struct LockoutRule: Sendable, Equatable {
  /// The number of consecutive failed logins that lock a user out.
  package var threshold: Int64 = 5
  package var duration = TimeSpan.minutes(15)
  /// After this time without a failed login, the count starts at zero again.
  package var counterReset = TimeSpan.minutes(15)
  package var isDisabled = false

  package init() {}
}

/// The user of a login: a canonical name at a mount. The user may not exist there.
package struct LoginUser: Sendable, Hashable {
  package let mountAccessor: String
  package let name: String

  package init(mountAccessor: String, name: String) {
    self.mountAccessor = mountAccessor
    self.name = name
  }
}

/// Counts failed logins and locks users out. Each call gets the current time as a parameter.
///
/// It stores at most `limit` users. Beyond that, it removes the users whose last failed login is the oldest.
package struct UserLockout: Sendable {
  private struct Failures {
    var count: Int64
    var last: Timestamp
    /// The end of the lockout, or nil if the user is not locked out.
    var lockedUntil: Timestamp?
    /// After this time, the entry has no effect and can be removed.
    var expires: Timestamp
  }

  private var users: [LoginUser: Failures] = [:]
  private let limit: Int

  package init(limit: Int = 65_536) { self.limit = max(1, limit) }

  package var count: Int { users.count }

  /// Whether the user is locked out. A disabled rule has no locked users. A change of `duration` does not affect
  /// existing locks.
  package func isLocked(_ user: LoginUser, by rule: LockoutRule, now: Timestamp) -> Bool {
    guard !rule.isDisabled, let end = users[user]?.lockedUntil else { return false }
    return now < end
  }

  /// Counts a failed login.
  /// - Returns: when the lock ends, if this failure locks the user.
  package mutating func failed(_ user: LoginUser, by rule: LockoutRule, now: Timestamp) -> Timestamp? {
    if rule.isDisabled { return nil }
    var failures = users[user] ?? Failures(count: 0, last: now, lockedUntil: nil, expires: now)
    if let end = failures.lockedUntil {
      // Login attempts of a locked user do not extend the lockout.
      if now < end { return nil }
      failures.lockedUntil = nil
      failures.count = 0
    } else if now >= failures.expires {
      failures.count = 0
    }
    failures.count += 1
    failures.last = now
    if failures.count >= rule.threshold {
      failures.lockedUntil = now + rule.duration
      failures.expires = now + rule.duration
    } else {
      failures.expires = now + rule.counterReset
    }
    users[user] = failures
    if users.count > limit { evict(now: now, except: user) }
    return failures.lockedUntil
  }

  /// Deletes the user's failed logins and lock, after a successful login or on request of an operator.
  /// - Returns: whether the user had a lock, even an expired one.
  @discardableResult
  package mutating func unlock(_ user: LoginUser) -> Bool { users.removeValue(forKey: user)?.lockedUntil != nil }

  /// Restores a lock that was stored before the server restarted.
  package mutating func restore(_ user: LoginUser, until end: Timestamp) {
    users[user] = Failures(count: 0, last: end, lockedUntil: end, expires: end)
  }

  /// Removes all users of a deleted mount.
  package mutating func forget(mountAccessor: String) {
    users = users.filter { $0.key.mountAccessor != mountAccessor }
  }

  /// The users that are locked out now, sorted.
  package func locked(now: Timestamp) -> [LoginUser] {
    users.filter { $0.value.lockedUntil.map { now < $0 } ?? false }.keys
      .sorted { ($0.mountAccessor, $0.name) < ($1.mountAccessor, $1.name) }
  }

  private mutating func evict(now: Timestamp, except current: LoginUser) {
    users = users.filter { now < $0.value.expires || $0.key == current }
    guard users.count > limit else { return }
    // Remove a quarter of the users at once, so that this sorting is rare. Locked users are removed last.
    let order = users.filter { $0.key != current }.sorted {
      let a = $0.value
      let b = $1.value
      if (a.lockedUntil == nil) != (b.lockedUntil == nil) { return a.lockedUntil == nil }
      return a.last < b.last
    }
    for user in order.prefix(max(1, limit / 4)) { users[user.key] = nil }
  }
}
