internal import Barrier
internal import EngineAPI
internal import JSONText
package import Primitives
internal import SecretMemory
internal import SnapshotStorageAPI
internal import StorageAPI

/// Stores the schedules of an active node, and takes their snapshots.
package final class SnapshotScheduler: NodePart {
  let context: NodeContext
  private let barrier: Barrier
  let upload: SnapshotUpload
  let restore: RestoreRecord?
  private let mounts: MountTable
  private let events: EventPublisher
  let timer: SnapshotTimer
  let unsaved: UnsavedChanges
  let recent: RecentSnapshots
  let markers: LeaderMarkers
  let lastSave: BackgroundJob = BackgroundJob()
  /// By URL, for files without a cluster in their name. Nil for those that are not snapshots.
  private let ownership: Locked<StringMap<Bool?>> = Locked([:])
  let looks: Locked<StringMap<Look>> = Locked([:])
  let started: Timestamp

  init(context: NodeContext, barrier: Barrier, snapshots: SnapshotWriter, mounts: MountTable, events: EventPublisher)
    throws
  {
    self.context = context
    self.barrier = barrier
    self.mounts = mounts
    self.events = events
    started = context.composition.clock.now()
    let timer = SnapshotTimer(clock: context.composition.clock)
    self.timer = timer
    restore = try RestoreRecord.stored(in: barrier).get()
    upload = SnapshotUpload(context: context, snapshots: snapshots, timer: timer)
    unsaved = UnsavedChanges(clock: context.composition.clock) { timer.wake() }
    recent = RecentSnapshots(context: context, upload: upload, unsaved: unsaved)
    markers = LeaderMarkers(context: context, barrier: barrier, restore: restore, tag: upload.tag) { timer.wake() }
  }

  // MARK: Settings

  package func names() throws -> [String] {
    try barrier.list(StoragePaths.snapshotSchedules, after: nil, limit: .max)
  }

  package func schedule(_ name: String) throws -> SnapshotSchedule? {
    guard let stored = try barrier.get(StoragePaths.snapshotSchedules + name) else { return nil }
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
    guard composition.storageStatus != nil else { throw EngineError.invalid("raft storage is not in use") }
    let place = try storage(schedule).place(of: schedule.filePrefix)
    for other in try names() where other != name {
      guard let existing = try self.schedule(other) else { continue }
      if (try? storage(existing))?.place(of: existing.filePrefix) == place {
        throw EngineError.invalid("the schedule \"\(other)\" has the same place and file_prefix")
      }
    }
    var batch = WriteBatch()
    batch.put(StoragePaths.snapshotSchedules + name, JSONText(schedule.settings).bytes)
    var status = try status(name)
    let before = status
    // What was spent counts by the former limits.
    if (try? self.schedule(name))?.limits != schedule.limits { status.pace.refill() }
    // Whoever corrects a schedule that fails wants to know at once whether it works now.
    let isNew = status == SnapshotScheduleStatus()
    if isNew { status.created = composition.clock.now() }
    if isNew || status.consecutiveErrors > 0 { status.lastAttempt = nil }
    if status != before { batch.put(StoragePaths.snapshotStatus + name, status.encoded) }
    _ = try barrier.commit(batch)
    recent.forget(name)
    recent.follow(name, schedule)
    markers.timer.wake()
    timer.wake()
  }

  /// Snapshots that exist already are kept.
  package func delete(_ name: String) throws {
    var batch = WriteBatch()
    batch.delete(StoragePaths.snapshotSchedules + name)
    batch.delete(StoragePaths.snapshotStatus + name)
    batch.delete(StoragePaths.stoppedSchedules + name)
    _ = try barrier.commit(batch)
    recent.forget(name)
    looks.withLock { $0[name] = nil }
    for gauge in Self.snapshotGauges + [Self.unsavedGauge] { composition.metrics.removeGauge(gauge, [("name", name)]) }
    timer.wake()
  }

  func storage(_ schedule: SnapshotSchedule) throws -> any SnapshotStorage {
    guard let type = composition.snapshotStorages.first(where: { $0.name == schedule.storageType }) else {
      let names = composition.snapshotStorages.map(\.name).joined(separator: ", ")
      throw EngineError.invalid("unknown storage_type \"\(schedule.storageType)\": use one of \(names)")
    }
    do throws(SnapshotStorageError) { return try type.make(schedule.settings) } catch {
      throw EngineError.invalid(error.description)
    }
  }

  // MARK: Taking snapshots

  private static let snapshotGauges = ["vault.autosnapshots.last.success.time", "vault.autosnapshots.last.success.age"]
  static let unsavedGauge: String = "vault.autosnapshots.unsaved.age"

  /// When the last good snapshot of a schedule was taken.
  package var lastSuccess: Timestamp? { timer.lastSuccess.withLock { $0 } }

  func start() {
    guard composition.storageStatus != nil else { return }
    context.changes.forward(to: unsaved)
    let isStarted =
      timer.start { [weak self] in self?.takeDueSnapshots() }
      && markers.timer.start { [weak self] in self?.renewMarkers() }
    if !isStarted { log.error("the system cannot create a thread for scheduled snapshots; restart the server") }
  }

  func stop() {
    markers.timer.stop()
    timer.stop()
    for name in unsaved.schedules { recent.forget(name) }
  }

  private func renewMarkers() -> Timestamp? {
    guard let names = try? names() else { return composition.clock.now() }
    var buckets: StringMap<any SnapshotStorage> = [:]
    for name in names {
      if let storage = try? schedule(name).map(storage), storage.isBucket { buckets[name] = storage }
    }
    return markers.renew(in: buckets)
  }

  /// Takes all snapshots that are due. Returns when the next one is.
  @discardableResult
  func takeDueSnapshots() -> Timestamp? {
    timer.mutex.withLock { _ in
      do {
        var next = Timestamp?.none
        var newest = Timestamp?.none
        for name in try names() where !timer.isStopping {
          guard let schedule = try schedule(name) else { continue }
          var status = try status(name)
          let now = composition.clock.now()
          // The first attempt can hang.
          setGauges(name, status)
          recent.follow(name, schedule)
          if try isPermitted(name, schedule) {
            // Whoever replaces a key soon throws the old one away.
            let hasNewKeys = try status.consecutiveErrors == 0 && status.needsFormerKeys(seal: upload.sealDigest())
            if hasNewKeys || status.next(schedule, now: now).map({ $0 <= now }) ?? true {
              status = try takeSnapshot(name, schedule, status)
            }
            if let due = recent.due(name, schedule, status), due <= composition.clock.now() {
              saveChanges(name, schedule, &status)
            }
            let times = [status.next(schedule, now: composition.clock.now()), recent.due(name, schedule, status), next]
            next = times.compactMap(\.self).min()
          }
          if let last = status.last { newest = max(newest ?? last.start, last.start) }
          setGauges(name, status)
          lookForLastSnapshot(name, schedule, status)
        }
        timer.lastSuccess.withLock { $0 = newest }
        return next
      } catch {
        log.error("cannot read the snapshot schedules; will retry", [("error", "\(error)")])
        return nil
      }
    }
  }

  /// Settings without a valid storage are permitted, so that the attempt reports them.
  func isPermitted(_ name: String, _ schedule: SnapshotSchedule) throws -> Bool {
    try (try? storage(schedule)).map { try markers.permits(name, $0) } ?? true
  }

  /// Takes the next regular snapshot of a schedule now.
  /// - Parameter resumes: also if the schedule has stopped because of a second server.
  /// - Returns: nil if there is no such schedule.
  package func saveNow(_ name: String, resumes: Bool) throws -> SnapshotScheduleStatus.Success? {
    try timer.mutex.withLock { (_) throws -> SnapshotScheduleStatus.Success? in
      guard let schedule = try schedule(name) else { return nil }
      if resumes { try markers.resume(name) }
      guard try isPermitted(name, schedule) else {
        throw EngineError.invalid(
          "the server that this one was restored from may use the same folder. If it is gone, add resume=true")
      }
      defer { timer.wake() }
      let status = try takeSnapshot(name, schedule, try status(name))
      guard status.consecutiveErrors == 0, !timer.isStopping else {
        throw EngineError(status: 500, messages: ["no snapshot was saved: \(status.error)"])
      }
      return status.last
    }
  }

  /// A schedule that has never succeeded is late from its creation on.
  private func setGauges(_ name: String, _ status: SnapshotScheduleStatus) {
    let age = composition.clock.now() - (status.last?.start ?? status.created ?? started)
    for (gauge, value) in zip(Self.snapshotGauges, [status.last?.start.seconds ?? 0, age.seconds]) {
      composition.metrics.gauge(gauge, [("name", name)]).set(Double(value))
    }
  }

  /// Takes one snapshot and stores the result.
  private func takeSnapshot(
    _ name: String, _ schedule: SnapshotSchedule, _ stored: SnapshotScheduleStatus
  ) throws -> SnapshotScheduleStatus {
    var previous = stored
    notePassedOver(name, schedule, &previous)
    var status = previous
    let start = composition.clock.now()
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
      if previous.consecutiveErrors > 0 { try upload.checkReading(schedule, at: start, in: storage) }
      var success = try unsaved.saving(name) { try upload.store(file, in: storage) }
      success.start = start
      status.last = success
      status.error = ""
      status.consecutiveErrors = 0
      composition.metrics.gauge("vault.autosnapshots.snapshot.size", [("name", name)]).set(Double(success.bytes))
      log.info("stored and verified a snapshot", [("schedule", name), ("url", storage.url(of: file))])
      if !time.isAhead { deleteExpired(schedule, newest: newest, after: previous, in: storage, &status) }
    } catch {
      if timer.isStopping { return previous }
      status.error = ProblemList.text(error)
      status.consecutiveErrors += 1
      composition.metrics.counter("vault.autosnapshots.save.errors").increment()
      log.error("a scheduled snapshot failed; will retry", [("schedule", name), ("error", status.error)])
      if let system = mounts.resolve("sys/")?.mount.entry {
        events.remind(ofFailedSnapshot: name, lastSuccess: previous.last?.start, in: system, now: start)
      }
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
    _ schedule: SnapshotSchedule, newest: SnapshotName, after previous: SnapshotScheduleStatus,
    in storage: any SnapshotStorage,
    _ status: inout SnapshotScheduleStatus
  ) {
    var failures: [String] = []
    do {
      let names = try storage.names(beginningWith: schedule.filePrefix)
      let retention = SnapshotRetention(
        names, newest: newest, retain: schedule.retain, previous: previous, restoredFrom: restore?.snapshotTime
      ) { name in
        // One file that cannot be read must not keep the others.
        do { return failures.count < 3 ? try isOwn(name, in: storage) : nil } catch {
          failures.append(ProblemList.text(error))
          return nil
        }
      }
      status.otherClusters = retention.otherClusters
      status.passedOver = retention.passedOver
      status.uncheckedPause = nil
      // Nor must a locked one, but a storage that is away must not be asked for each of them.
      for name in retention.expired where failures.count < 3 {
        do { try storage.delete(name) } catch { failures.append(ProblemList.text(error)) }
      }
    } catch { failures.append(ProblemList.text(error)) }
    if !status.otherClusters.isEmpty {
      log.warn(
        "the folder has snapshots of other clusters, so a restore must name its file",
        [("url", storage.url(of: "")), ("clusters", status.otherClusters.joined(separator: ","))])
    }
    guard let failure = failures.first else { return }
    log.error("old snapshots could not be deleted", [("error", failure)])
    status.error = "old snapshots could not be deleted: \(failure)"
  }

  private func isOwn(_ name: String, in storage: any SnapshotStorage) throws -> Bool? {
    let url = storage.url(of: name)
    if let known = ownership.withLock({ $0[url] }) { return known }
    if timer.isStopping { return nil }
    var result: Bool?
    do {
      result = try SnapshotHead { try storage.read(name, receive: $0) }.isEncrypted(for: try barrier.copyCheck())
    } catch is DamagedSnapshot {}
    ownership.withLock { [result] in $0[url] = .some(result) }
    return result
  }
}
