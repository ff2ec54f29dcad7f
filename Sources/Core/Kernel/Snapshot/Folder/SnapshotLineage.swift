internal import Barrier
internal import Primitives
internal import SnapshotStorageAPI
internal import StorageAPI

/// Compares the snapshots in the schedules' folders with the history of the server's data, and hands those that the
/// data lacks to `LeaderClaims`. The times of files play no part. A leader reads the beginning of each file only once.
final class SnapshotLineage: Sendable {
  /// A schedule with its storage and its stored status.
  struct Folder {
    let name: String
    let schedule: SnapshotSchedule
    let storage: any SnapshotStorage
    let status: SnapshotScheduleStatus
  }

  /// File names. Those of earlier releases, of other clusters and of unreadable files are in neither set.
  struct Comparison {
    var included: StringSet = []
    var lacking: StringSet = []
  }

  private enum Relation {
    case included, unknown
    case lacking(SnapshotState)
  }

  /// For one comparison. The next one goes on with older names.
  private static let maxDownloads: Int = 200

  private let snapshots: SnapshotWriter
  /// By schedule and file name.
  private let relations: Locked<StringMap<StringMap<Relation>>> = Locked([:])

  init(_ snapshots: SnapshotWriter) { self.snapshots = snapshots }

  private var claims: LeaderClaims { snapshots.claims }

  /// For a schedule that was changed or deleted.
  func forget(_ schedule: String) { relations.withLock { $0[schedule] = nil } }

  /// Spares the download of a file that this leader has stored.
  func noteOwn(_ file: String, of schedule: String) { note(.included, file, of: schedule) }

  /// Examines the folder unless this leader has done so. A rolled-back server must not save under its former ID.
  /// - Throws: if the storage is unreachable. Snapshots depend neither on a listing that it refuses, nor on a commit.
  func examineOnce(_ folder: Folder) throws {
    if claims.isExamined(FolderID(folder.name)) { return }
    do { try examine(folder) } catch {
      if folder.storage.isBucket, !(error is SnapshotStorageError), !(error is StoreError) { throw error }
    }
  }

  /// Compares all snapshots of the schedule.
  /// - Returns: the names that begin with the schedule's `filePrefix`.
  @discardableResult
  func examine(_ folder: Folder) throws -> [String] {
    let id = FolderID(folder.name)
    do {
      if folder.storage.isBucket { try claims.refresh(id, in: folder.storage) }
      let regular = try folder.storage.names(beginningWith: folder.schedule.filePrefix)
      let recent = try folder.storage.names(beginningWith: folder.schedule.recentPrefix)
      try report(try relations(of: regular + recent, beginningWith: "", in: folder), in: folder)
      return regular
    } catch {
      claims.noteFailedExamination(of: id, isRefusal: SnapshotStorageError.isLasting(error) || !folder.storage.isBucket)
      throw error
    }
  }

  /// - Parameter names: a listing of all that begins with `prefix`.
  func compare(_ names: [String], beginningWith prefix: String, in folder: Folder) throws -> Comparison {
    // A part of the folder must not count as the first look at all of it.
    if !claims.isExamined(FolderID(folder.name)) { try examine(folder) }
    let found = try relations(of: names, beginningWith: prefix, in: folder)
    try report(found, in: folder)
    var comparison = Comparison()
    for (name, relation) in found {
      switch relation {
      case .included: comparison.included.insert(name)
      case .lacking: comparison.lacking.insert(name)
      case .unknown: break
      }
    }
    return comparison
  }

  private func report(_ found: StringMap<Relation>, in folder: Folder) throws {
    let passedOver = StringSet(folder.status.passedOver + folder.status.recentPassedOver)
    var lacking: [LackingSnapshot] = []
    for (name, relation) in found {
      guard case .lacking(let state) = relation else { continue }
      let url = folder.storage.url(of: name)
      lacking.append(
        LackingSnapshot(
          state: state, url: url, restoreCommand: folder.schedule.commandToRestore(url),
          isPassedOver: passedOver.contains(name)))
    }
    try claims.examine(lacking, in: FolderID(folder.name))
  }

  private func relations(
    of names: [String], beginningWith prefix: String, in folder: Folder
  ) throws -> StringMap<Relation> {
    let present = StringSet(names)
    let known = relations.withLock { all -> StringMap<Relation> in
      var kept: StringMap<Relation> = [:]
      for (name, relation) in all[folder.name] ?? [:] where present.contains(name) || !name.hasPrefix(prefix) {
        kept[name] = relation
      }
      all[folder.name] = kept
      return kept
    }
    // The status names a file before it is taken, so a copy of the disk can be older than the last one.
    let own = StringSet(folder.status.recentFiles.dropLast())
    let tag = SnapshotName.tag(ofCluster: snapshots.clusterID)
    var found: StringMap<Relation> = [:]
    var downloads = 0
    for file in names.compactMap({ SnapshotName($0) }).sorted(by: { $0.time > $1.time }) where file.cluster == tag {
      let name = file.text
      found[name] = known[name] ?? (own.contains(name) ? .included : nil)
      guard found[name] == nil, downloads < Self.maxDownloads else { continue }
      downloads += 1
      let relation = try relation(of: name, in: folder.storage)
      note(relation, name, of: folder.name)
      found[name] = relation
    }
    return found
  }

  private func note(_ relation: Relation, _ file: String, of schedule: String) {
    relations.withLock { all in
      var files = all[schedule] ?? [:]
      files[file] = relation
      all[schedule] = files
    }
  }

  private func relation(of name: String, in storage: any SnapshotStorage) throws -> Relation {
    let head: SnapshotHead
    do { head = try SnapshotHead(upTo: .origin) { try storage.read(name, receive: $0) } } catch
      where
      error is DamagedSnapshot || SnapshotStorageError.isLasting(error) || !storage.isBucket
    {
      return .unknown
    }
    let state = try SnapshotState(meta: head.meta) {
      try snapshots.barrier.clusterMAC(of: $0, purpose: SnapshotState.purpose)
    }
    guard let state else { return .unknown }
    return try snapshots.history.includes(state.data) ? .included : .lacking(state)
  }
}
