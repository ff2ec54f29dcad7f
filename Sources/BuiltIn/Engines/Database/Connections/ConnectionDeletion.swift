internal import EngineAPI
internal import JSONText
internal import ManagedAccounts
internal import Primitives
internal import StorageAPI

/// Deletes connections without losing the means to revoke their leases.
///
/// A deletion moves the record to a folder that no read, list or new credential uses. Only then are the leases counted,
/// so a user that is being created is either counted or never created. The record is erased once no user is left, or
/// when a new connection of that name takes over.
extension DatabaseMount {
  var deletedConnections: StoredCollection<ConnectionRecord> { StoredCollection(storage, Folder.deletedConnections) }

  func deleteConnection(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    var warnings: [String] = []
    try betweenRootRotations(of: name) {
      try storage.transaction { transaction in
        guard let bytes = try transaction.get(connections[name].key) else { return }
        transaction.delete(connections[name].key)
        transaction.put(deletedConnections[name].key, bytes)
      }
      defer { close(name) }
      guard try deletedConnections[name].exists() else { return }
      erasureRounds.requestSoon()
      let users = try userCounts()[name] ?? 0
      if users > 0 {
        warnings = [
          "The connection still has \(users) lease\(users == 1 ? "" : "s"). It issues and renews nothing, but its "
            + "login is kept for revocations until the last lease has ended."
        ]
      } else {
        warnings = try unfinishedRevocations(of: name)
        try erase(name)
      }
    }
    return Reply(.none, warnings: warnings, status: 204).reporting(Self.event("config-delete", "config/", name))
  }

  /// Only the administrator knows whether another address leads to the same database, which may have moved.
  func takeoverWarnings(of name: String, by account: DatabaseAccount) throws -> [String] {
    guard try deletedConnections[name].exists(), let earlier = try? databaseOfLeases(name).ownAccount,
      !earlier.servers.contains(where: account.servers.contains), let users = try userCounts()[name]
    else { return [] }
    return [
      "This takes over \(users) lease\(users == 1 ? "" : "s") of a deleted connection to another address. If that is "
        + "another database, drop their users there yourself: revocations now go to this one."
    ]
  }

  /// The kernel deletes the lease only after its revocation, so a later round has to look.
  func noteEndOfLease(of user: LeasedUser) {
    externalCreations.forget(user.username)
    if (try? connections[user.connection].exists()) != true { erasureRounds.requestSoon() }
  }

  /// Erases the deleted connections that nothing needs any more. Returns when to look again.
  func eraseDeletedConnections(now: Timestamp) throws -> Timestamp? {
    try erasureRounds.run(now: now) {
      var isLeft = false
      let names = try deletedConnections.names()
      let indexes = try names.map { try storage.get(deletedConnections[$0].key)?.index }
      let counts = names.isEmpty ? [:] : try userCounts()
      for (name, index) in zip(names, indexes) {
        guard counts[name] == nil, try unfinishedRevocations(of: name).isEmpty,
          rotating.withLock({ $0.insert(name).inserted })
        else {
          isLeft = true
          continue
        }
        defer { rotating.update { _ = $0.remove(name) } }
        // Since the count, a new connection may have got leases and been deleted in turn.
        guard try storage.get(deletedConnections[name].key)?.index == index else {
          isLeft = true
          continue
        }
        try erase(name)
        close(name)
      }
      return isLeft
    }
  }

  /// The number of users that have a lease or are being created, by connection. Reads all leases of the mount.
  func userCounts() throws -> StringMap<Int> {
    // A creation turns into a lease, so the creations are read first.
    let external = externalCreations.connections(now: context.clock.now())
    let created = try creations.accounts().compactMap { $0["connection"]?.stringValue }
    let leased = try context.leaseData("").compactMap { try? LeasedUser(storedFields: $0).connection }
    var counts = StringMap((created + leased).map { ($0, 1) }, uniquingKeysWith: +)
    for name in external where counts[name] == nil { counts[name] = 1 }
    return counts
  }

  /// The access that has outlasted its lease, as warnings. The background work keeps the connection to end it, but a
  /// person can delete the connection once more.
  private func unfinishedRevocations(of name: String) throws -> [String] {
    var warnings: [String] = []
    if let sessions = try watchedSessions[name].get() {
      warnings.append("Sessions of revoked users may still be open, and nothing ends them now: " + sessions.description)
    }
    if let revoked = try savedUsers[name].get()?.revoked, !revoked.isEmpty {
      warnings.append("A restart of the database brings back \(revoked.count) revoked users until you run ACL SAVE.")
    }
    return warnings
  }

  /// Runs between root rotations.
  private func erase(_ name: String) throws {
    try storage.transaction { transaction in
      transaction.delete(deletedConnections[name].key)
      guard try transaction.get(connections[name].key) == nil else { return }
      transaction.delete(Folder.rootRotations + name)
      transaction.delete(watchedSessions[name].key)
      transaction.delete(savedUsers[name].key)
      report(ofConnection: name).delete(in: &transaction)
    }
  }

  private func close(_ name: String) {
    rotations.conflicts.invalidate()
    databases.close(name)
  }
}
