internal import EngineAPI
package import Primitives
internal import StorageAPI

/// Deletes accounts whose creation was interrupted by a failure of the server, the other system or the network.
extension AccountCreations {
  private static let pauseWhileUnavailable = TimeSpan.seconds(15)
  private static let pauseAfterRefusal = TimeSpan.minutes(5)

  /// Deletes the accounts of interrupted creations. Returns when to check again.
  package func cleanUp(now: Timestamp, delete: Deletion) throws -> Timestamp? {
    let ids = try context.storage.list(Self.folder)
    running.withLock { $0.removeExpired(StringSet(ids), now) }
    var times: [Timestamp] = []
    // After a system was unreachable, skip the other accounts. Each attempt would run into a timeout.
    var isUnavailable = false
    for id in ids {
      if let nextCheck = running.withLock({ $0.nextCheck(id, now) }) {
        times.append(nextCheck)
      } else if let pause = try cleanUp(id, now, &isUnavailable, delete) {
        times.append(now + pause)
      }
    }
    return times.min()
  }

  /// - Returns: nil if the account is deleted, otherwise the time until the next attempt.
  private func cleanUp(
    _ id: String, _ now: Timestamp, _ isUnavailable: inout Bool, _ delete: Deletion
  ) throws -> TimeSpan? {
    let key = Self.folder + id
    guard let stored = try context.storage.get(key) else { return nil }
    guard var record = CreationRecord(bytes: stored.bytes) else {
      throw StoreError.damaged("the record of a new account cannot be read; restore a snapshot")
    }
    // A former leader may still be creating the account.
    let remaining: TimeSpan = record.startedAt + Self.ownTime - now
    if !record.isAbandoned, remaining > .zero, context.hasOtherNodes() { return remaining }
    if isUnavailable { return Self.pauseWhileUnavailable }
    if !record.isAbandoned {
      // After this commit, no lease can be created for the account.
      record.isAbandoned = true
      var batch = WriteBatch()
      batch.put(key, record.bytes)
      batch.preconditions = [.unchanged(key: key, since: stored.index)]
      do { _ = try context.storage.commit(batch) } catch {
        if error == .conflict { return nil }
        throw error
      }
    }
    do { try delete(record.account) } catch let error as AccountError {
      isUnavailable = error.isUnavailable
      context.log(
        "an account of an interrupted creation could not be deleted; the deletion will be retried",
        ["error": error.message])
      return error.isUnavailable ? Self.pauseWhileUnavailable : Self.pauseAfterRefusal
    }
    // The other system may still execute an interrupted request to create the account. Then delete it again.
    if remaining > .zero { return remaining }
    try context.storage.delete(key)
    return nil
  }
}
