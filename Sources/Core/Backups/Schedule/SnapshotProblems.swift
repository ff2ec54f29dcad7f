internal import Files
package import JSONText
internal import Kernel
package import Primitives
package import ServerProblems
internal import SnapshotStorageAPI

/// Finds the problems that keep the snapshot schedules from providing a snapshot that could restore the server.
extension SnapshotScheduler {
  /// How long a scheduled snapshot may be overdue before that is a problem. It allows for the time a snapshot takes.
  private static let maxDelay: TimeSpan = .hours(1)
  static let pauseBetweenLooks: TimeSpan = .hours(1)
  private static let lastSnapshotTopic: String = "last-snapshot"

  /// A new leader knows whether a folder has the last snapshot only after it has looked.
  package func finding(now: Timestamp) throws -> ProblemLedger.Finding {
    let unseen = try names().filter { name in
      let status = try status(name)
      return status.last.map { $0.end < started } == true && status.consecutiveErrors == 0
        && looks.withLock { $0[name] == nil }
    }
    return .limited(try problems(now: now) + [claims.problem].compactMap(\.self)) { problem in
      problem.kind != .snapshotFolder || !unseen.contains { problem.subject == $0 + "/" + Self.lastSnapshotTopic }
    }
  }

  private func problems(now: Timestamp) throws -> [ServerProblem] {
    try (context.settings.isDrill ? [] : names()).flatMap { name -> [ServerProblem] in
      guard let schedule = try schedule(name) else { return [] }
      let status = try status(name)
      var problems = try folderTroubles(name, schedule, status).map {
        ServerProblem(.snapshotFolder, "the schedule \(name): \($0.text)", of: name + "/" + $0.topic)
      }
      if let age = unsavedAge(name, now: now) {
        context.composition.metrics.gauge(Self.unsavedGauge, [("name", name)]).set(Double(age.seconds))
      } else {
        context.composition.metrics.removeGauge(Self.unsavedGauge, [("name", name)])
      }
      guard isPermitted(schedule) else { return problems }
      if let stale = recent.problem(name, schedule, status, now: now) { problems.append(stale) }
      let due = status.last.map { $0.start + schedule.pause(after: $0.start) } ?? status.created ?? started
      if status.consecutiveErrors > 0 {
        problems.append(ServerProblem(.snapshotFailed, "the schedule \(name) fails: \(status.error)", of: name))
      } else if now - max(due, started) > Self.maxDelay {
        let cause = "the snapshot of the schedule \(name) has been due since \(due.rfc3339)"
        problems.append(ServerProblem(.snapshotLate, cause, of: name))
      }
      return problems
    }
  }

  /// The age of the oldest change that is in no snapshot. Nil if the schedule does not follow changes.
  private func unsavedAge(_ name: String, now: Timestamp) -> TimeSpan? {
    unsaved.of(name).map { max(.zero, now - ($0.oldest ?? now)) }
  }

  /// What only the leader's memory has of a schedule's status, as fields of the API.
  package func progress(of name: String, now: Timestamp) -> JSONObject {
    let progress = recent.progress(of: name)
    let age = unsavedAge(name, now: now)
    var fields: JSONObject = ["follows_changes": .bool(age != nil)]
    fields["oldest_unsaved_change_age"] = age.map { .int($0.seconds) }
    if age != nil { fields["has_unsaved_changes"] = .bool(unsaved.of(name)?.oldest != nil) }
    if claims.isPaused { fields["paused"] = true }
    fields["object_lock"] = progress.objectLock.map { .string($0.rawValue) }
    for (field, text) in [("recent_snapshot_error", progress.error), ("marker_error", claims.error(of: name))]
    where !text.isEmpty {
      fields[field] = .string(text)
    }
    return fields
  }

  private func folderTroubles(
    _ name: String, _ schedule: SnapshotSchedule, _ status: SnapshotScheduleStatus
  ) throws -> [(topic: String, text: String)] {
    var troubles: [(topic: String, text: String)] = []
    func add(_ topic: String, _ text: String) { troubles.append((topic, text)) }
    // If the schedule's status has an error but no failed attempt, the error is about deleting old snapshots.
    if status.consecutiveErrors == 0, !status.error.isEmpty { add("deletion", status.error) }
    let thinning = recent.progress(of: name).thinning
    if let error = thinning.deletionError { add("deletion", "old snapshots of changes could not be deleted: \(error)") }
    if let error = thinning.versionError {
      add(
        "versions",
        "a bucket with versioning keeps the snapshots that are deleted from recent/: \(error). Allow deleting versions "
          + "there (s3:DeleteObjectVersion), or let a lifecycle rule expire them and accept this warning")
    }
    if let files = FileAttempts.summary(of: upload.lineage.unreadableFiles(of: name)) {
      add("unreadable", "it goes on without files that cannot be read: \(files)")
    }
    if !status.otherClusters.isEmpty {
      add(
        "other-clusters",
        "its folder has snapshots of other clusters (\(status.otherClusters.joined(separator: ", "))), so a restore "
          + "cannot choose by itself. Move them away; the next snapshot looks again")
    }
    if let newest = status.recentPassedOver.last {
      add(
        "newer-changes",
        "\(status.recentPassedOver.count) snapshots have changes that the server lacks, the last of them \(newest). "
          + "`passed_over` in the schedule's status lists them. Open the last to save its changes, and move all away; "
          + "the next snapshot of a change after `coffer doctor` looks again")
    }
    if let newest = status.passedOver.last {
      add(
        "newer-snapshot",
        "the server was restored from an older snapshot than \(newest). Open that to save what only it has, and move it "
          + "away; the next snapshot looks again")
    }
    if let data = context.settings.dataFolder.flatMap(File.resolved),
      try storage(schedule).place(of: "").hasPrefix("file://" + data + "/")
    {
      add("place", "its folder is inside the data folder, so both would be lost together")
    }
    if let look = looks.withLock({ $0[name] }), look.url == status.last?.url, let trouble = look.trouble {
      add(Self.lastSnapshotTopic, trouble)
    }
    return troubles
  }

  /// Checks that a schedule's last snapshot is still in its folder. The storage can lose the file, or begin to refuse
  /// the credentials, long before the next snapshot is due. An idle server also learns of a clone this way.
  func lookForLastSnapshot(
    _ name: String, _ schedule: SnapshotSchedule, _ status: SnapshotScheduleStatus,
    unlessWithin pause: TimeSpan = SnapshotScheduler.pauseBetweenLooks
  ) {
    guard let last = status.last, status.consecutiveErrors == 0 else { return }
    let now = context.composition.clock.now()
    let known = looks.withLock { $0[name] }.flatMap { $0.url == last.url ? $0 : nil }
    let isFromEarlierLeader = known == nil && last.end < started
    guard known?.trouble != nil || isFromEarlierLeader || now - (known?.time ?? last.end) >= pause else { return }
    if now - (known?.time ?? started) >= pause { upload.lineage.retryUnreadableFiles(of: name) }
    var look = Look(url: last.url, time: now)
    do {
      let storage = try storage(schedule)
      let names = try upload.lineage.examine(.init(name: name, schedule: schedule, storage: storage, status: status))
      if !names.contains(where: { storage.url(of: $0) == last.url }) {
        look.isMissing = true
        look.trouble = "its last snapshot is not in its folder: \(last.url)"
      }
    } catch { look.trouble = "its folder cannot be listed: \(ProblemList.text(error))" }
    looks.withLock { [look] in $0[name] = look }
  }

  package func lookForLastSnapshots() {
    for name in (try? names()) ?? [] {
      guard let schedule = try? schedule(name), let status = try? status(name) else { continue }
      recent.lookAgain(name)
      lookForLastSnapshot(name, schedule, status, unlessWithin: .zero)
    }
    workers.wake()
  }

  /// Whether the folder may be without a backup, so that the next snapshot is due at once.
  func hasLostLastSnapshot(_ name: String, _ status: SnapshotScheduleStatus) -> Bool {
    status.consecutiveErrors == 0
      && looks.withLock { $0[name].map { $0.isMissing && $0.url == status.last?.url } ?? false }
  }

  struct Look: Sendable {
    let url: String
    let time: Timestamp
    var trouble: String?
    var isMissing: Bool = false
  }
}
