internal import CLMDB
internal import Consensus
internal import Glibc
internal import Primitives
internal import StorageAPI
internal import Synchronization

/// The state database, an LMDB table. LMDB syncs each transaction before it becomes visible. A large step takes several
/// transactions, and `extent` tells if a crash has come between them.
final class LMDBState: StateStorage, @unchecked Sendable {
  // Unchecked because LMDB's handles are pointers. Any thread may use the environment, and only one thread uses a
  // transaction.
  let environment: OpaquePointer
  private let table: MDB_dbi
  let folder: String
  /// The checksum when the state was opened. It counts while the header has none.
  private let initialChecksum: StateChecksum?
  private let findings = Locked<(damage: String?, isChecked: Bool)>((nil, false))
  /// Saves each read the lock of `findings`.
  private let isDamaged: Atomic<Bool> = Atomic(false)
  private let sliceBytes: Int
  private let partSize: Int
  private let readers = Striped { Readers() }
  /// Signals that readers have ended, or that the size of the map has changed.
  private let readersChanged = ConditionLocked(())
  private let isClosing = Atomic(false)
  private let map: Locked<Map>

  private struct Map {
    var size: Int
    /// Nil if the mapping was not found.
    var bytes: UnsafeRawBufferPointer?
    /// LMDB's pointers are invalid. Only closing is safe.
    var isInvalid = false
  }

  private struct Readers {
    var idle: [LMDBReading] = []
    var active = 0
    /// New readers wait, because the size of the map is about to change.
    var isBlocked = false
    var isClosed = false
    var isDamaged = false

    var hasCapacity: Bool { !isBlocked && active < readerLimit }
  }

  /// For each carrier.
  private static let readerLimit = max(16, 1000 / Striped<Readers>.count)
  private static let maxReaders = readerLimit * Striped<Readers>.count + 16
  /// Damage has been reported where it was found, so later requests only learn that they cannot be served.
  static let refusal = StoreError.unavailable("this node does not serve, because its data is damaged")

  /// - Parameters:
  ///   - mapBytes: reserves addresses, not memory or disk space. It grows if necessary.
  ///   - partSize: the maximum number of changes in a transaction. LMDB keeps the memory of its largest transaction,
  ///     some pages for each change.
  ///   - checkTime: how long the check of the file may take. If that is not enough, `isChecked` is false.
  init(
    folder: String, mapBytes: Int = 64 << 30, sliceBytes: Int = SlicedKeys.largestSlice, partSize: Int = 1024,
    checkTime: TimeSpan? = nil
  ) throws(StoreError) {
    self.folder = folder
    self.partSize = max(1, partSize)
    self.sliceBytes = min(sliceBytes, SlicedKeys.largestSlice)
    guard mkdir(folder, 0o700) == 0 || errno == EEXIST else {
      throw StorageFileError(operation: "creating folder \(folder)", code: errno).storeError
    }
    let checked = try StateFile.reading(in: folder) { file throws(StoreError) -> StateFile.Contents? in
      if let checkTime, try file.mayBeCheckedLater() { file.limit(to: checkTime) }
      return try file.check()
    }
    // The outer value is nil for a new file.
    findings.withLock { $0.isChecked = checked.map { $0 != nil } ?? true }
    initialChecksum = (checked ?? nil)?.checksum
    try ReaderTable.reserve(folder + "/lock.mdb", byteCount: (Self.maxReaders + 2) * 64)
    var size = mapBytes
    var opened = try Self.open(folder, mapBytes: size)
    while opened == nil, size > 1 << 30 {
      size /= 2
      opened = try Self.open(folder, mapBytes: size)
    }
    guard let environment = opened else {
      throw .unavailable("there is no address space to map the state database in \(folder)")
    }
    self.environment = environment
    map = Locked(Map(size: size, bytes: StateMapping.unlocked(of: folder)))
    do throws(StoreError) {
      var transaction: OpaquePointer?
      try LMDBError.check(mdb_txn_begin(environment, nil, 0, &transaction), "opening")
      var table: MDB_dbi = 0
      let code = mdb_dbi_open(transaction, nil, UInt32(MDB_CREATE), &table)
      if code != 0 { mdb_txn_abort(transaction) }
      try LMDBError.check(code, "opening")
      try LMDBError.check(mdb_txn_commit(transaction), "opening")
      self.table = table
    } catch {
      mdb_env_close(environment)
      throw error
    }
    if mdb_env_get_maxkeysize(environment) < SlicedKeys.largestSlice + 10 {
      mdb_env_close(environment)
      throw .unavailable("the LMDB library was built for keys shorter than 511 bytes")
    }
  }

  /// Nil if there is no address space for the map.
  private static func open(_ folder: String, mapBytes: Int) throws(StoreError) -> OpaquePointer? {
    var created: OpaquePointer?
    try LMDBError.check(mdb_env_create(&created), "opening")
    guard let environment = created else { return nil }
    mdb_env_set_mapsize(environment, mapBytes)
    mdb_env_set_maxreaders(environment, UInt32(maxReaders))
    let code = mdb_env_open(environment, folder, UInt32(MDB_NOTLS), 0o600)
    if code != 0 { mdb_env_close(environment) }
    if code == ENOMEM { return nil }
    try LMDBError.check(code, "opening")
    // LMDB lets other programs inherit the file. After a restart for a repair, deleting it would free no space.
    var descriptor: Int32 = -1
    if mdb_env_get_fd(environment, &descriptor) == 0 { _ = fcntl(descriptor, F_SETFD, FD_CLOEXEC) }
    return environment
  }

  /// Releases the pages of the file that were read, because they count as memory of the process. The system's cache
  /// still has them.
  func trim() {
    // The map cannot change during a read transaction.
    guard let reading = try? waitToBegin() else { return }
    defer { reading.end() }
    guard let bytes = map.withLock({ $0.bytes }) else { return }
    madvise(UnsafeMutableRawPointer(mutating: bytes.baseAddress), bytes.count, Int32(MADV_DONTNEED))
  }

  func extent() throws(StoreError) -> StateExtent {
    let reading = try waitToBegin()
    defer { reading.end() }
    return try readHeader(reading.keys).extent
  }

  func beginReading() throws(StoreError) -> (any StateReading)? { try begin() }

  func waitUntilReadable() {
    let stripe = readers.currentIndex
    _ = readersChanged.wait { _ in readers.with(stripe) { $0.isClosed || $0.isDamaged || $0.hasCapacity ? () : nil } }
  }

  private func waitToBegin() throws(StoreError) -> LMDBReading {
    while true {
      if let reading = try begin() { return reading }
      waitUntilReadable()
    }
  }

  /// Nil if readers have to wait.
  private func begin() throws(StoreError) -> LMDBReading? {
    let stripe = readers.currentIndex
    guard let admission = admit(stripe) else { return nil }
    let idle = try admission.get()
    do throws(StoreError) {
      if let idle {
        try LMDBError.check(mdb_txn_renew(idle.keys.transaction), "reading")
        return idle
      }
      var transaction: OpaquePointer?
      try LMDBError.check(mdb_txn_begin(environment, nil, UInt32(MDB_RDONLY), &transaction), "reading")
      guard let transaction else { throw .unavailable("LMDB returned no transaction") }
      return LMDBReading(
        SlicedKeys(transaction: transaction, table: table, sliceBytes: sliceBytes), of: self, stripe: stripe)
    } catch {
      idle?.discard()
      release(stripe, idle: nil)
      throw error
    }
  }

  /// Nil if readers have to wait. An idle transaction belongs to the new reader.
  private func admit(_ stripe: Int) -> Result<LMDBReading?, StoreError>? {
    readers.with(stripe) { readers in
      if readers.isClosed { return .failure(.unavailable("the store is closed")) }
      if readers.isDamaged { return .failure(Self.refusal) }
      guard readers.hasCapacity else { return nil }
      readers.active += 1
      return .success(readers.idle.popLast())
    }
  }

  private func release(_ stripe: Int, idle: LMDBReading?) {
    let hasWaiters = readers.with(stripe) { readers in
      let wasFull = readers.active == Self.readerLimit
      readers.active -= 1
      if let idle { readers.idle.append(idle) }
      return wasFull || readers.isBlocked || readers.isClosed
    }
    if hasWaiters { readersChanged.update { _ in } }
  }

  fileprivate func didEnd(_ reading: LMDBReading) { release(reading.stripe, idle: reading) }

  /// Returns when no reader is left. The caller must prevent new ones.
  private func waitForReaders() {
    _ = readersChanged.wait { _ -> Void? in
      var active = 0
      readers.forEach { active += $0.active }
      return active == 0 ? () : nil
    }
  }

  /// True when all readers have ended that began before this call. New ones go on.
  func waitForOlderReaders(atMost limit: TimeSpan) -> Bool {
    var busy = Array(0..<Striped<Readers>.count)
    for _ in 0...limit.nanoseconds / 1_000_000 {
      busy.removeAll { stripe in readers.with(stripe) { $0.active == 0 } }
      if busy.isEmpty { return true }
      usleep(1000)
    }
    return false
  }

  /// Idle transactions refer to the current map.
  private func discardIdle() {
    readers.forEach { readers in
      for reading in readers.idle { reading.discard() }
      readers.idle = []
    }
  }

  func advance(by changes: Changes, to position: LogPosition) throws(StoreError) {
    do throws(StoreError) { try apply(changes, upTo: position, partSize: partSize) } catch {
      guard error == .full else { throw error }
      // A transaction copies each page that it changes, so smaller ones need less space.
      try apply(changes, upTo: position, partSize: min(partSize, 16))
    }
  }

  private func apply(_ changes: Changes, upTo position: LogPosition, partSize: Int) throws(StoreError) {
    if damage != nil { throw Self.refusal }
    do throws(StoreError) {
      while try !tryApply(changes, upTo: position, partSize: partSize) { try growMap() }
    } catch {
      note(error)
      throw damage == nil && isDiskFull() ? .full : error
    }
  }

  /// LMDB reports a write that a full disk interrupted as an input/output error.
  private func isDiskFull() -> Bool {
    var status = statvfs()
    return statvfs(folder, &status) == 0 && UInt64(status.f_bavail) * UInt64(status.f_frsize) < 1 << 20
  }

  /// False if the map is too small.
  private func tryApply(_ changes: Changes, upTo position: LogPosition, partSize: Int) throws(StoreError) -> Bool {
    if map.withLock({ $0.isInvalid }) { throw Self.invalidMap }
    var part = try Part(of: self)
    part.header.extent.beginStep(to: position.index)
    do throws(StoreError) {
      try changes.deletedPrefixes.forEach { prefix, _ throws(StoreError) in
        try part.keys.deleteAll(beginningWith: prefix)
      }
      try changes.entries.forEach { key, value throws(StoreError) in
        if part.count == partSize {
          try part.commit()
          part = try Part(of: self)
        }
        try part.apply(key, value)
      }
      part.header.extent.completeStep(at: position)
      try part.commit()
    } catch {
      part.abort()
      if error == LMDBError.mapIsFull { return false }
      throw error
    }
    return true
  }

  /// The changes of one transaction.
  private struct Part {
    let keys: SlicedKeys
    var header: StateHeader
    private(set) var count = 0
    private var isOpen = true

    init(of state: LMDBState) throws(StoreError) {
      var newTransaction: OpaquePointer?
      try LMDBError.check(mdb_txn_begin(state.environment, nil, 0, &newTransaction), "writing")
      guard let newTransaction else { throw .unavailable("LMDB returned no transaction") }
      keys = SlicedKeys(
        transaction: newTransaction, table: state.table, sliceBytes: state.sliceBytes, added: SlicedKeys.Sum())
      do throws(StoreError) { header = try state.readHeader(keys) } catch {
        mdb_txn_abort(newTransaction)
        throw error
      }
    }

    mutating func apply(_ key: [UInt8], _ value: StoredValue?) throws(StoreError) {
      count += 1
      guard let value else { return try keys.delete(key) }
      var layers = header.layers
      try keys.put(key, value) {
        layers += 1
        return layers
      }
      header.layers = layers
    }

    mutating func commit() throws(StoreError) {
      if let added = keys.added { header.checksum?.add(added.checksum) }
      let record = header.encoded
      try keys.store(StateHeader.key, count: record.count) { $0.copyBytes(from: record) }
      isOpen = false
      try LMDBError.check(mdb_txn_commit(keys.transaction), "writing")
    }

    /// Does nothing after `commit`, also if that failed.
    mutating func abort() {
      if isOpen { mdb_txn_abort(keys.transaction) }
      isOpen = false
    }
  }

  private func growMap() throws(StoreError) {
    readers.forEach { $0.isBlocked = true }
    defer {
      readers.forEach { $0.isBlocked = false }
      readersChanged.update { _ in }
    }
    waitForReaders()
    try map.withLock { map throws(StoreError) in
      let size = map.size * 2
      // LMDB releases the old map before it requests the new one, so check the address space first.
      guard StateMapping.hasAddressSpace(for: size) else {
        throw .unavailable("there is no address space for a larger state database; raise the limit (ulimit -v)")
      }
      discardIdle()
      let code = mdb_env_set_mapsize(environment, size)
      guard code == 0 else {
        map.bytes = nil
        map.isInvalid = true
        readers.forEach { $0.isClosed = true }
        throw Self.invalidMap
      }
      map.size = size
      map.bytes = StateMapping.unlocked(of: folder)
    }
  }

  private static let invalidMap = StoreError.unavailable(
    "the state database could not be mapped again; restart the server")

  private func readHeader(_ keys: SlicedKeys) throws(StoreError) -> StateHeader {
    let stored = try keys.lookUp(StateHeader.key) { StateHeader($0) }
    var header = stored ?? StateHeader()
    header.checksum = header.checksum ?? (stored == nil ? StateChecksum() : initialChecksum)
    return header
  }

  // MARK: Damage and size

  var damage: String? { isDamaged.load(ordering: .acquiring) ? findings.withLock { $0.damage } : nil }
  /// Whether the whole file has been checked since it was opened.
  var isChecked: Bool { findings.withLock { $0.isChecked } }

  /// After damage, the state is neither read nor written.
  func note(_ error: StoreError) {
    guard case .damaged(let text) = error else { return }
    findings.withLock { $0.damage = $0.damage ?? text }
    isDamaged.store(true, ordering: .releasing)
    readers.forEach { $0.isDamaged = true }
  }

  fileprivate func noting<R>(_ body: () throws(StoreError) -> R) throws(StoreError) -> R {
    do throws(StoreError) { return try body() } catch {
      note(error)
      throw error
    }
  }

  /// Reads the whole file. Nil if that was interrupted.
  /// - Parameter shouldContinue: gets the number of bytes that are read next.
  func check(_ shouldContinue: @escaping (Int) -> Bool) throws(StoreError) -> StateFile.Contents? {
    let reading = try waitToBegin()
    defer { reading.end() }
    return try checkWhileReading { [self] count in
      // Others wait for this reader.
      readers.with(0) { !$0.isClosed && !$0.isBlocked && !$0.isDamaged } && shouldContinue(count)
    }
  }

  fileprivate func checkWhileReading(_ shouldContinue: @escaping (Int) -> Bool) throws(StoreError) -> StateFile
    .Contents?
  {
    try noting { () throws(StoreError) -> StateFile.Contents? in
      guard let file = try StateFile.read(descriptor, path: folder + "/data.mdb") else { return StateFile.Contents() }
      file.shouldContinue = shouldContinue
      let contents = try file.check(expecting: initialChecksum)
      if contents != nil { findings.withLock { $0.isChecked = true } }
      return contents
    }
  }

  var descriptor: Int32 {
    var descriptor: Int32 = -1
    mdb_env_get_fd(environment, &descriptor)
    return descriptor
  }

  var byteCount: Int { usage.live }

  var usage: Usage {
    guard let reading = try? waitToBegin() else { return Usage() }
    defer { reading.end() }
    var tree = MDB_stat()
    var file = stat()
    guard mdb_stat(reading.keys.transaction, table, &tree) == 0, fstat(descriptor, &file) == 0 else { return Usage() }
    // LMDB does not check these counts.
    let pages = Int(clamping: tree.ms_branch_pages &+ tree.ms_leaf_pages &+ tree.ms_overflow_pages)
    let live = max(0, min(pages, Int(file.st_size) / Int(tree.ms_psize))) * Int(tree.ms_psize)
    return Usage(live: live, allocated: Int(file.st_blocks) * 512, fileSize: Int(file.st_size))
  }

  func close() {
    if isClosing.exchange(true, ordering: .relaxed) { return }
    readers.forEach { $0.isClosed = true }
    readersChanged.update { _ in }
    waitForReaders()
    discardIdle()
    mdb_env_close(environment)
  }
}

/// A read transaction with its cursor. The next reader reuses it.
private final class LMDBReading: StateReading, @unchecked Sendable {
  // Unchecked because one thread at a time uses it, and the mutexes of the state pass it on.
  let keys: SlicedKeys
  fileprivate let stripe: Int
  private let state: LMDBState
  private var cursor: OpaquePointer?
  private var cursorIsCurrent = false

  init(_ keys: SlicedKeys, of state: LMDBState, stripe: Int) {
    self.keys = keys
    self.stripe = stripe
    self.state = state
  }

  func value(_ key: [UInt8]) throws(StoreError) -> StoredValue? {
    try state.noting { () throws(StoreError) in try keys.value(key) }
  }

  func firstKey(from start: [UInt8]) throws(StoreError) -> [UInt8]? {
    try state.noting { () throws(StoreError) in try keys.firstKey(from: start, cursor: try currentCursor()) }
  }

  func entries(from start: [UInt8]) throws(StoreError) -> [StateEntry] {
    try state.noting { () throws(StoreError) in try keys.entries(from: start, cursor: try currentCursor()) }
  }

  func verify(atMost limit: TimeSpan?) throws(StoreError) -> Bool {
    let end = limit.map { Deadline(after: $0) } ?? .never
    return try Blocking.run { () throws(StoreError) in
      try state.checkWhileReading { _ in !end.hasPassed } != nil
    }
  }

  private func currentCursor() throws(StoreError) -> OpaquePointer {
    if let cursor {
      if !cursorIsCurrent { try LMDBError.check(mdb_cursor_renew(keys.transaction, cursor), "reading") }
      cursorIsCurrent = true
      return cursor
    }
    let opened = try keys.openCursor()
    cursor = opened
    cursorIsCurrent = true
    return opened
  }

  func end() {
    mdb_txn_reset(keys.transaction)
    cursorIsCurrent = false
    state.didEnd(self)
  }

  func discard() {
    if let cursor { mdb_cursor_close(cursor) }
    mdb_txn_abort(keys.transaction)
  }
}
