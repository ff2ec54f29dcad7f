internal import Consensus
package import Primitives
package import StorageAPI

/// The persistent store: a log that is durable before a commit returns, and a state database that follows it.
///
/// A commit is one log entry. The entries of several threads are written and synced together. Reads see committed
/// changes at once, from memory. A thread writes them to the state database in steps and then deletes the old part of
/// the log. At the start, the store opens the database and replays the rest of the log. With one voter, every durable
/// entry is committed.
package final class RaftStore: PhysicalStore {
  typealias Outcome = Result<CommitIndex, StoreError>

  let settings: RaftStoreSettings
  let limits: StoreLimits
  let log: OwnedLog
  let state: OverlaidState
  let random: RandomSource
  private let counters: Locked<RaftStoreStatistics>
  let queue: CommitQueue
  let progress: Locked<CommitProgress> = Locked(CommitProgress())
  /// Nil while this node is on its own.
  let cluster = Locked<ClusterRuntime?>(nil)
  /// The data belongs to a cluster, so this node must not change it on its own.
  let belongsToCluster: Locked<Bool>
  let isBeginningCluster = Locked(false)
  let isRestoring = Locked(false)
  private let flusher = Locked<BackgroundThread?>(nil)
  /// Grows when a step and the removal of old log segments have ended.
  let flushCount = ConditionLocked(0)
  /// Nil unless the store maintains its folder.
  let volume: DataVolume?
  private let upkeep = Locked<BackgroundThread?>(nil)
  let upkeepStopped = ConditionLocked(false)
  let damageText = Locked<String?>(nil)
  let deletionText = Locked<String?>(nil)
  /// Why the log of a single node takes no more writes.
  private let logFailure = Locked<String?>(nil)
  let comparison = StateComparison()
  private let folderLock: Locked<FolderLock?>
  let report: @Sendable (_ level: String, _ message: String) -> Void
  let term: UInt64

  private static let flushDelay = TimeSpan.seconds(1)
  /// After this time, a server starts, and checks the state in the background.
  private static let checkTime = TimeSpan.seconds(5)

  // MARK: Opening

  /// Opens the store and replays the log entries that the state database does not contain. Throws `unavailable` if
  /// another process uses the folder, and `damaged` with instructions.
  ///
  /// - Parameter log: gets a level ("info", "warn", "error") and a message.
  package static func open(
    _ settings: RaftStoreSettings, random: RandomSource = .system,
    log: @escaping @Sendable (_ level: String, _ message: String) -> Void
  ) throws(StoreError) -> RaftStore {
    try advising(settings.folder) { () throws(StoreError) in try openFiles(settings, random: random, log: log) }
  }

  private static func openFiles(
    _ settings: RaftStoreSettings, random: RandomSource,
    log: @escaping @Sendable (_ level: String, _ message: String) -> Void
  ) throws(StoreError) -> RaftStore {
    let files = LocalFileSystem()
    do throws(StorageFileError) {
      try files.makeFolder(settings.folder)
    } catch { throw error.storeError }
    let lock = try FolderLock(folder: settings.folder)
    try IncomingState.completeAdoption(folder: settings.folder)
    let stateFolder = settings.folder + "/state"
    LMDBSuccessor.remove(in: stateFolder)
    try DamageMark.checkDifference(in: settings.folder)
    let state: LMDBState
    if settings.maintainsFolder {
      if let warning = FolderInspection.remoteFileSystemWarning(settings.folder) { log("warn", warning) }
      IncomingState.remove(in: settings.folder)
      let isSuspect = DamageMark.suspect.exists(in: settings.folder)
      state = try LMDBState.openCompact(folder: stateFolder, checkTime: isSuspect ? nil : checkTime)
      DamageMark.clear(in: settings.folder)
    } else {
      state = try LMDBState(folder: stateFolder)
    }
    do throws(StorageFileError) {
      try files.syncFolder(stateFolder)
      try files.syncFolder(settings.folder)
    } catch {
      state.close()
      throw error.storeError
    }
    let volume = settings.maintainsFolder ? DataVolume(folder: settings.folder) : nil
    let store = try RaftStore(
      settings, lock: lock, files: files, state: state, segmentBytes: volume?.segmentBytes ?? 16 << 20, volume: volume,
      random: random, report: log)
    try store.startFlushing()
    return store
  }

  /// Opens a store that flushes only when `flush` is called.
  init(
    _ settings: RaftStoreSettings, lock: FolderLock? = nil, files: any FileSystem, state disk: any StateStorage,
    segmentBytes: Int = 16 << 20, volume: DataVolume? = nil, random: RandomSource,
    report: @escaping @Sendable (_ level: String, _ message: String) -> Void
  ) throws(StoreError) {
    self.settings = settings
    self.report = report
    self.random = random
    self.volume = volume
    let counters = Locked(RaftStoreStatistics())
    self.counters = counters
    folderLock = Locked(lock)
    var limits = StoreLimits()
    limits.valueBytes = settings.maxEntrySize
    limits.batchBytes = max(limits.batchBytes, settings.maxEntrySize)
    self.limits = limits
    do throws(StoreError) {
      let extent = try disk.extent()
      let position = extent.position
      let segments = try SegmentLog(
        SegmentLog.Settings(
          folder: settings.folder + "/log", segmentBytes: segmentBytes, observeSync: settings.observeSync,
          volume: volume),
        files: files, random: random,
        state: extent)
      if segments.tornBytes > 0 {
        report(
          "warn",
          "removed \(segments.tornBytes) bytes of an interrupted write from the end of the log; no acknowledged write is lost"
        )
      }
      let election = try ElectionFile(folder: settings.folder, files: files)
      log = OwnedLog(segments, election)
      term = max(segments.last.term, position.term, election.record.term) + 1
      let isMember = try ClusterRecord.read(disk) != nil
      try Self.checkFilesMatch(segments, election, position, isMember: isMember)
      belongsToCluster = Locked(isMember)
      // In a cluster, the end of the log may not be committed.
      if isMember {
        state = OverlaidState(
          on: disk, at: position, stepEntries: settings.snapshotThreshold, counters: counters, report: report)
      } else {
        state = try OverlaidState(
          replaying: segments, onto: disk, from: position, stepEntries: settings.snapshotThreshold, counters: counters,
          report: report)
      }
    } catch {
      disk.close()
      throw error
    }
    let reference = Locked<RaftStore.StoreReference>(StoreReference())
    queue = CommitQueue(
      process: { batches, complete in
        guard let store = reference.withLock({ $0.store }) else {
          return batches.map { _ in .failure(.unavailable("the store is closed")) }
        }
        return store.usingDisk {
          if let cluster = store.cluster.withLock({ $0 }) { return cluster.commit(batches, complete) }
          return store.process(batches)
        }
      },
      blocks: { reference.withLock { $0.store }?.cluster.withLock { $0 == nil } ?? false },
      finished: { outcomes, nanoseconds in
        reference.withLock({ $0.store })?.count(outcomes, nanoseconds)
      })
    reference.withLock { $0.store = self }
    state.limitPending(to: settings.maxPendingBytes)
    // If another program fills the volume, the changes in memory must fit into the reserve.
    if let volume { state.limitSteps(to: volume.segmentBytes) }
    volume?.pendingBytes.withLock { [state] in $0 = { state.pendingBytes } }
    state.observe { [comparison] in comparison.record($0) }
  }

  /// Weak, because the store owns the queue.
  private struct StoreReference: Sendable {
    weak var store: RaftStore?
  }

  // MARK: Reading

  package func get(_ key: String) throws(StoreError) -> StoredValue? { try state.get(key) }

  package func list(_ prefix: String, after: String?, limit: Int) throws(StoreError) -> [String] {
    try state.list(prefix, after: after, limit: limit)
  }

  // MARK: Committing

  package func commit(_ batch: WriteBatch) throws(StoreError) -> CommitIndex {
    try limits.check(batch)
    return try append(batch)
  }

  /// Commits without checking the limits, which a part of a restore with a large value can exceed.
  func append(_ batch: WriteBatch) throws(StoreError) -> CommitIndex {
    try admitting(batch) { () throws(StoreError) in
      guard let outcome = commit(group: [batch]).first else { throw .unavailable("the store is closed") }
      return try outcome.get()
    }
  }

  package func observe(_ observer: @escaping @Sendable (StoreChange) -> Void) { state.observe(observer) }

  /// Commits several batches as one group.
  func commit(group: [WriteBatch]) -> [Outcome] {
    awaitingCommit {
      do throws(StoreError) { try state.waitForCapacity() } catch {
        let outcomes: [Outcome] = group.map { _ in .failure(error) }
        count(outcomes, 0)
        return outcomes
      }
      return queue.commit(group)
    }
  }

  private func process(_ batches: [WriteBatch]) -> [Outcome] {
    do throws(StoreError) {
      if belongsToCluster.withLock({ $0 }) { throw Self.withoutCluster }
      if let deletion { throw .unavailable(deletion) }
      let start = WallClock.monotonicNanoseconds()
      let last = state.committed.index
      let decision = try GroupDecision(batches, after: last) { () throws(StoreError) in
        try state.viewWithProposals()
      }
      guard !decision.writes.isEmpty else { return decision.outcomes(after: last) }
      try saveTerm()
      let entries = decision.entries(after: last)
      let logged = entries.map {
        LogEntry(index: $0.index, term: term, kind: .batch, payload: BatchCodec.encode($0.writes))
      }
      try log.segments.append(logged, growing: state.mayGrowLog)
      state.apply(entries, upTo: LogPosition(index: last + CommitIndex(entries.count), term: term))
      let bytes = logged.reduce(0) { $0 &+ UInt64($1.payload.count) }
      counters.withLock { counters in
        counters.groups &+= 1
        counters.groupNanoseconds &+= WallClock.monotonicNanoseconds() &- start
        counters.loggedBytes &+= bytes
      }
      return decision.outcomes(after: last)
    } catch {
      logFailure.withLock { $0 = log.segments.failure ?? log.election.failure }
      return batches.map { _ in .failure(error) }
    }
  }

  /// Why a single node refuses all writes until it is restarted.
  package var failure: String? { logFailure.withLock { $0 } }

  /// A term must be durable before its first entry is. Otherwise, another process could write different entries in the
  /// same term after a crash.
  func saveTerm() throws(StoreError) {
    if log.election.record.term < term { try log.election.save(ElectionRecord(term: term)) }
  }

  private func count(_ outcomes: [Outcome], _ nanoseconds: UInt64) {
    counters.withLock { counters in
      counters.commitNanoseconds &+= nanoseconds
      for outcome in outcomes {
        switch outcome {
        case .success: counters.commits &+= 1
        case .failure(.conflict): counters.conflicts &+= 1
        case .failure: counters.failures &+= 1
        }
      }
    }
  }

  /// For one writer that fills the store with large commits. Few of them stay in memory, however slow the disk is. None
  /// stays in the log for followers, because the log would be a second copy of all data.
  package func setImporting(_ isImporting: Bool) { state.setImporting(isImporting) }

  // MARK: Flushing

  private func startFlushing() throws(StoreError) {
    guard let thread = BackgroundThread({ [self] in flushUntilStopped() }) else {
      close()
      throw .unavailable("the system cannot start a thread for the state database")
    }
    flusher.withLock { $0 = thread }
    guard settings.maintainsFolder else { return }
    guard let upkeep = BackgroundThread({ [self] in StoreUpkeep(self, stopped: upkeepStopped).run() }) else {
      close()
      throw .unavailable("the system cannot start a thread for the state database")
    }
    self.upkeep.withLock { $0 = upkeep }
  }

  private func flushUntilStopped() {
    var delay = Self.flushDelay
    var shouldContinue = true
    while shouldContinue {
      shouldContinue = state.waitForStep(atMost: delay)
      do throws(StoreError) {
        try flush()
        delay = Self.flushDelay
      } catch {
        // Retries a failed step with growing delays.
        delay = TimeSpan(nanoseconds: min(delay.nanoseconds * 2, TimeSpan.seconds(4).nanoseconds))
      }
    }
  }

  // MARK: All data

  static let withoutCluster = StoreError.unavailable("this node has no contact to its cluster yet")

  package func snapshot() throws(StoreError) -> any StoreSnapshot {
    let (view, index) = try state.view()
    let snapshot = RaftSnapshot(view, index: index)
    _ = try view.state.verify(atMost: nil)
    return snapshot
  }

  /// Writes the changes in memory to the state database, and deletes the part of the log that is no longer needed.
  func flush() throws(StoreError) {
    defer {
      usingDisk { volume?.measure() }
      flushCount.update { $0 &+= 1 }
    }
    guard let flushed = try stepUsingReserve() else { return }
    if let cluster = cluster.withLock({ $0 }) {
      usingDisk { cluster.compact(to: flushed, keeping: CommitIndex(max(0, settings.trailingLogs))) }
    } else if !belongsToCluster.withLock({ $0 }) {
      compactLog(upTo: flushed.index)
    }
  }

  private func stepUsingReserve() throws(StoreError) -> LogPosition? {
    while true {
      do throws(StoreError) { return try usingDisk(state.step) } catch {
        // A restore has closed the old state, and could not open the new one.
        if case .outcomeUnknown(let text) = error { cluster.withLock { $0 }?.fail(text) }
        guard error == .full, let volume else { throw error }
        if volume.releaseReserve() { continue }
        // The log may still have space to give.
        if !belongsToCluster.withLock({ $0 }) { compactLog(upTo: state.status.flushed.index) }
        throw error
      }
    }
  }

  /// Deletes segments and prepares the next one. Commits continue during the slow part.
  private func compactLog(upTo index: CommitIndex) {
    let trailing = state.isImporting ? 0 : CommitIndex(max(0, settings.trailingLogs))
    // The files close after the exclusive part.
    _ = exclusively { () -> [any StoredFile] in
      do throws(StoreError) {
        return try log.segments.remove(before: log.segments.firstKept(upTo: index, count: trailing, stateBytes: 0))
      } catch {
        report("warn", "cannot remove an old log segment: \(error)")
        return []
      }
    }
    let preparation = exclusively { () -> (@Sendable () throws(StorageFileError) -> SegmentLog.PreparedSegment)? in
      log.segments.preparation()
    }
    guard let prepare = preparation ?? nil else { return }
    // If there is no space, the commit that needs the next segment creates it or fails.
    guard let segment = try? usingDisk(prepare) else { return }
    exclusively { log.segments.install(segment) }
  }

  // MARK: Status and closing

  package var status: RaftStoreStatus {
    let (committed, flushed, isClosed) = state.status
    return RaftStoreStatus(
      committedIndex: committed.index, appliedIndex: committed.index, stateIndex: flushed.index, term: term,
      nodeID: settings.nodeID, leaderID: isClosed ? nil : settings.nodeID, voters: [settings.nodeID])
  }

  /// The last change that reads can see.
  package var appliedIndex: CommitIndex { state.committed.index }

  package var statistics: RaftStoreStatistics {
    var counters = counters.withLock { $0 }
    (counters.gets, counters.lists) = state.reads
    return counters
  }

  package func trim() { state.trim() }

  package func close() {
    upkeepStopped.update { $0 = true }
    upkeep.withLock { $0.take() }?.join()
    // Otherwise, commits could wait for the other nodes.
    cluster.withLock { $0 }?.stop()
    queue.close()
    state.stop()
    let thread = flusher.withLock { flusher -> BackgroundThread? in
      defer { flusher = nil }
      return flusher
    }
    thread?.join()
    comparison.expire(all: true)
    state.close()
    folderLock.withLock { $0 = nil }
  }
}

/// A snapshot that ends its read transaction when the last reference is gone.
private final class RaftSnapshot: StoreSnapshot, @unchecked Sendable {
  // Unchecked because `lock` allows only one thread at a time.
  private let lock = FiberMutex(())
  private let view: LayeredView
  let index: CommitIndex
  private static let reserved = Array(StagedContents.reserved.utf8)

  init(_ view: LayeredView, index: CommitIndex) {
    self.view = view
    self.index = index
  }

  deinit { view.state.end() }

  func forEach(_ body: (_ key: [UInt8], _ value: [UInt8]) throws -> Void) throws {
    try lock.withLock { (_) throws in
      try view.forEach { key, value in
        // A copy of the data must not make another node a member of this cluster.
        if !key.starts(with: Self.reserved) { try body(key, value.bytes) }
      }
    }
  }
}
