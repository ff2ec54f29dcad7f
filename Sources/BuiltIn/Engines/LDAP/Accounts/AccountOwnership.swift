internal import DirectoryAccess
internal import EngineAPI
internal import LDAPClient
internal import ManagedAccounts
internal import Primitives
internal import StorageAPI

/// Ensures that each LDAP entry belongs to at most one static role or library set, and the engine's bind account to
/// none. Otherwise one owner's rotation would invalidate the other's password.
///
/// An entry can have several names, so accounts are compared by the identity that the directory reports. Accounts that
/// were stored without that identity are looked up in the background.
extension LDAPMount {
  private static let pauseBetweenIdentifications: TimeSpan = .minutes(10)

  /// Returns all managed accounts. Damaged records are skipped, because the rotation schedule reports them.
  func allAccounts() throws -> [ManagedAccount] {
    try accounts.names().compactMap { id in
      do { return try account(id) } catch StoreError.damaged { return nil }
    }
  }

  func conflicts() throws -> [EngineProblem] {
    let all = try allAccounts()
    let owners = EntryOwners(all, engine: try configuration()?.ownEntry)
    return all.compactMap { account in
      owners.conflict(of: account).map { EngineProblem(.conflict, of: account.title, error: $0) }
    }
  }

  /// Runs the closure `store`, which saves new managed accounts, if no other role, library set or the engine itself
  /// owns the LDAP entries of those accounts.
  /// - Parameter released: the usernames of the accounts that `store` deletes.
  func claim(_ new: [ManagedAccount], releasing released: StringSet = [], store: () throws -> Void) throws {
    try rotations.claiming {
      let kept = try allAccounts().filter { !released.contains($0.username) }
      let owners = EntryOwners(kept + new, engine: try configuration()?.ownEntry)
      if let text = new.lazy.compactMap(owners.conflict).first { throw EngineError.invalid(text) }
      try store()
    }
  }

  /// Looks up an account's entry in the directory, sets the account's `identity`, and returns the entry's name.
  @discardableResult
  func identify(
    _ account: inout ManagedAccount, _ session: any DirectorySession, _ configuration: LDAPMountConfiguration
  ) throws -> String {
    let entry = account.entry.isEmpty ? try find(account.username, session, configuration) : account.entry
    do throws(LDAPError) { account.identity = try EntryIdentity(entry, in: session) } catch {
      throw AccountError(error.description, isUnavailable: true)
    }
    return entry
  }

  /// Looks up and stores the identity of the engine's bind account. Returns nil if the entry of `binddn` cannot be
  /// found, for example because it is in another domain.
  @discardableResult
  func identifyEngine(_ session: any DirectorySession, _ configuration: LDAPMountConfiguration) throws -> EntryIdentity?
  {
    guard let own = configuration.directory.account else { return nil }
    let identity: EntryIdentity
    do throws(LDAPError) { identity = try EntryIdentity(session.entry(of: own), in: session) } catch {
      if error.isWithoutResponse { throw AccountError(error.description, isUnavailable: true) }
      return nil
    }
    if identity == configuration.bindIdentity { return identity }
    try storage.transaction { transaction in
      guard var stored = try storedConfiguration.get(in: &transaction), stored.directory.bindName == own.name else {
        return
      }
      stored.bindIdentity = identity
      storedConfiguration.put(stored, in: &transaction)
    }
    rotations.conflicts.invalidate()
    return identity
  }

  func requestIdentification() {
    nextIdentification.withLock { $0 = Timestamp(seconds: 0) }
    context.requestWork(context.clock.now())
  }

  /// Looks up the entries of accounts that were stored without a directory lookup. Returns when to try again, or nil if
  /// nothing is left to do.
  func identifyStoredAccounts(now: Timestamp) throws -> Timestamp? {
    guard let due = nextIdentification.withLock({ $0 }) else { return nil }
    if due > now { return due }
    nextIdentification.withLock { $0 = nil }
    do {
      let all = try allAccounts()
      let unknown = all.filter { $0.identity == nil }
      if try all.isEmpty || unknown.isEmpty && configuration()?.bindIdentity != nil { return nil }
      defer { rotations.conflicts.invalidate() }
      try withSessionForCheck { session, configuration in
        try identifyEngine(session, configuration)
        for var account in unknown {
          // Skip an account whose entry is missing. Its next rotation reports that.
          do { try identify(&account, session, configuration) } catch let error as AccountError
            where !error.isUnavailable
          {
            continue
          }
          try update(account.id) { stored, _ in stored.identity = account.identity }
        }
      }
      return nil
    } catch {
      let next: Timestamp = now + Self.pauseBetweenIdentifications
      nextIdentification.withLock { $0 = $0 ?? next }
      return next
    }
  }
}
