internal import Kernel
internal import Primitives
internal import ServerProblems
internal import SnapshotStorageAPI

/// Takes the snapshots with which schedules follow changes. They are in a subfolder with a retention of its own, so
/// they never count towards a schedule's `retain`.
final class RecentSnapshots: Sendable {
  struct Progress: Sendable {
    /// Nil until the bucket was asked.
    var objectLock: ObjectLock?
    var error: String = ""
    var thinning: Thinning = Thinning()
    fileprivate var failures: Int = 0
    fileprivate var retry: Timestamp?
    /// The file of a failed attempt that has reached the storage. The next one replaces it, because it may exist.
    fileprivate var file: String?
  }

  /// What the leader remembers from deleting old files. It knows its own files, so it lists a bucket only once an hour.
  struct Thinning: Sendable {
    /// Why a bucket with versioning keeps the files that were deleted last.
    fileprivate(set) var versionError: String?
    fileprivate var listingError: String?
    /// Nil if the status may name files that do not exist.
    fileprivate var lastListing: Timestamp?
    /// The files that could not be deleted, and when they are tried again.
    fileprivate var stuck: StringMap<(failure: FileAttempts.Failure, retry: Timestamp)> = [:]

    var deletionError: String? {
      listingError ?? FileAttempts.summary(of: stuck.values.map { $0.failure }.sorted { $0.name < $1.name })
    }

    fileprivate mutating func note(_ failure: FileAttempts.Failure, now: Timestamp) {
      // A file that hangs must not delay each snapshot.
      let pause = min(TimeSpan.minutes(max(1, failure.duration.seconds)), SnapshotScheduler.pauseBetweenLooks)
      stuck[failure.name] = (failure, now + pause)
    }
  }

  /// Limits the status while nothing can be deleted.
  private static let maxKnownFiles: Int = 2 * SnapshotSchedule.maxRecentFiles
  /// After each snapshot, so that deletions do not delay the next one for long.
  private static let maxDeletions: Int = 100
  private static let backoff: Backoff = Backoff(shortest: .seconds(2), longest: .seconds(30))
  /// How long a snapshot may take or fail before that is a problem.
  private static let maxDelay: TimeSpan = .minutes(1)
  /// How long the limits of a schedule may keep an urgent change waiting before that is a problem.
  private static let maxWait: TimeSpan = .minutes(5)

  let context: NodeContext
  private let upload: SnapshotUpload
  private let unsaved: UnsavedChanges
  private let progress: Locked<StringMap<Progress>> = Locked([:])
  /// Apart from `progress`, which a snapshot replaces when it ends.
  private let askedToLook: Locked<StringSet> = Locked([])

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

  /// Lets the next snapshot list the folder, and try all deletions again.
  func lookAgain(_ name: String) { askedToLook.withLock { _ = $0.insert(name) } }

  /// Begins or ends to follow changes, as the settings say. It calls no other system.
  func follow(_ name: String, _ schedule: SnapshotSchedule) {
    let isLocked = progress(of: name).objectLock == .enabled && !schedule.followsChangesIfLocked
    if schedule.followsChanges, !isLocked { unsaved.follow(name) } else { unsaved.forget(name) }
  }

  /// When the next snapshot is due. Nil if everything is saved.
  func due(_ name: String, _ schedule: SnapshotSchedule, _ status: SnapshotScheduleStatus) -> Timestamp? {
    let now = context.composition.clock.now()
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
    var start = context.composition.clock.now()
    var file = known.file
    var isUrgent = false
    var cost = SnapshotCost()
    do {
      if known.objectLock == nil, !schedule.followsChangesIfLocked { try askForObjectLock(name, schedule, storage) }
      if unsaved.of(name) == nil { return }
      let target = SnapshotUpload.Target(
        schedule: name, storage: storage, prefix: schedule.recentPrefix, isRetry: known.failures > 0)
      try upload.lineage.examineOnce(.init(name: name, schedule: schedule, storage: storage, status: status))
      try upload.prepare(target)
      // The data of a replaced leader would get a later time than that of its successor.
      try context.composition.cluster?.confirmReads()
      start = context.composition.clock.now()
      isUrgent = unsaved.of(name)?.urgent != nil
      let new = file ?? SnapshotName(prefix: target.prefix, time: start, cluster: upload.tag).text
      file = new
      if status.recentFiles.last != new {
        // Before the snapshot, so that a server which is restored from it knows the file.
        status.recentFiles = status.recentFiles.suffix(Self.maxKnownFiles) + [new]
        save(status)
      }
      let success = try unsaved.saving(name) { try upload.store(new, in: target, cost: &cost) }
      status.pace.spend(cost, at: start, isUrgent: isUrgent, schedule.limits)
      status.pace.last = success
      status.recentBytes[new] = success.bytes
      context.log.debug("stored and verified a snapshot of changes", [("schedule", name), ("url", success.url)])
      let thinning = deleteExpired(name, schedule, in: storage, &status)
      save(status)
      progress.withLock { $0[name] = Progress(objectLock: $0[name]?.objectLock, thinning: thinning) }
    } catch {
      progress.withLock { $0[name]?.thinning.lastListing = nil }
      if error is SnapshotUpload.Cancelled || upload.isStopping() { return }
      let isSent = cost.sentBytes > 0
      if isSent { status.pace.spend(cost, at: start, isUrgent: isUrgent, schedule.limits) }
      // Older files may be what fills the volume.
      if storage.freeBytes != nil { _ = deleteExpired(name, schedule, in: storage, &status) }
      if isSent { save(status) }
      noteFailure(error, of: name, file: isSent ? file : known.file)
    }
  }

  private func noteFailure(_ error: any Error, of name: String, file: String?) {
    var failed = progress(of: name)
    failed.error = ProblemList.text(error)
    if failed.failures == 0 {
      context.log.error("changes could not be saved; will retry", [("schedule", name), ("error", failed.error)])
    }
    context.composition.metrics.counter("vault.autosnapshots.save.errors").increment()
    failed.failures += 1
    failed.retry = context.composition.clock.now() + Self.backoff.pause(afterFailures: failed.failures)
    failed.file = file
    progress.withLock { [failed] in $0[name] = failed }
  }

  /// Where nothing can be deleted, each snapshot of a change would be paid for until its lock ends.
  private func askForObjectLock(_ name: String, _ schedule: SnapshotSchedule, _ storage: any SnapshotStorage) throws {
    let lock = try storage.objectLock()
    progress.withLock { $0[name] = Progress(objectLock: lock) }
    follow(name, schedule)
    switch lock {
    case .disabled: break
    case .enabled:
      context.log.warn(
        "the bucket has Object Lock, so changes are not followed; set follow_changes_if_locked to follow them",
        [("schedule", name)])
    case .unknown:
      context.log.warn(
        "the bucket does not say whether it has Object Lock, so changes are followed; allow "
          + "s3:GetBucketObjectLockConfiguration, or storage.buckets.get at Google", [("schedule", name)])
    }
  }

  /// Notes in the status which files of the subfolder are this server's own, and which it has passed over.
  func sortFiles(
    _ name: String, _ schedule: SnapshotSchedule, in storage: any SnapshotStorage,
    _ status: inout SnapshotScheduleStatus
  ) throws {
    let prefix = schedule.recentPrefix
    let names = try storage.names(beginningWith: prefix)
    let comparison = try upload.lineage.compare(
      names, beginningWith: prefix, in: .init(name: name, schedule: schedule, storage: storage, status: status))
    let files = names.compactMap { SnapshotName($0) }.filter { $0.prefix == prefix && $0.cluster == upload.tag }
    let present = StringSet(files.map(\.text))
    var own = status.recentFiles.filter { present.contains($0) && !comparison.lacking.contains($0) }
    let known = StringSet(own)
    // A deleted schedule with the same folder has left those from before this one.
    let created = Timestamp(seconds: status.created?.seconds ?? 0)
    status.recentPassedOver = []
    for file in files.sorted(by: { $0.time < $1.time }) where !known.contains(file.text) {
      let text = file.text
      // Files that were thinned out come back with a copy of the bucket.
      if comparison.included.contains(text) || file.time < created && !comparison.lacking.contains(text) {
        own.insert(text, at: own.firstIndex { text < $0 } ?? max(0, own.count - 1))
      } else {
        status.recentPassedOver.append(text)
      }
    }
    status.recentFiles = own
    status.recentBytes = status.recentBytes.filter { present.contains($0.key) }
  }

  private func deleteExpired(
    _ name: String, _ schedule: SnapshotSchedule, in storage: any SnapshotStorage,
    _ status: inout SnapshotScheduleStatus
  ) -> Thinning {
    var thinning = progress(of: name).thinning
    let now = context.composition.clock.now()
    let isAsked = askedToLook.withLock { $0.remove(name) != nil }
    let age = isAsked ? nil : thinning.lastListing.map { now - $0 }
    if !storage.isBucket || age.map({ $0 < .zero || $0 >= SnapshotScheduler.pauseBetweenLooks }) ?? true {
      do { try sortFiles(name, schedule, in: storage, &status) } catch {
        thinning.listingError = ProblemList.text(error)
        return thinning
      }
      thinning.listingError = nil
      thinning.lastListing = now
    }
    guard upload.permitsDeleting(in: storage) else { return thinning }
    // A size can be missing, because no snapshot can contain its own.
    let own = status.recentFiles.compactMap { SnapshotName($0) }.map {
      RecentRetention.File(
        name: $0.text, time: $0.time, bytes: status.recentBytes[$0.text] ?? status.pace.last?.bytes ?? 0)
    }
    let expired = schedule.recentRetention.expired(own, freeBytes: storage.freeBytes, now: now)
    let due = expired.filter { file in isAsked || thinning.stuck[file].map { $0.retry <= now } ?? true }
    var attempts = FileAttempts()
    var deleted: StringSet = []
    var versionError: String?
    // Files whose deletion keeps failing are the oldest, so they come last.
    for file in due.reversed().prefix(Self.maxDeletions) {
      _ = attempts.attempt(file) {
        if let refusal = try storage.purge(file) { versionError = refusal.description }
        deleted.insert(file)
        upload.lineage.noteDeleted(file, of: name)
      }
    }
    if !deleted.isEmpty { thinning.versionError = versionError }
    status.recentFiles.removeAll { deleted.contains($0) }
    status.recentBytes = status.recentBytes.filter { !deleted.contains($0.key) }
    let left = StringSet(expired).subtracting(deleted)
    thinning.stuck = thinning.stuck.filter { left.contains($0.key) }
    for failure in attempts.failures { thinning.note(failure, now: now) }
    return thinning
  }

  func problem(
    _ name: String, _ schedule: SnapshotSchedule, _ status: SnapshotScheduleStatus, now: Timestamp
  ) -> ServerProblem? {
    guard let changes = unsaved.of(name), let oldest = changes.oldest else { return nil }
    let cause = "the schedule \(name) has not saved the changes since \(Timestamp(seconds: oldest.seconds).rfc3339)"
    let progress = progress(of: name)
    // The budgets can delay the second attempt for long.
    if progress.failures > 1 || progress.failures == 1 && now - oldest > Self.maxDelay {
      return ServerProblem(.snapshotFailed, "\(cause): \(progress.error)", of: name)
    }
    if let due = status.pace.due(changes, schedule.limits, now: now), now - due > Self.maxDelay {
      return ServerProblem(.backupStale, "\(cause): its storage is slow, or does not respond", of: name)
    }
    guard let urgent = changes.urgent, now - urgent > Self.maxWait else { return nil }
    let (next, limit) = status.pace.affordable(schedule.limits)
    let setting =
      limit == .bytes
      ? "follow_max_bytes_per_day=\(schedule.limits.bytesPerDay)"
      : "follow_max_time_percent=\(schedule.limits.timePercent)"
    let wait = "\(setting) allows its next snapshot only at \(Timestamp(seconds: next.seconds).rfc3339)"
    return ServerProblem(.backupStale, "\(cause): \(wait). Raise that setting", of: name)
  }
}
