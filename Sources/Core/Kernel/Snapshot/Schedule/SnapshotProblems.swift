internal import Files
internal import Primitives
internal import ServerProblems
internal import SnapshotStorageAPI

/// Finds the problems that keep the snapshot schedules from providing a snapshot that could restore the server.
extension SnapshotScheduler {
  /// How long a scheduled snapshot may be overdue before that is a problem. It allows for the time a snapshot takes.
  private static let maxDelay: TimeSpan = .hours(1)
  private static let pauseBetweenLooks: TimeSpan = .hours(1)

  func problems(now: Timestamp) throws -> [ServerProblem] {
    try names().flatMap { name -> [ServerProblem] in
      guard let schedule = try schedule(name) else { return [] }
      let status = try status(name)
      var problems = try folderTroubles(name, schedule, status).map {
        ServerProblem(.snapshotFolder, "the schedule \(name): \($0)", of: name)
      }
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

  private func folderTroubles(
    _ name: String, _ schedule: SnapshotSchedule, _ status: SnapshotScheduleStatus
  ) throws -> [String] {
    var troubles: [String] = []
    // If the schedule's status has an error but no failed attempt, the error is about deleting old snapshots.
    if status.consecutiveErrors == 0, !status.error.isEmpty { troubles.append(status.error) }
    if !status.otherClusters.isEmpty {
      troubles.append(
        "its folder has snapshots of other clusters (\(status.otherClusters.joined(separator: ", "))), so a restore "
          + "cannot choose by itself. Move them away; the next snapshot looks again")
    }
    if let newest = status.passedOver.last {
      troubles.append(
        "the server was restored from an older snapshot than \(newest). Open that to save what only it has, and move it "
          + "away; the next snapshot looks again")
    }
    if let data = settings.dataFolder.flatMap(File.resolved),
      try storage(schedule).place(of: "").hasPrefix("file://" + data + "/")
    {
      troubles.append("its folder is inside the data folder, so both would be lost together")
    }
    if let look = looks.withLock({ $0[name] }), look.url == status.last?.url, let trouble = look.trouble {
      troubles.append(trouble)
    }
    return troubles
  }

  /// Checks that a schedule's last snapshot is still in its folder. The storage can lose the file, or begin to refuse
  /// the credentials, long before the next snapshot is due.
  func lookForLastSnapshot(_ name: String, _ schedule: SnapshotSchedule, _ status: SnapshotScheduleStatus) {
    guard let last = status.last, status.consecutiveErrors == 0 else { return }
    let now = composition.clock.now()
    let known = looks.withLock { $0[name] }.flatMap { $0.url == last.url ? $0 : nil }
    guard known?.trouble != nil || now - (known?.time ?? last.end) >= Self.pauseBetweenLooks else { return }
    var look = Look(url: last.url, time: now)
    do {
      let storage = try storage(schedule)
      if try !storage.names(beginningWith: schedule.filePrefix).contains(where: { storage.url(of: $0) == last.url }) {
        look.trouble = "its last snapshot is not in its folder: \(last.url)"
      }
    } catch { look.trouble = "its folder cannot be listed: \(ProblemList.text(error))" }
    looks.withLock { [look] in $0[name] = look }
  }

  struct Look: Sendable {
    let url: String
    let time: Timestamp
    var trouble: String?
  }
}
