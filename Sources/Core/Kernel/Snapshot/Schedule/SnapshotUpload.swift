internal import Cryptography
internal import Primitives
internal import SnapshotStorageAPI
internal import StorageAPI

/// Stores a snapshot of the node's data, and tests what the storage gives back.
struct SnapshotUpload: NodePart {
  let context: NodeContext
  let snapshots: SnapshotWriter
  /// Its stop ends an upload.
  let timer: SnapshotTimer

  func sealDigest() throws -> String {
    let digest = IncrementalDigest(.sha256)
    digest.update(try composition.store.get(StoragePaths.sealConfiguration)?.bytes ?? [])
    return Hex.encode(digest.finish())
  }

  var tag: String { SnapshotName.tag(ofCluster: snapshots.clusterID) }

  /// Throws if the storage has a recent snapshot that it does not give back. Untested files stay, so each attempt would
  /// add one.
  func checkReading(_ schedule: SnapshotSchedule, at now: Timestamp, in storage: any SnapshotStorage) throws {
    struct Enough: Error {}
    let period = schedule.pause(after: now + schedule.pause(after: now))
    let names = ((try? storage.names(beginningWith: schedule.filePrefix)) ?? []).compactMap {
      SnapshotName($0)
    }
    let own = names.filter { $0.cluster == tag && $0.time > now - period && $0.time <= now }
    guard let recent = own.map(\.text).max() else { return }
    do { try storage.read(recent) { _ in throw Enough() } } catch is Enough {} catch { throw Self.untested(error) }
  }

  private static func untested(_ error: any Error) -> SnapshotStorageError {
    SnapshotStorageError("the snapshot was stored, but could not be read back for its test: \(ProblemList.text(error))")
  }

  /// Stores a snapshot, whose values `SnapshotWriter` has decrypted, and compares it with what the storage gives back.
  /// This calls no seal and no other system but the storage.
  func store(_ file: String, in storage: any SnapshotStorage) throws -> SnapshotScheduleStatus.Success {
    let start = composition.clock.now()
    let seal = try sealDigest()
    let write = try snapshots.take()
    let sent = IncrementalDigest(.sha256)
    var count = 0
    try storage.store(file) { send in
      try write { bytes in
        if timer.isStopping { throw SnapshotStorageError("the node is being sealed") }
        sent.update(bytes)
        count += bytes.count
        try send(bytes)
      }
    }
    do {
      let received = IncrementalDigest(.sha256)
      var reader = SnapshotReader(fileBytes: count) { _, _ in false }
      try storage.read(file) { piece in
        if timer.isStopping { throw SnapshotStorageError("the node is being sealed") }
        received.update(piece)
        try reader.read(piece) { _ in }
      }
      _ = try reader.finish()
      let digest = sent.finish()
      guard received.finish() == digest else { throw DamagedSnapshot() }
      return SnapshotScheduleStatus.Success(
        start: start, end: composition.clock.now(), url: storage.url(of: file), bytes: count,
        sha256: Hex.encode(digest),
        seal: seal)
    } catch let damage as DamagedSnapshot {
      // Nobody should find a file there that does not restore.
      let fate = (try? storage.delete(file)) == nil ? "could not be deleted" : "was deleted"
      throw SnapshotStorageError("the stored snapshot failed its test and \(fate): \(damage)")
    } catch { throw Self.untested(error) }
  }
}
