internal import EngineAPI
internal import JSONText
internal import ManagedAccounts
internal import Primitives
internal import StorageAPI

extension LDAPMount {
  private static func stillLent(_ username: String) -> EngineError {
    .invalid("\"\(username)\" can't be deleted because it is currently checked out")
  }

  func writeLibrarySet(_ name: String, _ call: Call) throws -> Reply {
    _ = try requiredConfiguration("config must exist to create a library")
    let existing = try librarySet(name)
    let set = try Self.set(call, existing)
    let added = set.usernames.filter { existing?.usernames.contains($0) != true }
    for username in added where try account(ManagedAccount.id(username)) != nil {
      throw Self.alreadyManaged(username)
    }
    // An unknown name must not leave half of a set.
    if !added.isEmpty {
      do {
        try withSession { session, configuration in
          for username in added { _ = try find(username, session, configuration) }
        }
      } catch let error as AccountError { throw error.response }
    }
    try storage.transaction { transaction in
      let current = try transaction.get(Folder.library + name).map { try LibrarySet($0) }
      if current != existing { throw EngineError.invalid("another request has changed this set; try again") }
      for username in existing?.usernames ?? [] where !set.usernames.contains(username) {
        let key = Folder.accounts + ManagedAccount.id(username)
        if try transaction.get(key).map({ try ManagedAccount($0) })?.checkOut != nil { throw Self.stillLent(username) }
        transaction.delete(key)
      }
      for username in added {
        let account = ManagedAccount(username: username, owner: .librarySet(name))
        if try transaction.get(account.key) != nil { throw Self.alreadyManaged(username) }
        transaction.put(account.key, account.bytes)
      }
      transaction.put(Folder.library + name, JSONText(set.object).bytes)
    }
    try rotateAdded(added, to: name)
    return .none
  }

  /// Sets the first password of new accounts.
  private func rotateAdded(_ usernames: [String], to name: String) throws {
    for (index, username) in usernames.enumerated() {
      let id = ManagedAccount.id(username)
      do { try exclusively(id) { try rotate(id) } } catch {
        // Accounts without a password cannot be lent. Those whose rotation is retried stay in the set.
        let failed = try usernames[index...].filter { username in
          let account = try account(ManagedAccount.id(username))
          return account?.password == nil && account?.newPassword == nil
        }
        try remove(failed, from: name)
        throw (error as? AccountError)?.response ?? error
      }
    }
  }

  private func remove(_ usernames: [String], from name: String) throws {
    try storage.transaction { transaction in
      guard var set = try transaction.get(Folder.library + name).map({ try LibrarySet($0) }) else { return }
      set.usernames.removeAll { usernames.contains($0) }
      for username in usernames { transaction.delete(Folder.accounts + ManagedAccount.id(username)) }
      if set.usernames.isEmpty {
        transaction.delete(Folder.library + name)
      } else {
        transaction.put(Folder.library + name, JSONText(set.object).bytes)
      }
    }
  }

  private static func set(_ call: Call, _ existing: LibrarySet?) throws(EngineError) -> LibrarySet {
    var set = existing ?? LibrarySet()
    if let names = try call[LibraryFields.usernames] {
      var found: StringSet = []
      set.usernames = names.filter { !$0.isEmpty && found.insert($0.lowercased()).inserted }
      if set.usernames.isEmpty { throw .invalid("at least one service account must be configured") }
    }
    if set.usernames.isEmpty { throw .invalid("\"service_account_names\" must be provided") }
    if let value = try call[LibraryFields.ttl] { set.ttl = value }
    if let value = try call[LibraryFields.maxTTL] { set.maxTTL = value }
    if let value = try call[LibraryFields.anyoneReturns] { set.anyoneReturns = value }
    if set.maxTTL > .zero, set.maxTTL < set.ttl {
      throw .invalid("max_ttl (\(set.maxTTL.goDescription)) may not be less than ttl (\(set.ttl.goDescription))")
    }
    return set
  }

  func deleteLibrarySet(_ name: String) throws -> Reply {
    var usernames: [String] = []
    try storage.transaction { transaction in
      usernames = try transaction.get(Folder.library + name).map { try LibrarySet($0) }?.usernames ?? []
      for username in usernames {
        let key = Folder.accounts + ManagedAccount.id(username)
        if try transaction.get(key).map({ try ManagedAccount($0) })?.checkOut != nil { throw Self.stillLent(username) }
        transaction.delete(key)
      }
      transaction.delete(Folder.library + name)
    }
    for username in usernames { schedule(ManagedAccount.id(username), at: nil) }
    return .none
  }
}
