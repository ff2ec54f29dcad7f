internal import Barrier
internal import JSONText
internal import Kernel
internal import Primitives
internal import SnapshotStorageAPI
internal import StorageAPI

/// Keeps the claim of a server that has not taken over in the folder where its original looks, even if the schedule is
/// moved or deleted. The schedule's former settings are stored until the server is the owner.
extension SnapshotScheduler {
  func formerNames() throws -> [String] { try barrier.list(StoragePaths.formerSchedules, after: nil, limit: .max) }

  func formerBucket(of name: String) -> (any SnapshotStorage)? {
    (try? schedule(at: StoragePaths.formerSchedules + name)).flatMap(bucket)
  }

  /// Commits a batch with which a schedule leaves its folder.
  /// - Parameter former: the schedule's settings until now.
  func commit(_ batch: WriteBatch, leaving former: SnapshotSchedule?, of name: String) throws {
    var batch = batch
    var kept: FolderID?
    // After several moves, the original still looks into the first folder.
    if let former, bucket(former) != nil, claims.standing.role != .owner, formerBucket(of: name) == nil {
      batch.put(StoragePaths.formerSchedules + name, JSONText(former.settings).bytes)
      kept = FolderID(name, isFormer: true)
    }
    _ = try barrier.commit(batch)
    claims.forget(FolderID(name), keepingAs: kept)
    if kept != nil { watchFormerFolder(of: name) }
  }

  /// It has a thread of its own, because a former bucket that is gone must not delay the looks into the new one.
  func watchFormerFolder(of name: String) {
    let isRunning = formerWorkers.run(
      name, snapshots: { nil }, claims: { [weak self] in self?.lookIntoFormerFolder(of: name) })
    if !isRunning { context.log.error("the system cannot create a thread for a claim; restart the server") }
  }

  private func lookIntoFormerFolder(of name: String) -> TimeSpan? {
    guard let bucket = formerBucket(of: name) else { return nil }
    let id = FolderID(name, isFormer: true)
    // The first look of an owner writes its record, which pauses an original that comes back.
    let wasOwner = claims.standing.role == .owner
    let pause = claims.look(id, in: bucket)
    guard wasOwner, claims.standing.role == .owner else { return pause }
    var batch = WriteBatch()
    batch.delete(StoragePaths.formerSchedules + name)
    guard (try? barrier.commit(batch)) != nil else { return pause }
    claims.forget(id)
    formerWorkers.remove(name)
    return nil
  }
}
