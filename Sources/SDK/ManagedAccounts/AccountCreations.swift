package import EngineAPI
package import JSONText
package import Primitives
internal import StorageAPI

/// Creates accounts in another system so that each one is deleted in the end: by its lease, or by the record that is
/// written before its creation begins.
package final class AccountCreations: Sendable {
  /// Deletes an account. Succeeds if it does not exist.
  package typealias Deletion = (_ account: JSONObject) throws -> Void

  /// The prefix of the records' storage keys.
  package static let folder = "creations/"
  /// A creation that takes longer has failed. Another node may have deleted its record.
  package static let timeLimit = TimeSpan.minutes(2)
  /// How long other nodes leave a record alone: also for the lease.
  static let ownTime = TimeSpan.minutes(3)
  /// The member of a lease's data with the id of the record that the lease replaced.
  static let idMember = "creation"

  let context: MountContext
  let running = Locked(RunningCreations())
  let cleanups: Locked<CleanupSchedule> = Locked(CleanupSchedule())

  package init(_ context: MountContext) { self.context = context }

  /// Creates an account and its lease.
  /// - Parameters:
  ///   - account: what `delete` needs.
  ///   - create: creates the account and returns the response with a lease. One without data gets `account`.
  /// - Throws: an `EngineError` with the message of `create`.
  package func create(
    _ account: JSONObject, now: Timestamp, delete: Deletion, _ create: () throws -> Reply
  ) throws -> Reply {
    let id = context.random.uuid()
    let key = Self.folder + id
    var batch = WriteBatch()
    batch.put(key, CreationRecord(account: account, startedAt: now).bytes)
    running.withLock { $0.begin(id) }
    let index: CommitIndex
    var reply: Reply
    do {
      index = try context.storage.commit(batch)
      reply = try create()
      guard context.clock.now() - now <= Self.timeLimit else {
        throw AccountError("the account was not created within the time limit", effect: .partial, isUnavailable: true)
      }
    } catch {
      abandon(id, account, after: error, delete)
      throw (error as? any AccountFailure)?.response ?? error
    }
    let end = context.clock.now()
    running.withLock { $0.finishHandler(id, end) }
    context.requestWork(end + RunningCreations.timeout)

    var data = reply.lease.flatMap { $0.internalData.isEmpty ? nil : $0.internalData } ?? account
    data[Self.idMember] = .string(id)
    reply.lease?.internalData = data
    var writes = WriteBatch()
    writes.delete(key)
    writes.preconditions = [.unchanged(key: key, since: index)]
    writes.writes += reply.lease?.writesWithLease.writes ?? []
    reply.lease?.writesWithLease = context.storage.absolute(writes)
    return reply
  }

  /// The accounts that may exist without a lease, because their creation is running or was interrupted.
  package func accounts() throws -> [JSONObject] {
    try context.storage.list(Self.folder).compactMap { id in
      try context.storage.get(Self.folder + id).flatMap { CreationRecord(bytes: $0.bytes)?.account }
    }
  }

  /// Cleans up after a failed creation: at once if the other system responds, otherwise in the background.
  private func abandon(_ id: String, _ account: JSONObject, after error: any Error, _ delete: Deletion) {
    if let error = error as? any AccountFailure {
      let isAbsent = error.effect == .none || (error.effect == .partial && (try? delete(account)) != nil)
      if isAbsent, (try? context.storage.delete(Self.folder + id)) != nil {
        return running.withLock { $0.remove(id) }
      }
    }
    running.withLock { $0.remove(id) }
    context.requestWork(context.clock.now())
  }

  /// Deletes the account of a lease that has ended, or that could not be created.
  /// - Throws: the error for the kernel.
  package func revoke(_ lease: LeaseRequest, delete: Deletion) throws {
    let id = lease.internalData[Self.idMember]?.stringValue ?? ""
    do { try delete(lease.internalData) } catch let error as any AccountFailure {
      // Without a lease, the cleanup finds the account by its record.
      if lease.issued == nil {
        running.withLock { $0.remove(id) }
        context.requestWork(context.clock.now())
      }
      throw error.leaseFailure
    }
    if lease.issued == nil, !id.isEmpty { try context.storage.delete(Self.folder + id) }
  }
}
