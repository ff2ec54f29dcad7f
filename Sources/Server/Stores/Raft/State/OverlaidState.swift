internal import CSystem
internal import Consensus
internal import Primitives
internal import StorageAPI

/// All committed data: the state database, with newer changes in memory above it. Reads see both. The changes are
/// written to disk in steps.
final class OverlaidState: Sendable {
  /// A class, because each call of a method could copy a struct with all its tables. Use it only under its lock.
  private final class Memory {
    var disk: any StateStorage
    var proposals = Proposals()
    var active = Changes()
    /// Changes that are being written to disk.
    var frozen: (changes: Changes, position: LogPosition)?
    /// Restores that are committed, but not on disk yet, each with the changes before it. They come after `frozen` and
    /// before `active`.
    var restores: [(changes: Changes, position: LogPosition)] = []
    /// The last entry with a part of `StagedContents`.
    var lastPart: CommitIndex = 0
    var committed: LogPosition
    var flushed: LogPosition
    var flushFailure: StoreError?
    var isStopping = false
    var isClosed = false
    /// The state on disk is being replaced, so it does not match these changes.
    var isReplacing = false
    /// Fewer changes stay in memory, so the writer waits for the disk.
    var isImporting = false
    /// A writer waits for the next step.
    var isStepRequested = false
    /// The size of the changes that makes a step due.
    var stepBytes = OverlaidState.stepBytes
    /// The size of the changes at which writers wait for the next step.
    var maxPendingBytes: Int = .max
    var gets: UInt64 = 0
    var lists: UInt64 = 0

    init(disk: any StateStorage, at position: LogPosition) {
      self.disk = disk
      committed = position
      flushed = position
    }

    var byteCount: Int { active.byteCount + (frozen?.changes.byteCount ?? 0) }
    var isStaging: Bool { lastPart > flushed.index }
    var isReadable: Bool { !isReplacing && restores.isEmpty }
    var layers: [Changes] { frozen.map { [active, $0.changes] } ?? [active] }

    func checkOpen() throws(StoreError) {
      if isClosed { throw .unavailable("the store is closed") }
      if disk.damage != nil { throw LMDBState.refusal }
    }

    /// Nil if the key is not in memory, and the state on disk cannot be read at the moment.
    func find(_ key: [UInt8]) throws(StoreError) -> LookupResult? {
      var found = active.find(key)
      if case .notFound = found, let older = frozen?.changes { found = older.find(key) }
      switch found {
      case .value(let value): return .value(value)
      case .deleted: return .value(nil)
      case .notFound: return try disk.beginReading().map { .onDisk($0) }
      }
    }
  }

  private static let stepBytes = 16 << 20
  /// The size of the changes that a start replays into memory if the disk is too full to write them.
  private static let maxReplayedBytes: Int = 192 << 20
  private static let importStepBytes = 4 << 20
  private static let stagingStepBytes = 1 << 20

  /// The number of changes that makes a step due.
  private let stepEntries: Int
  private let memory: ConditionLocked<Memory>
  /// Held while writing to disk, because each step must begin where the last one ended.
  private let writeLock = FiberMutex(())
  private let counters: Locked<RaftStoreStatistics>
  private let observers = Locked<[@Sendable (StoreChange) -> Void]>([])
  private let report: @Sendable (_ level: String, _ message: String) -> Void

  /// Replays the log entries that the state database does not contain.
  /// - Parameters:
  ///   - position: the last entry in the state database.
  ///   - counters: gets the statistics of steps.
  init(
    replaying log: SegmentLog, onto disk: any StateStorage, from position: LogPosition, stepEntries: Int,
    counters: Locked<RaftStoreStatistics>, report: @escaping @Sendable (_ level: String, _ message: String) -> Void
  ) throws(StoreError) {
    self.stepEntries = stepEntries
    self.counters = counters
    self.report = report
    memory = ConditionLocked(try Self.replay(log, onto: disk, from: position))
    let count = memory.withLock { $0.committed.index } - position.index
    if count > 0 { report("info", "replayed \(count) entries of the log") }
  }

  /// Begins with the state database alone. In a cluster, the rest of the log may not be committed.
  init(
    on disk: any StateStorage, at position: LogPosition, stepEntries: Int, counters: Locked<RaftStoreStatistics>,
    report: @escaping @Sendable (_ level: String, _ message: String) -> Void
  ) {
    self.stepEntries = stepEntries
    self.counters = counters
    self.report = report
    memory = ConditionLocked(Memory(disk: disk, at: position))
  }

  private static func replay(
    _ log: SegmentLog, onto disk: any StateStorage, from position: LogPosition
  ) throws(StoreError) -> Memory {
    let memory = Memory(disk: disk, at: position)
    var limit = stepBytes
    while memory.committed.index < log.last.index {
      let entries = try log.read(from: memory.committed.index + 1, atMost: 256)
      guard entries.first?.index == memory.committed.index + 1 else {
        throw .damaged("entry \(memory.committed.index + 1) is missing in the log.")
      }
      for entry in entries {
        if let writes = try entry.writes() { memory.active.apply(writes, index: entry.index) }
        memory.committed = LogPosition(index: entry.index, term: entry.term)
      }
      if memory.active.byteCount > limit {
        do throws(StoreError) {
          try disk.advance(by: memory.active, to: memory.committed)
          memory.active = Changes()
          memory.flushed = memory.committed
        } catch {
          // If the disk is full, the server still starts and reads. The changes stay in memory.
          guard error == .full, memory.active.byteCount < maxReplayedBytes else { throw error }
          limit = 2 * memory.active.byteCount
        }
      }
    }
    return memory
  }

  var disk: any StateStorage { memory.withLock { $0.disk } }

  // MARK: Reading

  func get(_ key: String) throws(StoreError) -> StoredValue? {
    let key = Array(key.utf8)
    let result = try whileReadable { memory throws(StoreError) -> LookupResult? in
      try memory.checkOpen()
      let result = try memory.find(key)
      if result != nil { memory.gets &+= 1 }
      return result
    }
    switch result {
    case .value(let value): return value
    case .onDisk(let reading):
      defer { reading.end() }
      return try reading.value(key)
    }
  }

  private enum LookupResult {
    case value(StoredValue?)
    case onDisk(any StateReading)
  }

  /// Calls `read` under the lock until it returns a value. Nil means that the state on disk cannot be read at the
  /// moment. This waits without the lock, because other fibers of the same carrier need it.
  private func whileReadable<R>(_ read: (inout Memory) throws(StoreError) -> R?) throws(StoreError) -> R {
    while true {
      let result = try memory.withLock { memory throws(StoreError) -> R? in
        if memory.isReadable { return try read(&memory) }
        try memory.checkOpen()
        if !memory.isReplacing, let failure = memory.flushFailure { throw failure }
        return nil
      }
      if let result { return result }
      _ = memory.wait { $0.isReadable || $0.isClosed || !$0.isReplacing && $0.flushFailure != nil ? () : nil }
      disk.waitUntilReadable()
    }
  }

  func list(_ prefix: String, after: String?, limit: Int) throws(StoreError) -> [String] {
    let view = try whileReadable { memory throws(StoreError) in
      let view = try self.view(of: memory)
      if view != nil { memory.lists &+= 1 }
      return view
    }
    defer { view.state.end() }
    var keys = OrderedKeys(view, prefix: Array(prefix.utf8))
    return try FolderListing.names(below: prefix, after: after, limit: limit) { key throws(StoreError) in
      try keys.first(from: key)
    }
  }

  /// All layers, and the last commit in them. The caller must end the read transaction of the state.
  func view() throws(StoreError) -> (layers: LayeredView, index: CommitIndex) {
    try whileReadable { memory throws(StoreError) in try view(of: memory).map { ($0, memory.committed.index) } }
  }

  /// The committed data, with the position of its last entry.
  func positionedView() throws(StoreError) -> (layers: LayeredView, position: LogPosition) {
    try whileReadable { memory throws(StoreError) in try view(of: memory).map { ($0, memory.committed) } }
  }

  /// Call it under the lock: between two steps, disk and memory match.
  private func view(of memory: Memory) throws(StoreError) -> LayeredView? {
    try memory.checkOpen()
    return try memory.disk.beginReading().map { LayeredView(layers: memory.layers, state: $0) }
  }

  /// The same with the changes that are not committed yet.
  func viewWithProposals() throws(StoreError) -> LayeredView {
    try whileReadable { memory throws(StoreError) in
      var view = try view(of: memory)
      if !memory.proposals.isEmpty { view?.layers.insert(contentsOf: memory.proposals.layers, at: 0) }
      return view
    }
  }

  var committed: LogPosition { memory.withLock { $0.committed } }

  var status: (committed: LogPosition, flushed: LogPosition, isClosed: Bool) {
    memory.withLock { ($0.committed, $0.flushed, $0.isClosed) }
  }

  /// Counted here because every read holds this lock anyway.
  var reads: (gets: UInt64, lists: UInt64) { memory.withLock { ($0.gets, $0.lists) } }

  // MARK: Following the log

  /// False if the disk is too full to write the state. The log must leave it the remaining space, because the log can
  /// only shrink after the state was written.
  var mayGrowLog: Bool { memory.withLock { $0.flushFailure != .full } }

  /// Makes writers wait while too many changes are in memory, and refuses them if the disk cannot be written. Below
  /// that limit, a failed step does no harm: the log contains everything, and each attempt starts from the last
  /// complete step.
  ///
  /// Never call this from within the commit queue: the thread that frees the capacity needs the queue, too.
  func waitForCapacity() throws(StoreError) {
    if disk.damage != nil { throw LMDBState.refusal }
    let failure = memory.wait { memory -> StoreError?? in
      if memory.isStopping { return .some(.unavailable("the store is closed")) }
      let limit = memory.isImporting ? 2 * Self.importStepBytes : memory.maxPendingBytes
      let mustStage = memory.isStaging && memory.flushFailure == nil && memory.byteCount >= 3 * Self.stagingStepBytes
      if memory.byteCount < limit && !mustStage { return .some(nil) }
      return memory.flushFailure.map { .some($0) }
    }
    if let failure, let failure { throw failure }
  }

  /// Makes committed entries of the cluster's log visible.
  func apply(_ entries: [LogEntry]) throws(StoreError) {
    var rest = entries[...]
    while let place = rest.firstIndex(where: StagedContents.isReplacement) {
      try applyOrdinary(Array(rest[..<place]))
      replaceByStagedContents(at: entries[place].position)
      rest = rest[(place + 1)...]
    }
    try applyOrdinary(Array(rest))
  }

  /// The next step writes the new state, because that takes too long for the thread that applies entries. Readers wait
  /// until then.
  private func replaceByStagedContents(at position: LogPosition) {
    memory.update { memory in
      _ = memory.proposals.removeCommitted(upTo: position.index)
      memory.restores.append((memory.active, position))
      memory.active = Changes()
      memory.committed = position
    }
    tellObservers { [.everything(index: position.index)] }
  }

  private func applyOrdinary(_ entries: [LogEntry]) throws(StoreError) {
    guard let last = entries.last else { return }
    // The leader already has the writes of the entries that it proposed.
    let firstProposed = memory.withLock { $0.proposals.firstIndex ?? .max }
    var decoded: [EntryWrites] = []
    for entry in entries where entry.index < firstProposed || entry.kind == .configuration {
      if let writes = try entry.writes() { decoded.append((entry.index, writes)) }
    }
    makeVisible(upTo: last.position) { memory in
      let proposed = memory.proposals.removeCommitted(upTo: last.index)
      if decoded.isEmpty { return proposed }
      return proposed.isEmpty ? decoded : (decoded + proposed).sorted { $0.index < $1.index }
    }
  }

  /// Adds entries that are in the log, but not committed yet.
  func propose(_ entries: [EntryWrites]) { memory.withLock { $0.proposals.append(entries) } }

  /// Forgets all proposed entries, because another leader decides about them.
  func discardProposals() { memory.withLock { $0.proposals.removeAll() } }

  /// Makes committed entries visible.
  func apply(_ entries: [EntryWrites], upTo position: LogPosition) { makeVisible(upTo: position) { _ in entries } }

  private func makeVisible(upTo position: LogPosition, _ committed: (inout Memory) -> [EntryWrites]) {
    let (entries, wake) = memory.withLock { memory -> ([EntryWrites], Bool) in
      let entries = committed(&memory)
      let wasDue = memory.active.isEmpty ? nil : isDue(memory)
      for entry in entries { memory.active.apply(entry.writes, index: entry.index) }
      if let part = entries.last(where: { StagedContents.isPart($0.writes) }) { memory.lastPart = part.index }
      memory.committed = position
      return (entries, wasDue != isDue(memory))
    }
    if wake { memory.update { _ in } }
    tellObservers {
      var changes = entries.map { StoreChange.writes($0.writes, index: $0.index) }
      // Observers can tell from the last index whether they know of everything that is visible.
      if entries.last?.index != position.index { changes.append(.writes([], index: position.index)) }
      return changes
    }
  }

  func observe(_ observer: @escaping @Sendable (StoreChange) -> Void) { observers.withLock { $0.append(observer) } }

  private func tellObservers(_ changes: () -> [StoreChange]) {
    let observers = observers.withLock { $0 }
    if observers.isEmpty { return }
    for change in changes() {
      for observer in observers { observer(change) }
    }
  }

  /// Replaces all contents on disk. The caller must prevent commits meanwhile.
  /// - Parameter logging: appends an entry with this position to the log. The entry does not contain the data.
  func replace(
    with contents: any StoreContents, at position: LogPosition, logging: () throws(StoreError) -> Void
  ) throws(StoreError) {
    try writeLock.withLock { (_) throws(StoreError) in
      let successor = try disk.successor()
      try contents.read { (key, value) throws(StoreError) in
        try successor.put(key, StoredValue(bytes: value, index: position.index))
      }
      try successor.finish(at: position)
      try logging()
      // Readers wait, so that they never see the new state below old changes.
      memory.withLock { memory in
        memory.committed = position
        memory.isReplacing = true
      }
      defer { memory.update { $0.isReplacing = false } }
      try adopt(successor, at: position) { memory in
        memory.active = Changes()
        memory.frozen = nil
      }
    }
    tellObservers { [.everything(index: position.index)] }
  }

  /// The caller must hold `writeLock`.
  private func adopt(
    _ successor: any SuccessorState, at position: LogPosition, _ forget: (inout Memory) -> Void
  ) throws(StoreError) {
    let old = disk
    let new = try successor.adopt()
    memory.update { memory in
      forget(&memory)
      memory.disk = new
      memory.flushed = position
      memory.flushFailure = nil
    }
    // Closing waits for readers, such as a slow client that saves a snapshot.
    if old !== new { BackgroundThread { old.close() }?.detach() }
  }

  /// Continues with the state of another node, which contains all entries up to `position`. Readers wait meanwhile.
  /// - Parameter open: puts the new state in the place of the old one, which is closed, and opens it.
  func replaceDisk(
    at position: LogPosition, _ open: () throws(StoreError) -> any StateStorage
  ) throws(StoreError) {
    try writeLock.withLock { (_) throws(StoreError) in
      memory.withLock { $0.isReplacing = true }
      defer { memory.update { $0.isReplacing = false } }
      disk.close()
      let new = try open()
      memory.withLock { memory in
        memory.disk = new
        memory.proposals.removeAll()
        memory.restores = []
        memory.active = Changes()
        memory.frozen = nil
        memory.committed = position
        memory.flushed = position
        memory.flushFailure = nil
      }
    }
    tellObservers { [.everything(index: position.index)] }
  }

  // MARK: Steps to disk

  private func isDue(_ memory: Memory) -> Bool {
    memory.isStepRequested || memory.active.entryCount >= stepEntries || !memory.restores.isEmpty
      || memory.isStaging && memory.byteCount >= Self.stagingStepBytes
      || memory.active.byteCount >= (memory.isImporting ? Self.importStepBytes : memory.stepBytes)
  }

  /// Waits until there are changes, and then until a step is due or `delay` has passed.
  /// - Returns: false if this is the last step.
  func waitForStep(atMost delay: TimeSpan) -> Bool {
    _ = memory.wait { $0.isStopping || !$0.active.isEmpty || $0.frozen != nil || !$0.restores.isEmpty ? () : nil }
    _ = memory.wait(atMost: delay) { memory in
      memory.isStopping || (memory.flushFailure == nil && isDue(memory)) ? () : nil
    }
    return memory.withLock { !$0.isStopping }
  }

  func limitSteps(to bytes: Int) { memory.update { $0.stepBytes = min($0.stepBytes, bytes) } }

  /// Makes writers wait at this size. A step is due at half of it, so that writing goes on during a step.
  func limitPending(to bytes: Int) {
    memory.withLock { $0.maxPendingBytes = bytes }
    limitSteps(to: bytes / 2)
  }

  func requestStep() { memory.update { $0.isStepRequested = true } }

  /// The size of the changes that the state database does not contain yet.
  var pendingBytes: Int { memory.withLock { $0.byteCount } }

  /// Runs `body` while nothing writes or replaces the state database.
  func betweenSteps(_ body: () throws(StoreError) -> Void) throws(StoreError) {
    try writeLock.withLock { (_) throws(StoreError) in try body() }
  }

  /// Writes the changes in memory to disk.
  /// - Returns: the position up to which the log is no longer needed. Nil if there was nothing to do.
  func step() throws(StoreError) -> LogPosition? {
    try writeLock.withLock { (_) throws(StoreError) in
      let isStaging = memory.withLock { $0.isStaging }
      var flushed = try stepLocked()
      // Parts pass through many threads, and the allocator would keep free memory for each of them.
      if isStaging { malloc_trim(0) }
      while let restore = memory.withLock({ $0.frozen == nil ? $0.restores.first : nil }) {
        do throws(StoreError) { try restoreLocked(restore.changes, at: restore.position) } catch {
          note(error)
          throw error
        }
        flushed = restore.position
      }
      return flushed
    }
  }

  /// Makes the staged contents the state. Until that is done, the log and the old state can repeat it after a crash.
  private func restoreLocked(_ changes: Changes, at position: LogPosition) throws(StoreError) {
    let successor = try disk.successor()
    do {
      disk.waitUntilReadable()
      guard let reading = try disk.beginReading() else { throw .unavailable("the state database is busy") }
      defer { reading.end() }
      try StagedContents.read(in: LayeredView(layers: [changes], state: reading)) { (key, value) throws(StoreError) in
        try successor.put(key, StoredValue(bytes: value, index: position.index))
      }
    }
    try successor.finish(at: position)
    try adopt(successor, at: position) { $0.restores.removeFirst() }
  }

  private func note(_ error: StoreError) {
    let previousFailure = memory.update { memory -> StoreError? in
      defer { memory.flushFailure = error }
      return memory.flushFailure
    }
    counters.withLock { $0.flushFailures &+= 1 }
    if previousFailure != error {
      report("error", "cannot write the state database: \(error.text); the log still contains all changes")
    }
  }

  private func stepLocked() throws(StoreError) -> LogPosition? {
    let work = memory.withLock { memory -> (changes: Changes, position: LogPosition)? in
      memory.isStepRequested = false
      if memory.frozen == nil, memory.restores.isEmpty, !memory.active.isEmpty {
        memory.frozen = (memory.active, memory.committed)
        memory.active = Changes()
      }
      return memory.frozen
    }
    guard let work else { return nil }
    let start = WallClock.monotonicNanoseconds()
    do throws(StoreError) {
      try disk.advance(by: work.changes, to: work.position)
    } catch {
      note(error)
      throw error
    }
    let recovered = memory.update { memory -> Bool in
      memory.frozen = nil
      memory.flushed = work.position
      defer { memory.flushFailure = nil }
      return memory.flushFailure != nil
    }
    if recovered { report("info", "the state database can be written again") }
    // A step reads much of the file, and its pages would stay in memory.
    disk.trim()
    counters.withLock { counters in
      counters.flushes &+= 1
      counters.flushNanoseconds &+= WallClock.monotonicNanoseconds() &- start
    }
    return work.position
  }

  /// Replaces a value on this node alone, as if the commit that wrote it had written the new one.
  func correct(_ key: String, _ value: StoredValue) throws(StoreError) {
    memory.withLock { $0.active.copy(Array(key.utf8), value) }
    while try step() != nil {}
  }

  // MARK: Maintenance

  func trim() { disk.trim() }

  var isImporting: Bool { memory.withLock { $0.isImporting } }
  func setImporting(_ isImporting: Bool) { memory.update { $0.isImporting = isImporting } }

  /// The flushing thread makes one last step.
  func stop() { memory.update { $0.isStopping = true } }

  func close() {
    memory.update { $0.isClosed = true }
    disk.close()
  }
}
