internal import Barrier
internal import Cryptography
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
  private let snapshots: SnapshotWriter
  private let mounts: MountTable
  private let events: EventPublisher
  let timer: SnapshotTimer
  /// By URL, for files without a cluster in their name. Nil for those that are not snapshots.
  private let ownership: Locked<StringMap<Bool?>> = Locked([:])
  let looks: Locked<StringMap<Look>> = Locked([:])
  let started: Timestamp

  init(context: NodeContext, barrier: Barrier, snapshots: SnapshotWriter, mounts: MountTable, events: EventPublisher) {
    self.context = context
    self.barrier = barrier
    self.snapshots = snapshots
    self.mounts = mounts
    self.events = events
    started = context.composition.clock.now()
    timer = SnapshotTimer(clock: context.composition.clock)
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
    // Whoever corrects a schedule that fails wants to know at once whether it works now.
    let isNew = status == SnapshotScheduleStatus()
    if isNew { status.created = composition.clock.now() }
    if isNew || status.consecutiveErrors > 0 {
      status.lastAttempt = nil
      batch.put(StoragePaths.snapshotStatus + name, status.encoded)
    }
    _ = try barrier.commit(batch)
    timer.wake()
  }

  /// Snapshots that exist already are kept.
  package func delete(_ name: String) throws {
    var batch = WriteBatch()
    batch.delete(StoragePaths.snapshotSchedules + name)
    batch.delete(StoragePaths.snapshotStatus + name)
    _ = try barrier.commit(batch)
    looks.withLock { $0[name] = nil }
    for gauge in Self.snapshotGauges { composition.metrics.removeGauge(gauge, [("name", name)]) }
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

  /// When the last good snapshot of a schedule was taken.
  package var lastSuccess: Timestamp? { timer.lastSuccess.withLock { $0 } }

  func start() {
    guard composition.storageStatus != nil else { return }
    let isStarted = timer.start { [weak self] in self?.takeDueSnapshots() }
    if !isStarted { log.error("the system cannot create a thread for scheduled snapshots; restart the server") }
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
          // Whoever replaces a key soon throws the old one away.
          let hasNewKeys = try status.consecutiveErrors == 0 && status.needsFormerKeys(seal: sealDigest())
          if hasNewKeys || status.next(schedule, now: now).map({ $0 <= now }) ?? true {
            status = try takeSnapshot(name, schedule, status)
          }
          if let due = status.next(schedule, now: composition.clock.now()) { next = min(next ?? due, due) }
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

  /// A schedule that has never succeeded is late from its creation on.
  private func setGauges(_ name: String, _ status: SnapshotScheduleStatus) {
    let age = composition.clock.now() - (status.last?.start ?? status.created ?? started)
    for (gauge, value) in zip(Self.snapshotGauges, [status.last?.start.seconds ?? 0, age.seconds]) {
      composition.metrics.gauge(gauge, [("name", name)]).set(Double(value))
    }
  }

  /// Takes one snapshot and stores the result.
  private func takeSnapshot(
    _ name: String, _ schedule: SnapshotSchedule, _ previous: SnapshotScheduleStatus
  ) throws -> SnapshotScheduleStatus {
    var status = previous
    let start = composition.clock.now()
    status.begun = start
    // A server that cannot write needs its snapshot all the more.
    try? save(status, of: name)
    status.lastAttempt = start
    if status.uncheckedPause == nil, let known = previous.knownUntil {
      status.uncheckedPause = SnapshotScheduleStatus.Pause(
        start: max(known, previous.begun ?? known), end: Timestamp(seconds: start.seconds))
    }
    do {
      let storage = try storage(schedule)
      let newest = SnapshotName(prefix: schedule.filePrefix, time: start, cluster: tag)
      let file = newest.text
      if previous.consecutiveErrors > 0 { try checkReading(schedule, at: start, in: storage) }
      let seal = try sealDigest()
      let (bytes, sha256) = try store(file, in: storage)
      status.last = SnapshotScheduleStatus.Success(
        start: start, end: composition.clock.now(), url: storage.url(of: file), bytes: bytes, sha256: sha256, seal: seal
      )
      status.error = ""
      status.consecutiveErrors = 0
      composition.metrics.gauge("vault.autosnapshots.snapshot.size", [("name", name)]).set(Double(bytes))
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

  private func save(_ status: SnapshotScheduleStatus, of name: String) throws {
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

  func sealDigest() throws -> String {
    let digest = IncrementalDigest(.sha256)
    digest.update(try composition.store.get(StoragePaths.sealConfiguration)?.bytes ?? [])
    return Hex.encode(digest.finish())
  }

  private var tag: String { SnapshotName.tag(ofCluster: snapshots.clusterID) }

  private func deleteExpired(
    _ schedule: SnapshotSchedule, newest: SnapshotName, after previous: SnapshotScheduleStatus,
    in storage: any SnapshotStorage,
    _ status: inout SnapshotScheduleStatus
  ) {
    var failures: [String] = []
    do {
      let names = try storage.names(beginningWith: schedule.filePrefix)
      let retention = SnapshotRetention(
        names, newest: newest, retain: schedule.retain, previous: previous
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

  /// Throws if the storage has a recent snapshot that it does not give back. Untested files stay, so each attempt would
  /// add one.
  private func checkReading(_ schedule: SnapshotSchedule, at now: Timestamp, in storage: any SnapshotStorage) throws {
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
  private func store(
    _ file: String, in storage: any SnapshotStorage
  ) throws -> (bytes: Int, sha256: String) {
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
      return (count, Hex.encode(digest))
    } catch let damage as DamagedSnapshot {
      // Nobody should find a file there that does not restore.
      let fate = (try? storage.delete(file)) == nil ? "could not be deleted" : "was deleted"
      throw SnapshotStorageError("the stored snapshot failed its test and \(fate): \(damage)")
    } catch { throw Self.untested(error) }
  }
}
