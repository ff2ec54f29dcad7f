internal import EngineAPI
internal import ManagedAccounts
internal import Primitives
internal import StorageAPI

extension LDAPMount {
  private static let shortestPeriod = TimeSpan.seconds(5)

  static func alreadyManaged(_ username: String) -> EngineError {
    .invalid("\"\(username)\" is already managed by the secrets engine")
  }

  func createStaticRole(_ name: String, _ call: Call) throws -> Reply {
    guard let username = try call[StaticFields.username] else {
      throw EngineError.invalid("username is a required field to manage a static account")
    }
    if username.isEmpty { throw EngineError.invalid("username must not be empty") }
    guard let period = try Self.period(call) else {
      throw EngineError.invalid("rotation_period is required to create static accounts")
    }
    var account = ManagedAccount(username: username, owner: .staticRole(name))
    account.entry = try call[StaticFields.entry] ?? ""
    account.period = period
    account.due = call.now + period
    let id = account.id
    let configuration = try requiredConfiguration()
    let skipsRotation = try call[StaticFields.skipsImportRotation] ?? configuration.skipsImportRotation
    try exclusively(id) {
      try storage.transaction { transaction in
        if try transaction.get(account.key) != nil { throw Self.alreadyManaged(username) }
        if try transaction.get(Folder.staticRoles + name) != nil {
          throw EngineError.invalid("another request has created this role")
        }
        transaction.put(account.key, account.bytes)
        transaction.put(Folder.staticRoles + name, Array(id.utf8))
      }
      if skipsRotation { return schedule(id, at: account.due) }
      do { try rotate(id) } catch {
        // Without a known outcome, the account keeps its new password, and the rotation is retried.
        if try self.account(id)?.newPassword != nil { throw Self.unfinished(error) }
        try storage.transaction { transaction in
          transaction.delete(Folder.staticRoles + name)
          transaction.delete(Folder.accounts + id)
        }
        throw (error as? AccountError)?.response ?? error
      }
    }
    return .none
  }

  private static func unfinished(_ error: any Error) -> any Error {
    guard let error = error as? AccountError else { return error }
    return AccountError(
      "the role was created, but its password may not have been rotated yet; this is retried in the background: "
        + error.message, isUnavailable: true
    ).response
  }

  func updateStaticRole(_ name: String, _ call: Call) throws -> Reply {
    guard let existing = try staticRole(name) else { throw EngineError.invalid("unknown role: \(name)") }
    if let username = try call[StaticFields.username], username != existing.username {
      if username.isEmpty { throw EngineError.invalid("username must not be empty") }
      throw EngineError.invalid("cannot update static account username")
    }
    let entry = try call[StaticFields.entry]
    // An empty one makes the engine search for the username.
    if let entry, !entry.isEmpty, entry != existing.entry {
      throw EngineError.invalid("cannot update static account distinguished name (dn)")
    }
    if call.has(StaticFields.skipsImportRotation) {
      throw EngineError.invalid("skip_import_rotation has no effect on updates")
    }
    let period = try Self.period(call)
    if period == nil, entry != "" { return .none }
    try exclusively(existing.id) {
      let due = try storage.transaction { transaction -> Timestamp? in
        guard var account = try transaction.get(existing.key).map({ try ManagedAccount($0) }) else { return nil }
        if let entry { account.entry = entry }
        if let period {
          account.period = period
          account.due = (account.lastRotation ?? call.now) + period
        }
        transaction.put(account.key, account.bytes)
        return account.newPassword == nil ? account.due : call.now
      }
      schedule(existing.id, at: due)
    }
    return .none
  }

  /// Nil if the request contains none.
  private static func period(_ call: Call) throws(EngineError) -> TimeSpan? {
    guard let period = try call[StaticFields.period] else { return nil }
    if period < shortestPeriod {
      throw .invalid("rotation_period must be \(shortestPeriod.seconds) seconds or more")
    }
    return period
  }
}
