package import EngineAPI
package import Primitives
internal import StorageAPI

/// Deletes accounts whose creation was interrupted by a failure of the server, the other system or the network.
extension AccountCreations {
  /// The accounts that the other system refuses to delete.
  package var problems: [EngineProblem] { cleanups.withLock { $0.problems } }

  /// Deletes the accounts of interrupted creations. Returns when to check again.
  /// - Parameters:
  ///   - systemMember: the member of an account that names its system, if the mount has several.
  ///   - loggedMembers: those that identify an account in the log.
  package func cleanUp(
    now: Timestamp, systemMember: String? = nil, loggedMembers: [String] = [], delete: Deletion
  ) throws -> Timestamp? {
    if context.delaysTimedWork(), !context.isLeaving() { return now + .seconds(1) }
    let ids = try context.storage.list(Self.folder)
    running.withLock { $0.removeExpired(StringSet(ids), now) }
    let waiting = context.isLeaving() ? [] : ids
    cleanups.withLock { $0.keep(StringSet(waiting)) }
    var times: [Timestamp] = []
    // After a system was unreachable, skip its other accounts. Each attempt would run into a timeout.
    var unavailable: StringSet = []
    for id in ids {
      if let nextCheck = running.withLock({ $0.nextCheck(id, now) })
        ?? cleanups.withLock({ $0.nextAttempt(id, now: now) })
      {
        times.append(nextCheck)
      } else if let pause = try cleanUp(id, now, systemMember, loggedMembers, &unavailable, delete) {
        times.append(now + pause)
      }
    }
    return times.min()
  }

  /// - Returns: nil if the account is deleted, otherwise the time until the next attempt.
  private func cleanUp(
    _ id: String, _ now: Timestamp, _ systemMember: String?, _ loggedMembers: [String], _ unavailable: inout StringSet,
    _ delete: Deletion
  ) throws -> TimeSpan? {
    let key = Self.folder + id
    guard let stored = try context.storage.get(key) else { return nil }
    guard var record = CreationRecord(bytes: stored.bytes) else {
      throw StoreError.damaged("the record of a new account cannot be read; restore a snapshot")
    }
    // A former leader may still be creating the account.
    let remaining = record.startedAt + Self.ownTime - now
    if !record.isAbandoned, remaining > .zero, context.hasOtherNodes() { return remaining }
    let system = systemMember.flatMap { record.account[$0]?.stringValue } ?? ""
    if unavailable.contains(system) { return cleanups.withLock { $0.noteFailure(id, refusal: nil, now: now) } }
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
    do { try delete(record.account) } catch let error as any AccountFailure {
      if error.isUnavailable { unavailable.insert(system) }
      var details: StringMap<String> = ["error": error.message]
      for name in loggedMembers { details[name] = record.account[name]?.stringValue }
      context.log("an account of an interrupted creation could not be deleted; the deletion will be retried", details)
      let refusal = error.isUnavailable ? nil : EngineProblem(.unleased, of: record.name ?? id, error: error.message)
      return cleanups.withLock { $0.noteFailure(id, refusal: refusal, now: now) }
    }
    cleanups.withLock { $0.noteDeletion(id, repeatingAt: now + remaining) }
    // The other system may still execute an interrupted request to create the account. Then delete it again.
    if remaining > .zero { return remaining }
    try context.storage.delete(key)
    return nil
  }
}
