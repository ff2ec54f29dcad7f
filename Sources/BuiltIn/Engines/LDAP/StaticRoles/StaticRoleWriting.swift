internal import EngineAPI
internal import ManagedAccounts
internal import Primitives
internal import StorageAPI

extension LDAPMount {
  static func alreadyManaged(_ username: String) -> EngineError {
    .invalid("\"\(username)\" is already managed by the secrets engine")
  }

  func createStaticRole(_ name: String, _ call: Call) throws -> Reply {
    var account = try ManagedAccount(from: call)
    account.staticRole = name
    account.due = account.period.map { call.now + $0 }
    let id = account.id
    let configuration = try requiredConfiguration()
    let skipsRotation = try call[Self.skipsImportRotation] ?? configuration.skipsImportRotation
    if try accounts[id].exists() { throw Self.alreadyManaged(account.username) }
    do {
      try withSession(isBackground: skipsRotation) { session, configuration in
        try identifyEngine(session, configuration)
        try identify(&account, session, configuration)
      }
    } catch let error as AccountError {
      // Such a role can be declared before its directory or its entry exists.
      guard skipsRotation else { throw error.response }
    }
    defer { if account.identity == nil { requestIdentification() } }
    return try exclusively(id) {
      try claim([account]) {
        try storage.transaction { transaction in
          if try transaction.get(account.key) != nil { throw Self.alreadyManaged(account.username) }
          if try transaction.get(Folder.staticRoles + name) != nil {
            throw EngineError.invalid("another request has created this role")
          }
          transaction.put(account.key, account.encoded)
          transaction.put(Folder.staticRoles + name, Array(id.utf8))
        }
      }
      if skipsRotation {
        schedule(id, at: account.due)
        return .none
      }
      do { return .warnings(try rotate(id)) } catch {
        // Without a known outcome, the account keeps its new password, and the rotation is retried.
        if try self.account(id)?.newPassword != nil { throw Self.unfinished(error) }
        try storage.transaction { transaction in
          transaction.delete(Folder.staticRoles + name)
          transaction.delete(Folder.accounts + id)
        }
        throw (error as? AccountError)?.response ?? error
      }
    }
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
    var changed = existing
    try changed.update(from: call)
    if changed.username != existing.username { throw EngineError.invalid("cannot update static account username") }
    let entry = try call[ManagedAccount.entryField]
    // An empty one makes the engine search for the username.
    if let entry, !entry.isEmpty, entry != existing.entry {
      throw EngineError.invalid("cannot update static account distinguished name (dn)")
    }
    if call.has(Self.skipsImportRotation) {
      throw EngineError.invalid("skip_import_rotation has no effect on updates")
    }
    let period = try call[ManagedAccount.periodField]
    if period == nil, entry != "" { return .none }
    defer { if entry == "" { requestIdentification() } }
    try exclusively(existing.id) {
      let due = try storage.transaction { transaction -> Timestamp? in
        guard var account = try accounts[existing.id].get(in: &transaction) else { return nil }
        if let entry, entry != account.entry {
          account.entry = entry
          account.identity = nil
        }
        if let period {
          account.period = period
          account.due = (account.lastRotation ?? call.now) + period
        }
        transaction.put(account.key, account.encoded)
        return account.newPassword == nil ? account.due : call.now
      }
      schedule(existing.id, at: due)
    }
    return .none
  }
}
