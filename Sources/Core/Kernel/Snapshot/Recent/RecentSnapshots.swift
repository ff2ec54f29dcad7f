internal import Primitives
internal import ServerProblems
internal import SnapshotStorageAPI

/// Takes the snapshots with which schedules follow changes. They are in a subfolder, where only the newest few are
/// kept, so they never count towards a schedule's `retain`.
final class RecentSnapshots: NodePart {
  struct Progress: Sendable {
    /// Nil until the bucket was asked.
    var objectLock: ObjectLock?
    var error: String = ""
    /// Why old files could not be deleted.
    var deletionError: String = ""
    fileprivate var failures: Int = 0
    fileprivate var retry: Timestamp?
    /// The file of a failed attempt. The next one replaces it, because it may exist.
    fileprivate var file: SnapshotName?
  }

  /// A restore that is listing the folder must still find the newest file when it gets to read it.
  private static let retain: Int = 3
  /// Limits the status while nothing can be deleted.
  private static let maxKnownFiles: Int = 1000
  private static let backoff: Backoff = Backoff(shortest: .seconds(2), longest: .seconds(30))
  /// How long a snapshot may take or fail before that is a problem.
  private static let maxDelay: TimeSpan = .minutes(1)
  /// How long the limits of a schedule may keep a change waiting before that is a problem.
  private static let maxWait: TimeSpan = .hours(1)

  let context: NodeContext
  private let upload: SnapshotUpload
  private let unsaved: UnsavedChanges
  private let progress: Locked<StringMap<Progress>> = Locked([:])

  init(context: NodeContext, upload: SnapshotUpload, unsaved: UnsavedChanges) {
    self.context = context
    self.upload = upload
    self.unsaved = unsaved
  }

  func progress(of name: String) -> Progress { progress.withLock { $0[name] ?? Progress() } }

  /// For a schedule that was changed or deleted.
  func forget(_ name: String) {
    progress.withLock { $0[name] = nil }
    unsaved.forget(name)
  }

  /// Begins or ends to follow changes, as the settings say. It calls no other system.
  func follow(_ name: String, _ schedule: SnapshotSchedule) {
    let isLocked = progress(of: name).objectLock == .enabled && !schedule.followsChangesIfLocked
    if schedule.followsChanges, !isLocked { unsaved.follow(name) } else { unsaved.forget(name) }
  }

  /// When the next snapshot is due. Nil if everything is saved.
  func due(_ name: String, _ schedule: SnapshotSchedule, _ status: SnapshotScheduleStatus) -> Timestamp? {
    let now = composition.clock.now()
    guard let due = unsaved.of(name).flatMap({ status.pace.due($0, schedule.limits, now: now) }) else { return nil }
    guard let retry = progress(of: name).retry, !retry.isAhead(of: now + Self.maxDelay) else { return due }
    return max(due, retry)
  }

  /// Takes a snapshot of the unsaved changes, unless the bucket would lock it.
  /// - Parameter save: stores the status.
  func take(
    _ name: String, _ schedule: SnapshotSchedule, in storage: any SnapshotStorage,
    _ status: inout SnapshotScheduleStatus, save: (SnapshotScheduleStatus) -> Void
  ) {
    let known = progress(of: name)
    let file =
      known.file ?? SnapshotName(prefix: schedule.recentPrefix, time: composition.clock.now(), cluster: upload.tag)
    do {
      if known.objectLock == nil, !schedule.followsChangesIfLocked { try askForObjectLock(name, schedule, storage) }
      if unsaved.of(name) == nil { return }
      // The data of a replaced leader would get a later time than that of its successor.
      try composition.cluster?.confirmReads()
      if status.recentFiles.last != file.text {
        // Before the snapshot, so that a server which is restored from it knows the file.
        status.recentFiles = status.recentFiles.suffix(Self.maxKnownFiles) + [file.text]
        save(status)
      }
      let success = try unsaved.saving(name) { try upload.store(file.text, in: storage) }
      status.pace.spend(on: success, schedule.limits)
      log.debug("stored and verified a snapshot of changes", [("schedule", name), ("url", success.url)])
      let deletionError = time.isAhead ? "" : deleteExpired(file.prefix, in: storage, &status)
      save(status)
      progress.withLock { $0[name] = Progress(objectLock: $0[name]?.objectLock, deletionError: deletionError) }
    } catch {
      if upload.timer.isStopping { return }
      var failed = progress(of: name)
      let text = ProblemList.text(error)
      if failed.failures == 0 {
        log.error("changes could not be saved; will retry", [("schedule", name), ("error", text)])
      }
      composition.metrics.counter("vault.autosnapshots.save.errors").increment()
      failed.error = text
      failed.failures += 1
      failed.retry = composition.clock.now() + Self.backoff.pause(afterFailures: failed.failures)
      failed.file = file
      progress.withLock { [failed] in $0[name] = failed }
    }
  }

  /// Where nothing can be deleted, each snapshot of a change would be paid for until its lock ends.
  private func askForObjectLock(_ name: String, _ schedule: SnapshotSchedule, _ storage: any SnapshotStorage) throws {
    let lock = try storage.objectLock()
    progress.withLock { $0[name] = Progress(objectLock: lock) }
    follow(name, schedule)
    switch lock {
    case .disabled: break
    case .enabled:
      log.warn(
        "the bucket has Object Lock, so changes are not followed; set follow_changes_if_locked to follow them",
        [("schedule", name)])
    case .unknown:
      log.warn(
        "the bucket does not say whether it has Object Lock, so changes are followed; allow "
          + "s3:GetBucketObjectLockConfiguration", [("schedule", name)])
    }
  }

  /// - Returns: why files could not be deleted, or an empty text.
  private func deleteExpired(
    _ prefix: String, in storage: any SnapshotStorage, _ status: inout SnapshotScheduleStatus
  ) -> String {
    do {
      let files = try storage.names(beginningWith: prefix).compactMap { SnapshotName($0) }.filter {
        $0.prefix == prefix && $0.cluster == upload.tag
      }
      let present = StringSet(files.map(\.text))
      let known = StringSet(status.recentFiles)
      // A deleted schedule with the same folder has left those from before this one.
      let created = Timestamp(seconds: status.created?.seconds ?? 0)
      let unknown = files.filter { !known.contains($0.text) }
      status.recentPassedOver = unknown.filter { $0.time >= created }.map(\.text).sorted()
      status.recentFiles =
        unknown.filter { $0.time < created }.map(\.text).sorted() + status.recentFiles.filter(present.contains)
      for name in status.recentFiles.dropLast(Self.retain).prefix(Self.retain) { try storage.delete(name) }
      return ""
    } catch { return "old snapshots of changes could not be deleted: \(ProblemList.text(error))" }
  }

  func problem(
    _ name: String, _ schedule: SnapshotSchedule, _ status: SnapshotScheduleStatus, now: Timestamp
  ) -> ServerProblem? {
    guard let changes = unsaved.of(name), let oldest = changes.oldest else { return nil }
    let cause = "the schedule \(name) has not saved the changes since \(Timestamp(seconds: oldest.seconds).rfc3339)"
    let progress = progress(of: name)
    if progress.failures > 1 { return ServerProblem(.snapshotFailed, "\(cause): \(progress.error)", of: name) }
    if let due = status.pace.due(changes, schedule.limits, now: now), now - due > Self.maxDelay {
      return ServerProblem(.backupStale, cause, of: name)
    }
    guard let urgent = changes.urgent, now - urgent > Self.maxWait else { return nil }
    return ServerProblem(.backupStale, "\(cause), to keep to its limits of time and bytes", of: name)
  }
}
