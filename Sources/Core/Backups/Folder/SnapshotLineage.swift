internal import Barrier
internal import Kernel
internal import Primitives
internal import SnapshotStorageAPI
internal import StorageAPI

/// Compares the snapshots in the schedules' folders with the history of the server's data, and hands those that the
/// data lacks to `LeaderClaims`. The times of files play no part. A leader reads the beginning of each file only once.
///
/// Once the listing has worked, an error of a download concerns that file alone. It is tried again after an hour.
final class SnapshotLineage: Sendable {
  /// A schedule with its storage and its stored status.
  struct Folder {
    let name: String
    let schedule: SnapshotSchedule
    let storage: any SnapshotStorage
    let status: SnapshotScheduleStatus
  }

  /// File names. Those without a state in their metadata, of other clusters and of unreadable files are in neither set.
  struct Comparison {
    var included: StringSet = []
    var lacking: StringSet = []
  }

  private enum Relation {
    case included, unknown
    case lacking(SnapshotState)
    case unreadable(Unreadable)
  }

  private struct Unreadable {
    let reason: String
    /// Whether another attempt would end the same, as for an archived or a damaged file.
    let isLasting: Bool
    /// Nil if the next comparison tries again.
    var retry: Timestamp?
  }

  private struct Found {
    var relations: StringMap<Relation> = [:]
    /// False if a transient error hides a file that is newer than all readable ones.
    var isComplete: Bool = true
  }

  private struct File {
    var relation: Relation?
    /// This leader has stored it.
    var isOwn: Bool = false
    /// A download can hang, and goes on after the comparison has stopped waiting for it.
    var download: BackgroundJob?
  }

  /// For one comparison. The next one goes on with older names.
  private static let maxDownloads: Int = 200
  private static let downloadTimeout: TimeSpan = .seconds(10)

  private let snapshots: SnapshotWriter
  private let claims: LeaderClaims
  /// By schedule and file name.
  private let files: Locked<StringMap<StringMap<File>>> = Locked([:])

  init(_ snapshots: SnapshotWriter, claims: LeaderClaims) {
    self.snapshots = snapshots
    self.claims = claims
  }

  /// For a schedule that was changed or deleted.
  func forget(_ schedule: String) { files.withLock { $0[schedule] = nil } }

  /// Spares the download of a file that this leader has stored.
  func noteOwn(_ file: String, of schedule: String) {
    files.withLock { $0[schedule, default: [:]][file] = File(relation: .included, isOwn: true) }
  }

  func noteDeleted(_ file: String, of schedule: String) { files.withLock { $0[schedule]?[file] = nil } }

  /// The files that could not be compared, newest first.
  func unreadableFiles(of schedule: String) -> [FileAttempts.Failure] {
    (files.withLock { $0[schedule] } ?? [:]).compactMap { name, file -> FileAttempts.Failure? in
      guard case .unreadable(let unreadable)? = file.relation else { return nil }
      return FileAttempts.Failure(name: name, reason: unreadable.reason, duration: .zero)
    }.sorted { $0.name > $1.name }
  }

  /// Lets the next comparison try those files again.
  func retryUnreadableFiles(of schedule: String) {
    files.withLock { all in
      for (name, file) in all[schedule] ?? [:] {
        guard case .unreadable(var unreadable)? = file.relation else { continue }
        unreadable.retry = nil
        all[schedule]?[name]?.relation = .unreadable(unreadable)
      }
    }
  }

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
      try report(relations(of: regular + recent, beginningWith: "", in: folder), in: folder)
      return regular
    } catch {
      claims.noteFailedExamination(of: id, isRefusal: SnapshotStorageError.isLasting(error) || !folder.storage.isBucket)
      throw error
    }
  }

  /// - Parameter names: a listing of all that begins with `prefix`.
  func compare(_ names: [String], beginningWith prefix: String, in folder: Folder) throws -> Comparison {
    if !claims.isExamined(FolderID(folder.name)) { try examine(folder) }
    var found = relations(of: names, beginningWith: prefix, in: folder)
    // A part of the folder must not count as the first look at all of it.
    found.isComplete = false
    try report(found, in: folder)
    var comparison = Comparison()
    for (name, relation) in found.relations {
      switch relation {
      case .included: comparison.included.insert(name)
      case .lacking: comparison.lacking.insert(name)
      case .unknown, .unreadable: break
      }
    }
    return comparison
  }

  private func report(_ found: Found, in folder: Folder) throws {
    let passedOver = StringSet(folder.status.passedOver + folder.status.recentPassedOver)
    var lacking: [LackingSnapshot] = []
    for (name, relation) in found.relations {
      guard case .lacking(let state) = relation else { continue }
      let url = folder.storage.url(of: name)
      lacking.append(
        LackingSnapshot(
          state: state, url: url, restoreCommand: folder.schedule.commandToRestore(url),
          isPassedOver: passedOver.contains(name)))
    }
    try claims.examine(lacking, in: FolderID(folder.name), isComplete: found.isComplete)
  }

  private func relations(of names: [String], beginningWith prefix: String, in folder: Folder) -> Found {
    let present = StringSet(names)
    files.withLock { all in
      all[folder.name] = all[folder.name]?.filter { present.contains($0.key) || !$0.key.hasPrefix(prefix) }
    }
    // The status names a file before it is taken, so a copy of the disk can be older than the last one.
    let own = StringSet(folder.status.recentFiles.dropLast())
    let tag = SnapshotName.tag(ofCluster: snapshots.clusterID)
    var found = Found()
    var attempts = FileAttempts()
    var downloads = 0
    var hasReadNewer = false
    for file in names.compactMap({ SnapshotName($0) }).sorted(by: { $0.time > $1.time }) where file.cluster == tag {
      let name = file.text
      var known = self.file(name, of: folder.name)
      if known.isOwn || known.relation == nil && own.contains(name) {
        found.relations[name] = .included
        continue
      }
      if isDue(known.relation) {
        guard downloads < Self.maxDownloads else { continue }
        downloads += 1
        _ = attempts.attempt(name) { try download(name, in: folder, waiting: Self.downloadTimeout) }
      } else if case .unreadable(let unreadable)? = known.relation, !unreadable.isLasting, !hasReadNewer,
        !claims.isExamined(FolderID(folder.name))
      {
        // A short outage must not hide a rollback. The next look finds the result, so no upload waits for it.
        try? download(name, in: folder, waiting: .zero)
      }
      known = self.file(name, of: folder.name)
      found.relations[name] = known.relation
      switch known.relation {
      case .unreadable(let unreadable)?: if !unreadable.isLasting, !hasReadNewer { found.isComplete = false }
      case nil: if !hasReadNewer { found.isComplete = false }
      default: hasReadNewer = true
      }
    }
    return found
  }

  private func file(_ name: String, of schedule: String) -> File { files.withLock { $0[schedule]?[name] } ?? File() }

  private func isDue(_ relation: Relation?) -> Bool {
    guard case .unreadable(let unreadable)? = relation else { return relation == nil }
    return unreadable.retry.map { $0 <= WallClock.monotonicTime() } ?? true
  }

  /// Finds and notes the relation of one file.
  /// - Throws: if the file is unreadable so far.
  private func download(_ name: String, in folder: Folder, waiting limit: TimeSpan) throws {
    let schedule = folder.name
    let storage = folder.storage
    let slow = Self.unreadable("the storage has not sent it within \(Self.downloadTimeout.seconds) seconds")
    let job = files.withLock { all -> BackgroundJob in
      let job = all[schedule]?[name]?.download ?? BackgroundJob()
      all[schedule, default: [:]][name, default: File()].download = job
      return job
    }
    job.run(atMost: limit) { [self] in
      let relation = relation(of: name, in: storage)
      // The file can have been deleted or replaced meanwhile, and the schedule can have another folder.
      files.withLock { if $0[schedule]?[name]?.download === job { $0[schedule]?[name] = File(relation: relation) } }
    }
    files.withLock { all in
      if limit > .zero, all[schedule]?[name]?.download === job { all[schedule]?[name]?.relation = slow }
    }
    if case .unreadable(let unreadable)? = file(name, of: schedule).relation {
      throw SnapshotStorageError(unreadable.reason)
    }
  }

  private static func unreadable(_ reason: String, isLasting: Bool = false) -> Relation {
    let retry = WallClock.monotonicTime() + SnapshotScheduler.pauseBetweenLooks
    return .unreadable(Unreadable(reason: reason, isLasting: isLasting, retry: retry))
  }

  private func relation(of name: String, in storage: any SnapshotStorage) -> Relation {
    do {
      let head = try SnapshotHead(upTo: .origin) { try storage.read(name, receive: $0) }
      let state = try SnapshotState(meta: head.meta) {
        try snapshots.barrier.clusterMAC(of: $0, purpose: SnapshotState.purpose)
      }
      guard let state else { return .unknown }
      return try snapshots.history.includes(state.data) ? .included : .lacking(state)
    } catch {
      // Somebody has deleted it since the listing.
      if (error as? SnapshotStorageError)?.isMissing == true { return .unknown }
      let isLasting = error is DamagedSnapshot || SnapshotStorageError.isLasting(error) || !storage.isBucket
      return Self.unreadable(ProblemList.text(error), isLasting: isLasting)
    }
  }
}
