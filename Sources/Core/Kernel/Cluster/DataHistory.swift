internal import Barrier
internal import Primitives
internal import StorageAPI

/// Tells a client whether the stored data includes a state that it saw earlier, or belongs to another cluster or has
/// gone back in time. If not included, the Kubernetes operator keeps Secrets that may have the last copy of a value.
///
/// A state is an epoch and an index of the Raft log. Each new leader ends the stored epoch and records the index that
/// the data has reached. So every rollback is noticed: a restored snapshot, a copy of a volume, or an older node that
/// continues alone. No epoch is stored until a client or a snapshot schedule first needs a state.
package final class DataHistory: Sendable {
  private let store: Barrier
  private let cluster: String
  private let random: RandomSource
  private let status: (@Sendable () -> StorageStatus)?
  /// The Raft index of the last write before this node became the leader. The previous leader's epoch ends there. Later
  /// indexes are those of elections, and can be the same as those of writes that a restore has lost.
  private let inherited: UInt64
  private let changes: StoreChanges
  private let epoch: Locked<String?> = Locked(nil)
  private let mutex: FiberMutex<Void> = FiberMutex(())

  init(store: Barrier, cluster: String, context: NodeContext) {
    self.store = store
    self.cluster = cluster
    random = context.composition.random
    status = context.composition.storageStatus
    changes = context.changes
    inherited = context.changes.lastWrite
  }

  /// Encodes a snapshot's Raft index for the record that a restore leaves in storage. The history of the restored data
  /// ends at that index, because the indexes of the new log say nothing about the old one.
  static func restoreMark(index: Int64) -> [UInt8] { Array(String(index).utf8) }

  /// Ends the previous leader's epoch (its part of the data's history, recorded to detect rollbacks), if one is stored.
  /// A new leader calls this before it serves requests. After an error, such as a full volume, the first request to
  /// `sys/data-state` tries again.
  func start() throws { if status != nil, try store.get(StoragePaths.currentEpoch) != nil { _ = try currentEpoch() } }

  /// Returns the current position in the stored data's history as `cluster:epoch:index`, with which a client can later
  /// detect a rollback. The position includes every write that a read has returned so far. Returns nil for in-memory
  /// storage.
  package func state() throws -> String? {
    guard let status else { return nil }
    return "\(cluster):\(try currentEpoch()):\(status().committedIndex)"
  }

  package func includes(_ text: String) throws -> Bool {
    guard status != nil, let state = DataState(text) else { return false }
    return try state.epoch == currentEpoch() || includes(state)
  }

  /// For the state of a snapshot. It writes nothing, so it also works on a full volume. A virtual machine that is rolled
  /// back with its memory keeps its epoch, so the index counts there, too.
  package func includes(_ state: DataState) throws -> Bool {
    let present = try text(StoragePaths.currentEpoch).map { DataState(epoch: $0, index: changes.lastWrite) }
    return try state.isIncluded(in: present) { try text(StoragePaths.endedEpochs + $0).flatMap { UInt64($0) } }
  }

  /// Stores this leader's epoch, unless it has one.
  package func begin() throws { _ = try currentEpoch() }

  /// The state of a snapshot that has just been taken. Nil if this leader has no epoch.
  func state(ofSnapshotAt index: CommitIndex) throws -> DataState? {
    // The next leader ends the epoch at its last write, so later entries of the log must not count.
    let written = min(index, changes.lastWrite)
    guard epoch.withLock({ $0 }) != nil else { return nil }
    // If another node has begun to lead meanwhile, the index can belong to its epoch.
    return try text(StoragePaths.currentEpoch).map { DataState(epoch: $0, index: written) }
  }

  private func currentEpoch() throws -> String {
    if let known = epoch.withLock({ $0 }) { return known }
    return try mutex.withLock { (_) throws -> String in
      if let known = epoch.withLock({ $0 }) { return known }
      let new = Hex.encode(random.bytes(8))
      var batch = WriteBatch()
      let mark = try text(StoragePaths.restoreMark)
      if let last = try text(StoragePaths.currentEpoch) {
        batch.put(StoragePaths.endedEpochs + last, Array((mark ?? String(inherited)).utf8))
      }
      if mark != nil { batch.delete(StoragePaths.restoreMark) }
      batch.put(StoragePaths.currentEpoch, Array(new.utf8))
      _ = try store.commit(batch)
      epoch.withLock { $0 = new }
      return new
    }
  }

  private func text(_ key: String) throws -> String? {
    try store.get(key).map { String(decoding: $0.bytes, as: UTF8.self) }
  }
}
