internal import Barrier
internal import EngineAPI
internal import Primitives
internal import ServerProblems
internal import SnapshotStorageAPI
internal import StorageAPI

/// Renews the leader's marker in the bucket of each schedule, and stops a schedule whose folder a second server of this
/// cluster uses.
final class LeaderMarkers: NodePart {
  private struct Folder {
    let place: String
    var rule: MarkerRule
    var due: Deadline = Deadline(after: .zero)
    var error: String = ""
    var hasWarned: Bool = false
    /// A bucket that hangs must not delay the markers in other buckets.
    let job: BackgroundJob = BackgroundJob()
  }

  /// Stays until a person decides. It does not count in another folder, or after another restore.
  private struct Stop: Record, Equatable {
    var place: String = ""
    var restoreID: String = ""

    static let schema: RecordSchema<Stop> = RecordSchema("a stopped schedule") { stop in
      stop.state(\.place, "place")
      stop.state(\.restoreID, "restore_id")
    }
  }

  let context: NodeContext
  let timer: SnapshotTimer
  private let restore: RestoreRecord?
  private let file: String
  private let stops: StoredCollection<Stop>
  private let wakeSchedules: @Sendable () -> Void
  private let folders: Locked<StringMap<Folder>> = Locked([:])

  init(
    context: NodeContext, barrier: Barrier, restore: RestoreRecord?, tag: String,
    wakeSchedules: @escaping @Sendable () -> Void
  ) {
    self.context = context
    self.restore = restore
    self.wakeSchedules = wakeSchedules
    timer = SnapshotTimer(clock: context.composition.clock)
    file = LeaderMarker.name(ofCluster: tag)
    stops = StoredCollection(StorageView(barrier, prefix: ""), StoragePaths.stoppedSchedules)
  }

  private var restoreTime: Timestamp { restore?.time ?? Timestamp(seconds: 0) }
  private var newRule: MarkerRule { MarkerRule(mayHaveOriginal: restore?.isOriginalGone == false) }

  private func stop(in storage: any SnapshotStorage) -> Stop {
    Stop(place: storage.place(of: ""), restoreID: restore?.id ?? "")
  }

  private func folder(_ name: String, _ storage: any SnapshotStorage) -> Folder? {
    let place = storage.place(of: "")
    return folders.withLock { $0[name] }.flatMap { $0.place == place ? $0 : nil }
  }

  // MARK: What schedules may do

  /// Whether the schedule has stopped until a person decides.
  func isStopped(_ name: String, _ storage: any SnapshotStorage) throws -> Bool {
    try stops[name].get() == stop(in: storage)
  }

  /// Whether the schedule may store and delete snapshots now.
  func permits(_ name: String, _ storage: any SnapshotStorage) throws -> Bool {
    guard storage.isBucket else { return true }
    return try !isStopped(name, storage) && !(folder(name, storage)?.rule ?? newRule).yields(restoreTime: restoreTime)
  }

  /// A person has decided that this server is the right one. If the other one still lives, the schedule stops again.
  func resume(_ name: String) throws {
    try stops[name].delete()
    folders.withLock { $0[name]?.rule = MarkerRule(mayHaveOriginal: false) }
  }

  func error(_ name: String) -> String { folders.withLock { $0[name]?.error ?? "" } }

  func problem(_ name: String, _ storage: any SnapshotStorage) throws -> ServerProblem? {
    let url = storage.url(of: "")
    if try isStopped(name, storage) {
      let cause =
        "the server that this one was restored from has used \(url), too, so the schedule \(name) has stopped. Stop one "
        + "of them. To go on with this one: coffer write sys/storage/raft/snapshot-auto/save/\(name) resume=true"
      return ServerProblem(.secondCluster, cause, of: name)
    }
    guard folder(name, storage)?.rule.rival != nil else { return nil }
    let cause = "a server that was restored from a snapshot of this cluster uses \(url), too. Stop one of them"
    return ServerProblem(.secondCluster, cause, of: name)
  }

  // MARK: Renewing

  /// Starts the renewals that are due. Returns when the next one is.
  /// - Parameter buckets: by the name of their schedule.
  func renew(in buckets: StringMap<any SnapshotStorage>) -> Timestamp? {
    let places = buckets.mapValues { $0.place(of: "") }
    let rule = newRule
    let (jobs, next) = folders.withLock { folders -> ([(String, BackgroundJob)], Deadline?) in
      folders = folders.filter { places[$0.key] == $0.value.place }
      var jobs: [(String, BackgroundJob)] = []
      for (name, place) in places {
        var folder = folders[name] ?? Folder(place: place, rule: rule)
        guard folder.due.hasPassed else { continue }
        folder.due = Deadline(after: LeaderMarker.interval)
        folders[name] = folder
        jobs.append((name, folder.job))
      }
      return (jobs, folders.values.map(\.due).min())
    }
    for (name, job) in jobs {
      if let storage = buckets[name] { job.run(atMost: .zero) { self.renew(name, storage) } }
    }
    return next.map { composition.clock.now() + $0.remaining }
  }

  private func renew(_ name: String, _ storage: any SnapshotStorage) {
    var own = LeaderMarker()
    own.restoreID = restore?.id ?? ""
    own.restoreTime = restoreTime
    own.term = Int(clamping: composition.storageStatus?().term ?? 0)
    own.node = settings.nodeName
    own.time = composition.clock.now()
    var failure = ""
    var renews = true
    let wasPermitted = try? permits(name, storage)
    do {
      let found = try LeaderMarker.read(file, in: storage)
      renews = folders.withLock { [own] in $0[name]?.rule.observe(found, own: own) ?? false }
    } catch {
      folders.withLock { $0[name]?.rule.noteFailure() }
      failure = ProblemList.text(error)
    }
    if timer.isStopping { return }
    do {
      if let rule = folder(name, storage)?.rule, rule.rival != nil, rule.yields(restoreTime: restoreTime),
        try !isStopped(name, storage)
      {
        try stops[name].put(stop(in: storage))
      }
      if try permits(name, storage) != wasPermitted { wakeSchedules() }
      if renews { try storage.store(file) { try $0(own.encoded) } }
    } catch { failure = ProblemList.text(error) }
    report(failure, of: name)
  }

  private func report(_ failure: String, of name: String) {
    let isFirst = folders.withLock { folders in
      folders[name]?.error = failure
      guard !failure.isEmpty, folders[name]?.hasWarned == false else { return false }
      folders[name]?.hasWarned = true
      return true
    }
    guard isFirst, !timer.isStopping else { return }
    log.warn(
      "cannot renew the marker in the bucket, so an empty server would take this cluster for lost",
      [("schedule", name), ("error", failure)])
  }
}
