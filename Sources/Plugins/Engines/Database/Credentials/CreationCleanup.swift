internal import EngineAPI
internal import ManagedAccounts
internal import Primitives
internal import StorageAPI

/// Deletes users whose creation was interrupted by a failure of the server, the database or the network.
extension DatabaseMount {
  private static let pauseWhileUnavailable = TimeSpan.seconds(15)
  private static let pauseAfterRefusal = TimeSpan.minutes(5)

  /// Deletes the users of interrupted creations. Returns when to check again.
  func cleanUpCreations(now: Timestamp) throws -> Timestamp? {
    let ids = try storage.list(Folder.creations)
    creations.withLock { $0.removeExpired(StringSet(ids), now) }
    var times: [Timestamp] = []
    // Skip the other users of a database that is unreachable. Each attempt would run into a timeout.
    var unavailable: StringSet = []
    for id in ids {
      if let nextCheck = creations.withLock({ $0.nextCheck(id, now) }) {
        times.append(nextCheck)
      } else if let pause = try cleanUp(id, now, &unavailable) {
        times.append(now + pause)
      }
    }
    return times.min()
  }

  /// - Returns: nil if the user is deleted, otherwise the time until the next attempt.
  private func cleanUp(_ id: String, _ now: Timestamp, _ unavailable: inout StringSet) throws -> TimeSpan? {
    let key = Folder.creations + id
    guard let stored = try storage.get(key) else { return nil }
    guard var record = CreationRecord(bytes: stored.bytes) else {
      throw StoreError.damaged("the record of a new database user cannot be read; restore a snapshot")
    }
    // A former leader may still be creating the user.
    let remaining: TimeSpan = record.startedAt + CreationRecord.ownTime - now
    if !record.isAbandoned, remaining > .zero, context.hasOtherNodes() { return remaining }
    if unavailable.contains(record.connection) { return Self.pauseWhileUnavailable }
    if !record.isAbandoned {
      // After this commit, no lease can be created for the user.
      record.isAbandoned = true
      var batch = WriteBatch()
      batch.put(key, record.bytes)
      batch.preconditions = [.unchanged(key: key, since: stored.index)]
      do { _ = try storage.commit(batch) } catch {
        if error == .conflict { return nil }
        throw error
      }
    }
    do {
      try database(record.connection).deleteUser(record.username, statements: record.revocationStatements)
    } catch let error as DatabaseError {
      if error.isUnavailable { unavailable.insert(record.connection) }
      context.log(
        "a user of an interrupted creation could not be deleted; the deletion will be retried",
        ["connection": record.connection, "username": record.username, "error": error.message])
      return error.isUnavailable ? Self.pauseWhileUnavailable : Self.pauseAfterRefusal
    }
    // The database may still execute an interrupted statement that creates the user. Then delete it again.
    if remaining > .zero { return remaining }
    try storage.delete(key)
    creations.withLock { $0.remove(id) }
    return nil
  }
}
