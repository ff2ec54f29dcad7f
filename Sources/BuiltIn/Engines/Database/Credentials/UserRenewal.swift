internal import EngineAPI
internal import ManagedAccounts
internal import Primitives

/// Renews the lease of a user, or ends it if the user is gone, as after a restore of the database.
extension DatabaseMount {
  /// How long a renewal that would succeed without the database waits for it.
  private static let lookupTimeout: TimeSpan = .seconds(2)

  func renew(_ lease: LeaseRequest, increment: TimeSpan) throws -> LeaseRequest {
    let user = try user(of: lease)
    guard let role = try roles[user.role].get() else {
      throw EngineError.invalid("error during renew: could not find role with name \"\(user.role)\"")
    }
    var renewed = lease
    renewed.ttl = increment > .zero ? increment : role.defaultTTL
    renewed.maxTTL = role.maxTTL
    let settings = context.settings()
    var limits = EffectiveTTL.Limits(defaultTTL: settings.defaultTTL, maxTTL: settings.maxTTL)
    limits.methodMaxTTL = role.maxTTL
    let now = context.clock.now()
    // If the lease cannot be extended, the kernel refuses the renewal, and the database needs no update.
    guard let granted = EffectiveTTL.granted(renewed.ttl, within: limits, age: now - (lease.issued ?? now)) else {
      return renewed
    }
    let database: any DatabasePlugin
    do { database = try self.database(user.connection) } catch let error as DatabaseError { throw error.leaseFailure }
    do {
      try outlastingRootRotation(of: user.connection, opening: self.database) {
        try $0.updateUser(user.username, .expiration(now + granted.ttl + Self.grace), statements: role.renewStatements)
      }
    } catch let error as DatabaseError {
      if !error.isUnavailable, user.deletion(in: database, leasedAt: lease.issued).isOwn,
        (try? database.hasUser(user.username)) == false
      {
        throw Self.isGone(user)
      }
      context.probes.noteFailure(user.connection)
      throw error.leaseFailure
    }
    let hasReachedDatabase = database.storesExpiration(with: role.renewStatements)
    if hasReachedDatabase { context.probes.noteSuccess(user.connection) }
    // The database's default statements name the user, but those of a role need not.
    let hasFoundUser = hasReachedDatabase && StatementText.statements(role.renewStatements).isEmpty
    if !hasFoundUser, user.wasSeen, isMissing(user) { throw Self.isGone(user) }
    return renewed
  }

  /// Looks the user up on another thread, because the renewal must not wait for a database that hangs.
  private func isMissing(_ user: LeasedUser) -> Bool {
    guard !context.probes.isFailing(user.connection), let database = try? databaseForCheck(user.connection) else {
      return false
    }
    let isMissing = ConditionLocked<Bool?>(nil)
    guard
      let thread = BackgroundThread({
        let hasUser = try? database.hasUser(user.username)
        isMissing.update { $0 = hasUser == false }
      })
    else { return false }
    thread.detach()
    return isMissing.wait(atMost: Self.lookupTimeout) { $0 } ?? false
  }

  private static func isGone(_ user: LeasedUser) -> EngineError {
    let message = "the user \(user.username) no longer exists in the database, so its lease has ended"
    return EngineError(status: 400, messages: [message], code: .secretIsGone)
  }
}
