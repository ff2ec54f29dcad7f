internal import Cryptography
internal import Kernel
internal import Primitives
internal import SnapshotStorageAPI
internal import StorageAPI

/// Stores a snapshot of the node's data, and tests what the storage gives back. Regular snapshots and those of changes
/// both take this path.
struct SnapshotUpload: Sendable {
  /// The server has stopped leading, or is paused. That is no failure of the schedule.
  struct Cancelled: Error {}

  /// Where a snapshot goes.
  struct Target {
    let schedule: String
    let storage: any SnapshotStorage
    /// The beginning of the names of its files.
    let prefix: String
    /// Whether the attempt before this one has failed.
    let isRetry: Bool

    /// Only scheduled snapshots keep the protection of a bucket's versioning.
    fileprivate func delete(_ name: String) throws {
      if prefix.hasPrefix(SnapshotName.recentFolder) { _ = try storage.purge(name) } else { try storage.delete(name) }
    }
  }

  let context: NodeContext
  let snapshots: SnapshotWriter
  let claims: LeaderClaims
  let lineage: SnapshotLineage
  let isStopping: @Sendable () -> Bool

  func take() throws -> SnapshotWriter.File {
    let standing = claims.standing
    return try snapshots.take(by: SnapshotAuthor(id: standing.id, isOwner: standing.role == .owner))
  }

  func sealDigest() throws -> String {
    let digest = IncrementalDigest(.sha256)
    digest.update(try context.composition.store.get(StoragePaths.sealConfiguration)?.bytes ?? [])
    return Hex.encode(digest.finish())
  }

  var tag: String { SnapshotName.tag(ofCluster: snapshots.clusterID) }

  /// A paused server still saves to local folders, because it may be the one that clients write to.
  func permits(_ storage: any SnapshotStorage) -> Bool { !storage.isBucket || !claims.isPaused }

  /// A server that may be a copy deletes nothing that its original may need. Nor does one whose clock is ahead.
  func permitsDeleting(in storage: any SnapshotStorage) -> Bool {
    !context.time.isAhead && !(storage.isBucket && claims.delaysTimedWork)
  }

  /// Makes sure that an upload is allowed, and that it is worth trying. Call it before `store`.
  func prepare(_ target: Target) throws {
    if target.storage.isBucket { try claims.refresh(FolderID(target.schedule), in: target.storage) }
    guard permits(target.storage), !isStopping() else { throw Cancelled() }
    if target.isRetry { try probe(target) }
    // Without an epoch, the snapshot does not say which state it has. A server that cannot write still needs it.
    try? snapshots.history.begin()
  }

  /// Stores a snapshot, whose values `SnapshotWriter` has decrypted, and compares it with what the storage gives back.
  /// This calls no seal and no other system but the storage.
  /// - Parameter cost: is also set if the attempt fails.
  func store(_ file: String, in target: Target, cost: inout SnapshotCost) throws -> SnapshotScheduleStatus.Success {
    let start = context.composition.clock.now()
    let seal = try sealDigest()
    let digest = try send(file, to: target, cost: &cost)
    try readBack(file, from: target, digest: digest, cost: &cost)
    lineage.noteOwn(file, of: target.schedule)
    return SnapshotScheduleStatus.Success(
      start: start, end: context.composition.clock.now(), url: target.storage.url(of: file), bytes: cost.sentBytes,
      sha256: Hex.encode(digest), seal: seal)
  }

  /// Writes and reads a few bytes, so that a storage which still fails does not cost a whole snapshot each time.
  private func probe(_ target: Target) throws {
    let name = "\(target.prefix)-\(tag).probe"
    let bytes = context.composition.random.bytes(16)
    try target.storage.store(name) { try $0(bytes) }
    defer { try? target.delete(name) }
    let found: [UInt8]?
    do { found = try target.storage.content(of: name, upTo: bytes.count) } catch {
      throw Self.untested("a small file", error)
    }
    guard found == bytes else { throw SnapshotStorageError("a small file was stored, but came back different") }
  }

  /// - Returns: the digest of the file.
  private func send(_ file: String, to target: Target, cost: inout SnapshotCost) throws -> [UInt8] {
    let write = try Self.measuring(&cost.work) { try take() }
    let digest = IncrementalDigest(.sha256)
    var total = TimeSpan.zero
    var waiting = TimeSpan.zero
    defer { cost.work.nanoseconds += total.nanoseconds - waiting.nanoseconds }
    do {
      try target.storage.store(file) { send in
        try Self.measuring(&total) {
          try write { bytes in
            if isStopping() { throw Cancelled() }
            digest.update(bytes)
            cost.sentBytes += bytes.count
            try Self.measuring(&waiting) { try send(bytes) }
          }
        }
      }
    } catch {
      // Storages collect bytes before they connect. One that has responded neither now nor to a probe has got none.
      if !target.isRetry, !(error is SnapshotStorageError) { cost.sentBytes = 0 }
      throw error
    }
    return digest.finish()
  }

  private func readBack(_ file: String, from target: Target, digest: [UInt8], cost: inout SnapshotCost) throws {
    do {
      let received = IncrementalDigest(.sha256)
      var reader = SnapshotReader(fileBytes: cost.sentBytes) { _, _ in false }
      try target.storage.read(file) { piece in
        if isStopping() { throw Cancelled() }
        try Self.measuring(&cost.work) {
          received.update(piece)
          try reader.read(piece) { _ in }
        }
      }
      _ = try reader.finish()
      guard received.finish() == digest else { throw DamagedSnapshot() }
    } catch let damage as DamagedSnapshot {
      // Nobody should find a file there that does not restore.
      let fate = (try? target.delete(file)) == nil ? "could not be deleted" : "was deleted"
      throw SnapshotStorageError("the stored snapshot failed its test and \(fate): \(damage)")
    } catch { throw Self.untested("the snapshot", error) }
  }

  private static func untested(_ file: String, _ error: any Error) -> SnapshotStorageError {
    SnapshotStorageError("\(file) was stored, but could not be read back for its test: \(ProblemList.text(error))")
  }

  private static func measuring<R>(_ sum: inout TimeSpan, _ body: () throws -> R) rethrows -> R {
    let start = WallClock.monotonicNanoseconds()
    defer { sum.nanoseconds += WallClock.elapsed(since: start).nanoseconds }
    return try body()
  }
}
