internal import EngineAPI
internal import ManagedAccounts
internal import Primitives
internal import StorageAPI

/// Makes rotations and revocations outlast a restart of Redis, which keeps its users in memory.
///
/// A save writes all users, so it also preserves those of leases, even of other mounts. Therefore each revocation
/// saves, too. If a save fails, the change still counts. The failure is stored and listed, and the save is repeated.
extension DatabaseMount {
  var savedUsers: StoredCollection<SavedUsers> { StoredCollection(storage, Folder.savedUsers) }

  /// Call it before the rotation's record is deleted, so that a crash repeats it.
  func saveRotation(in database: any DatabasePlugin, of connection: String) throws {
    guard let database = database as? any VolatileDatabasePlugin, let failure = try save(database, of: connection)
    else { return }
    _ = try note(failure, of: connection)
  }

  /// For the response to a rotation.
  func savingWarnings(of connection: String) throws -> [String] {
    try savedUsers[connection].get()?.failure.map { [SavedUsers.warning($0)] } ?? []
  }

  /// - Returns: a warning if the deletion is not saved.
  /// - Throws: `DatabaseError` if it can be neither saved nor repeated later.
  func saveRevocation(of user: UserDeletion, in database: any DatabasePlugin, of connection: String) throws -> String? {
    guard let database = database as? any VolatileDatabasePlugin, let failure = try save(database, of: connection)
    else { return nil }
    // A server that has never saved for this mount need not be able to.
    if failure.isRefusal, try !hasSaved(at: database.address) { return nil }
    // A name that is not unique may be another lease's when the deletion is repeated.
    guard user.isOwn, try savedUsers[connection].get()?.revoked.count ?? 0 < SavedUsers.maxRevoked else {
      throw DatabaseError(try note(failure, of: connection), isUnavailable: true)
    }
    return try note(failure, of: connection, revoked: [user.name])
  }

  func savingProblems() throws -> [EngineProblem] {
    try savedUsers.names().compactMap { name in
      try savedUsers[name].get()?.failure.map {
        EngineProblem(.rotation, of: "config/\(name)/acl", error: SavedUsers.warning($0))
      }
    }
  }

  /// Repeats the saves that have failed. Returns when to try again.
  func repeatSaves(now: Timestamp) throws -> Timestamp? {
    try saveRounds.run(now: now) {
      try !savedUsers.names().filter { name in
        do { return try !(repeatSave(of: name) && verifyPasswords(of: name)) } catch is DatabaseError { return true }
      }.isEmpty
    }
  }

  /// - Returns: whether the connection has no failure any more.
  private func repeatSave(of name: String) throws -> Bool {
    let (saved, index) = try storedSavedUsers(of: name)
    if saved.failure == nil { return true }
    if let database = try databaseForCheck(name) as? any VolatileDatabasePlugin {
      guard let failure = try save(database, of: name) else { return try savedUsers[name].get()?.failure == nil }
      if try !failure.isRefusal || hasSaved(at: database.address) || hasRotatedPasswords(name) { return false }
    }
    // Nothing depends on a save any more.
    return try replaceSavedUsers(of: name, since: index, by: nil)
  }

  /// Reports the static roles whose passwords a restart has undone. Returns false if it has to be repeated.
  private func verifyPasswords(of name: String) throws -> Bool {
    var (saved, index) = try storedSavedUsers(of: name)
    guard saved.needsVerification else { return true }
    for role in try connections[name].exists() ? staticRoleNames(of: name) : [] {
      do { try daily.verifyNow(role, of: self) } catch is EngineError { return false }
    }
    saved.needsVerification = false
    return try replaceSavedUsers(of: name, since: index, by: saved)
  }

  /// Ends the failure of the connection if the save works. Otherwise returns the error.
  private func save(_ database: any VolatileDatabasePlugin, of connection: String) throws -> DatabaseError? {
    let (before, index) = try storedSavedUsers(of: connection)
    do throws(DatabaseError) { try database.saveUsers(without: before.revoked) } catch { return error }
    let saved = SavedUsers(
      address: database.address, needsVerification: before.needsVerification || before.failure != nil)
    if saved == before { return nil }
    // A failure that was stored meanwhile is about a change that this save may have missed.
    if try !replaceSavedUsers(of: connection, since: index, by: saved) {
      try savedUsers[connection].change { stored, _ in stored.address = saved.address }
    }
    if saved.needsVerification { saveRounds.requestSoon() }
    return nil
  }

  /// - Returns: the warning for the client.
  private func note(_ failure: DatabaseError, of connection: String, revoked: [String] = []) throws -> String {
    try savedUsers[connection].change { saved, _ in
      saved.failure = failure.message
      saved.revoked += revoked
    }
    saveRounds.requestSoon()
    return SavedUsers.warning(failure.message)
  }

  private func hasSaved(at address: String) throws -> Bool {
    try savedUsers.names().contains { try savedUsers[$0].get()?.address == address }
  }

  /// Unfinished rotations are read first, because they turn into the other records.
  private func hasRotatedPasswords(_ connection: String) throws -> Bool {
    try storage.get(Folder.rootRotations + connection) != nil
      || rotationIntents.names().contains { try rotationIntents[$0].get()?.role.connection == connection }
      || connectionOfLeases(connection)?.record.isPasswordRotated == true || !staticRoleNames(of: connection).isEmpty
  }

  private func storedSavedUsers(of connection: String) throws -> (saved: SavedUsers, index: CommitIndex?) {
    guard let stored = try storage.get(savedUsers[connection].key) else { return (SavedUsers(), nil) }
    return (try SavedUsers(encoded: stored.bytes), stored.index)
  }

  /// - Returns: false if the record has changed since `index`.
  private func replaceSavedUsers(of connection: String, since index: CommitIndex?, by saved: SavedUsers?) throws -> Bool
  {
    let key = savedUsers[connection].key
    var batch = WriteBatch()
    if let saved { batch.put(key, saved.encoded) } else { batch.delete(key) }
    batch.preconditions = [index.map { .unchanged(key: key, since: $0) } ?? .absent(key: key)]
    do { _ = try storage.commit(batch) } catch StoreError.conflict { return false }
    return true
  }
}
