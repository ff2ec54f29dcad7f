internal import Barrier
internal import EngineAPI
internal import JSONText
package import Kernel
package import Primitives
internal import SecretMemory
internal import SnapshotStorageAPI
internal import StorageAPI

/// Stores the schedules of an active node, and takes their snapshots.
package final class SnapshotScheduler: Sendable {
  let context: NodeContext
  let barrier: Barrier
  let upload: SnapshotUpload
  private let storages: [SnapshotStorageType]
  private let notify = Locked<@Sendable (BackupEvent) -> Void> { _ in }
  let workers: ScheduleWorkers
  let formerWorkers: ScheduleWorkers = ScheduleWorkers()
  let unsaved: UnsavedChanges
  let recent: RecentSnapshots
  /// When the last good snapshot of each schedule was taken.
  private let successes: Locked<StringMap<Timestamp>> = Locked([:])
  /// By URL, for files without a cluster in their name. Nil for those that are not snapshots.
  private let ownership: Locked<StringMap<Bool?>> = Locked([:])
  let looks: Locked<StringMap<Look>> = Locked([:])
  let started: Timestamp

  init(context: NodeContext, snapshots: SnapshotWriter, storages: [SnapshotStorageType]) throws {
    self.context = context
    self.storages = storages
    barrier = snapshots.barrier
    let claims = try LeaderClaims(context: context, barrier: barrier, clusterID: snapshots.clusterID)
    started = context.composition.clock.now()
    let workers = ScheduleWorkers()
    self.workers = workers
    upload = SnapshotUpload(
      context: context, snapshots: snapshots, claims: claims, lineage: SnapshotLineage(snapshots, claims: claims)
    ) { workers.isStopping }
    unsaved = UnsavedChanges(clock: context.composition.clock) { workers.wake() }
    recent = RecentSnapshots(context: context, upload: upload, unsaved: unsaved)
  }

  var claims: LeaderClaims { upload.claims }
  var restore: RestoreRecord? { claims.restore }

  // MARK: Settings

  package func names() throws -> [String] {
    try barrier.list(StoragePaths.snapshotSchedules, after: nil, limit: .max)
  }

  package func schedule(_ name: String) throws -> SnapshotSchedule? {
    try schedule(at: StoragePaths.snapshotSchedules + name)
  }

  func schedule(at key: String) throws -> SnapshotSchedule? {
    guard let stored = try barrier.get(key) else { return nil }
    guard let settings = try? JSONParser.parse(stored.bytes).objectValue else {
      throw StoreError.damaged("the settings of a snapshot schedule cannot be read: write them again")
    }
    return try SnapshotSchedule(settings)
  }

  package func status(_ name: String) throws -> SnapshotScheduleStatus {
    // A damaged status must not stop the snapshots.
    try barrier.get(StoragePaths.snapshotStatus + name).flatMap { try? SnapshotScheduleStatus(encoded: $0.bytes) }
      ?? SnapshotScheduleStatus()
  }

  /// - Throws: 400 if the settings are not complete, or if another schedule would delete this one's files.
  package func set(_ name: String, _ schedule: SnapshotSchedule) throws {
    guard context.composition.storageStatus != nil else { throw EngineError.invalid("raft storage is not in use") }
    let place = try storage(schedule).place(of: schedule.filePrefix)
    if let output = LocalOutput(schedule: schedule.settings),
      output != (try? self.schedule(name)).flatMap({ LocalOutput(schedule: $0.settings) }),
      let refusal = context.settings.outputRefusal(output)
    {
      throw EngineError.invalid(refusal)
    }
    for other in try names() where other != name {
      guard let existing = try self.schedule(other) else { continue }
      if (try? storage(existing))?.place(of: existing.filePrefix) == place, existing.provider == schedule.provider {
        throw EngineError.invalid("the schedule \"\(other)\" has the same place and file_prefix")
      }
    }
    var batch = WriteBatch()
    batch.put(StoragePaths.snapshotSchedules + name, JSONText(schedule.settings).bytes)
    var status = try status(name)
    let before = status
    let former = try? self.schedule(name)
    // What was spent counts by the former limits.
    if former?.limits != schedule.limits { status.pace.refill() }
    // Whoever corrects a schedule that fails wants to know at once whether it works now.
    let isNew = status == SnapshotScheduleStatus()
    if isNew { status.created = context.composition.clock.now() }
    if isNew || status.consecutiveErrors > 0 { status.lastAttempt = nil }
    if status != before { batch.put(StoragePaths.snapshotStatus + name, status.encoded) }
    let formerFolder = former.flatMap { try? storage($0) }?.place(of: "")
    if try formerFolder == storage(schedule).place(of: ""), former?.provider == schedule.provider {
      _ = try barrier.commit(batch)
    } else {
      try commit(batch, leaving: former, of: name)
    }
    upload.lineage.forget(name)
    recent.forget(name)
    recent.follow(name, schedule)
    startWorkers(of: name)
  }

  /// Snapshots that exist already are kept.
  package func delete(_ name: String) throws {
    var batch = WriteBatch()
    batch.delete(StoragePaths.snapshotSchedules + name)
    batch.delete(StoragePaths.snapshotStatus + name)
    batch.delete(StoragePaths.stoppedSchedules + name)
    try commit(batch, leaving: try? schedule(name), of: name)
    workers.remove(name)
    upload.lineage.forget(name)
    recent.forget(name)
    successes.withLock { $0[name] = nil }
    looks.withLock { $0[name] = nil }
    for gauge in Self.snapshotGauges + [Self.unsavedGauge] {
      context.composition.metrics.removeGauge(gauge, [("name", name)])
    }
  }

  func storage(_ schedule: SnapshotSchedule) throws -> any SnapshotStorage {
    guard let type = storages.first(where: { $0.name == schedule.storageType }) else {
      let names = storages.map(\.name).joined(separator: ", ")
      throw EngineError.invalid("unknown storage_type \"\(schedule.storageType)\": use one of \(names)")
    }
    do throws(SnapshotStorageError) { return try type.make(schedule.settings) } catch {
      throw EngineError.invalid(error.description)
    }
  }

  /// Nil if the schedule saves to a local folder, or if its settings are not valid.
  func bucket(_ schedule: SnapshotSchedule) -> (any SnapshotStorage)? {
    (try? storage(schedule)).flatMap { $0.isBucket ? $0 : nil }
  }

  // MARK: Taking snapshots

  private static let snapshotGauges = [
    "vault.autosnapshots.last.success.time", "vault.autosnapshots.last.success.age",
    "vault.autosnapshots.snapshot.size",
  ]
  static let unsavedGauge: String = "vault.autosnapshots.unsaved.age"

  package var lastSuccess: Timestamp? { successes.withLock { $0.values.max() } }

  package func start(notify: @escaping @Sendable (BackupEvent) -> Void) throws {
    self.notify.withLock { $0 = notify }
    claims.onChangeOfRole { [weak self] in
      notify(.roleChanged)
      self?.noteChangeOfRole()
    }
    guard context.composition.storageStatus != nil else { return }
    let names = try names()
    let formerNames = try formerNames()
    var storages: [FolderID: any SnapshotStorage] = [:]
    for name in names { storages[FolderID(name)] = try? schedule(name).map(storage) }
    for name in formerNames { storages[FolderID(name, isFormer: true)] = formerBucket(of: name) }
    try claims.start(storages: storages)
    context.changes.forward { [unsaved] in unsaved.note($0) }
    for name in names { startWorkers(of: name) }
    for name in formerNames { watchFormerFolder(of: name) }
  }

  /// Lets all schedules look at once, so that a new claim or record reaches each bucket. It does not wait.
  private func noteChangeOfRole() { for each in [workers, formerWorkers] { each.wakeAll() } }

  package func stop(until end: Deadline) {
    claims.stop()
    workers.stop(until: end)
    formerWorkers.stop(until: end)
    for name in unsaved.schedules { recent.forget(name) }
  }

  private func startWorkers(of name: String) {
    let isRunning = workers.run(
      name, snapshots: { [weak self] in self?.takeDueSnapshots(of: name) },
      claims: { [weak self] in
        guard let self, let bucket = (try? schedule(name)).flatMap(bucket) else { return nil }
        return claims.look(FolderID(name), in: bucket)
      })
    if !isRunning { context.log.error("the system cannot create a thread for scheduled snapshots; restart the server") }
  }

  /// Takes the schedule's snapshots that are due. Returns the time until the next one is.
  @discardableResult
  func takeDueSnapshots(of name: String) -> TimeSpan? {
    do {
      return try workers.withLock(of: name) {
        guard !workers.isStopping, let schedule = try schedule(name) else { return nil }
        var status = try status(name)
        // The first attempt can hang.
        publish(status, of: name)
        recent.follow(name, schedule)
        let next = try isPermitted(schedule) ? takeDueSnapshots(name, schedule, &status) : nil
        publish(status, of: name)
        if let storage = try? storage(schedule) {
          try? upload.lineage.examineOnce(.init(name: name, schedule: schedule, storage: storage, status: status))
        }
        lookForLastSnapshot(name, schedule, status)
        if isPermitted(schedule), hasLostLastSnapshot(name, status) { return .zero }
        if claims.awaitsFirstLook {
          return min(ClaimProtocol.claimingInterval, next.map { $0 - context.composition.clock.now() } ?? .minutes(1))
        }
        return next.map { $0 - context.composition.clock.now() }
      }
    } catch {
      context.log.error("cannot read a snapshot schedule; will retry", [("schedule", name), ("error", "\(error)")])
      return nil
    }
  }

  private func takeDueSnapshots(
    _ name: String, _ schedule: SnapshotSchedule, _ status: inout SnapshotScheduleStatus
  ) throws -> Timestamp? {
    let clock = context.composition.clock
    // Whoever replaces a key soon throws the old one away.
    let hasNewKeys = try status.consecutiveErrors == 0 && status.needsFormerKeys(seal: upload.sealDigest())
    let isDue = status.next(schedule, now: clock.now()).map { $0 <= clock.now() } ?? true
    if hasNewKeys || isDue || hasLostLastSnapshot(name, status) {
      status = try takeSnapshot(name, schedule, status) ?? status
    }
    if let due = recent.due(name, schedule, status), due <= clock.now() { saveChanges(name, schedule, &status) }
    return [status.next(schedule, now: clock.now()), recent.due(name, schedule, status)].compactMap(\.self).min()
  }

  /// Settings without a valid storage are permitted, so that the attempt reports them.
  func isPermitted(_ schedule: SnapshotSchedule) -> Bool { bucket(schedule).map(upload.permits) ?? true }

  /// Ends a pause: a person has decided that this server is the right one.
  /// - Parameter force: takes over without waiting for an objection.
  /// - Returns: whether another server can still object.
  @discardableResult
  package func resume(force: Bool) throws -> Bool {
    try claims.resume(force: force)
    return claims.standing.role == .claiming && claims.withholdsWork
  }

  /// Takes the next regular snapshot of a schedule now.
  /// - Returns: nil if there is no such schedule.
  package func saveNow(_ name: String) throws -> SnapshotScheduleStatus.Success? {
    try workers.withLock(of: name) {
      guard let schedule = try schedule(name) else { return nil }
      defer { workers.wake() }
      guard isPermitted(schedule), let status = try takeSnapshot(name, schedule, try status(name)) else {
        throw claims.problem.map { EngineError.invalid("no snapshot was saved: \($0.cause)") } ?? EngineError.sealed
      }
      guard status.consecutiveErrors == 0 else {
        throw EngineError(status: 500, messages: ["no snapshot was saved: \(status.error)"])
      }
      publish(status, of: name)
      return status.last
    }
  }

  /// A schedule that has never succeeded is late from its creation on.
  private func publish(_ status: SnapshotScheduleStatus, of name: String) {
    // The schedule can be deleted during an upload.
    guard (try? schedule(name)) != nil else { return }
    successes.withLock { $0[name] = status.last?.start }
    let age = context.composition.clock.now() - (status.last?.start ?? status.created ?? started)
    let values = [status.last?.start.seconds ?? 0, age.seconds, Int64(status.last?.bytes ?? 0)]
    for (gauge, value) in zip(Self.snapshotGauges, values) {
      context.composition.metrics.gauge(gauge, [("name", name)]).set(Double(value))
    }
  }

  /// Takes one snapshot and stores the result. Returns nil if the attempt was cancelled.
  private func takeSnapshot(
    _ name: String, _ schedule: SnapshotSchedule, _ stored: SnapshotScheduleStatus
  ) throws -> SnapshotScheduleStatus? {
    var previous = stored
    notePassedOver(name, schedule, &previous)
    var status = previous
    let start = context.composition.clock.now()
    status.begun = start
    // A server that cannot write needs its snapshot all the more.
    try? save(status, of: name)
    status.lastAttempt = start
    if status.uncheckedPause == nil, let known = previous.knownUntil {
      status.uncheckedPause = SnapshotScheduleStatus.Pause(
        start: max(known, previous.begun ?? known, restore?.snapshotTime ?? known),
        end: Timestamp(seconds: start.seconds))
    }
    do {
      let storage = try storage(schedule)
      let newest = SnapshotName(prefix: schedule.filePrefix, time: start, cluster: upload.tag)
      let file = newest.text
      let target = SnapshotUpload.Target(
        schedule: name, storage: storage, prefix: schedule.filePrefix, isRetry: previous.consecutiveErrors > 0)
      let folder = SnapshotLineage.Folder(name: name, schedule: schedule, storage: storage, status: previous)
      try upload.lineage.examineOnce(folder)
      try upload.prepare(target)
      var cost = SnapshotCost()
      var success = try unsaved.saving(name) { try upload.store(file, in: target, cost: &cost) }
      success.start = start
      status.last = success
      looks.withLock { $0[name] = nil }
      status.error = ""
      status.consecutiveErrors = 0
      context.log.info("stored and verified a snapshot", [("schedule", name), ("url", storage.url(of: file))])
      if upload.permitsDeleting(in: storage) { deleteExpired(in: folder, newest: newest, &status) }
    } catch {
      if error is SnapshotUpload.Cancelled || workers.isStopping { return nil }
      status.error = ProblemList.text(error)
      status.consecutiveErrors += 1
      context.composition.metrics.counter("vault.autosnapshots.save.errors").increment()
      context.log.error("a scheduled snapshot failed; will retry", [("schedule", name), ("error", status.error)])
      notify.withLock { $0 }(.snapshotFailed(schedule: name, lastSuccess: previous.last?.start, time: start))
    }
    try save(status, of: name)
    return status
  }

  func save(_ status: SnapshotScheduleStatus, of name: String) throws {
    let key = StoragePaths.snapshotSchedules + name
    // A schedule that was changed in the meantime keeps its status. A deleted one must not get it back.
    for _ in 0..<100 {
      guard let stored = try barrier.get(key) else { return }
      var batch = WriteBatch(preconditions: [.unchanged(key: key, since: stored.index)])
      batch.put(StoragePaths.snapshotStatus + name, status.encoded)
      do {
        _ = try barrier.commit(batch)
        return
      } catch { if error != .conflict { throw error } }
    }
    throw StoreError.conflict
  }

  private func deleteExpired(
    in folder: SnapshotLineage.Folder, newest: SnapshotName, _ status: inout SnapshotScheduleStatus
  ) {
    let schedule = folder.schedule
    let storage = folder.storage
    var downloads = FileAttempts()
    var deletions = FileAttempts()
    var listingError: String?
    do {
      let names = try storage.names(beginningWith: schedule.filePrefix)
      var previous = folder.status
      previous.passedOver += try upload.lineage.compare(names, beginningWith: schedule.filePrefix, in: folder).lacking
      let retention = SnapshotRetention(
        names, newest: newest, retain: schedule.retain, previous: previous, restoredFrom: restore?.snapshotTime
      ) { name in downloads.attempt(name) { try isOwn(name, in: storage) } ?? nil }
      status.otherClusters = retention.otherClusters
      status.passedOver = retention.passedOver
      status.uncheckedPause = nil
      // Files whose deletion keeps failing are the oldest, so they come last.
      for name in retention.expired.reversed() {
        _ = deletions.attempt(name) {
          try storage.delete(name)
          upload.lineage.noteDeleted(name, of: folder.name)
        }
      }
    } catch { listingError = ProblemList.text(error) }
    if !status.otherClusters.isEmpty {
      context.log.warn(
        "the folder has snapshots of other clusters, so a restore must name its file",
        [("url", storage.url(of: "")), ("clusters", status.otherClusters.joined(separator: ","))])
    }
    guard let failure = listingError ?? FileAttempts.summary(of: deletions.failures + downloads.failures) else {
      return
    }
    context.log.error("old snapshots could not be deleted", [("error", failure)])
    status.error = "old snapshots could not be deleted: \(failure)"
  }

  private func isOwn(_ name: String, in storage: any SnapshotStorage) throws -> Bool? {
    let url = storage.url(of: name)
    if let known = ownership.withLock({ $0[url] }) { return known }
    if workers.isStopping { return nil }
    var result: Bool?
    do {
      result = try SnapshotHead { try storage.read(name, receive: $0) }.isEncrypted(for: try barrier.copyCheck())
    } catch is DamagedSnapshot {}
    ownership.withLock { [result] in $0[url] = .some(result) }
    return result
  }
}
