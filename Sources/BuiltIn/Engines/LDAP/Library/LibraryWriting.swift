internal import EngineAPI
internal import ManagedAccounts
internal import Primitives

extension LDAPMount {
  func writeLibrarySet(_ name: String, _ call: Call) throws -> Reply {
    _ = try requiredConfiguration("config must exist to create a library")
    let existing = try library[name].get()
    var set = existing ?? LibrarySet()
    try set.update(from: call)
    let added = set.usernames.filter { existing?.usernames.contains($0) != true }
    for username in added where try account(ManagedAccount.id(username)) != nil {
      throw Self.alreadyManaged(username)
    }
    var new = added.map { ManagedAccount(username: $0, librarySet: name) }
    let released = StringSet((existing?.usernames ?? []).filter { !set.usernames.contains($0) })
    // An unknown name must not leave half of a set.
    if !added.isEmpty {
      try context.refuseWhilePaused()
      do {
        try withSession { session, configuration in
          try identifyEngine(session, configuration)
          for index in new.indices { try identify(&new[index], session, configuration) }
        }
      } catch let error as AccountError { throw error.response }
    }
    try claim(new, releasing: released) {
      try storage.transaction { transaction in
        let current = try library[name].get(in: &transaction)
        if current != existing { throw EngineError.invalid("another request has changed this set; try again") }
        for username in released.sorted() { try deleteUnlessLent(username, &transaction) }
        for account in new {
          if try transaction.get(account.key) != nil { throw Self.alreadyManaged(account.username) }
          transaction.put(account.key, account.encoded)
        }
        library[name].put(set, in: &transaction)
      }
    }
    return .warnings(try rotateAdded(added, to: name))
  }

  /// Sets the first password of new accounts.
  private func rotateAdded(_ usernames: [String], to name: String) throws -> [String] {
    try usernames.enumerated().flatMap { index, username -> [String] in
      let id = ManagedAccount.id(username)
      do { return try exclusively(id) { try rotate(id) } } catch {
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
      guard var set = try library[name].get(in: &transaction) else { return }
      set.usernames.removeAll { usernames.contains($0) }
      for username in usernames { transaction.delete(Folder.accounts + ManagedAccount.id(username)) }
      if set.usernames.isEmpty {
        transaction.delete(Folder.library + name)
      } else {
        library[name].put(set, in: &transaction)
      }
    }
  }

  private func deleteUnlessLent(_ username: String, _ transaction: inout Transaction) throws {
    let stored = accounts[ManagedAccount.id(username)]
    if try stored.get(in: &transaction)?.checkOut != nil {
      throw EngineError.invalid("\"\(username)\" can't be deleted because it is currently checked out")
    }
    try delete(account: ManagedAccount.id(username), in: &transaction)
  }

  func deleteLibrarySet(_ name: String) throws -> Reply {
    var usernames: [String] = []
    try storage.transaction { transaction in
      usernames = try library[name].get(in: &transaction)?.usernames ?? []
      for username in usernames { try deleteUnlessLent(username, &transaction) }
      transaction.delete(Folder.library + name)
    }
    rotations.conflicts.invalidate()
    for username in usernames { schedule(ManagedAccount.id(username), at: nil) }
    return .none
  }
}
