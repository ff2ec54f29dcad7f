internal import CLMDB
internal import Consensus
internal import Glibc
internal import Primitives
internal import StorageAPI
internal import Synchronization

/// The state database, an LMDB table. Each step is one transaction. LMDB syncs it before it becomes visible, so after a
/// crash, the database contains the last complete step.
final class LMDBState: StateStorage, @unchecked Sendable {
  // Unchecked because LMDB's handles are pointers. Any thread may use the environment, and only one thread uses a
  // transaction.
  private let environment: OpaquePointer
  private let table: MDB_dbi
  let folder: String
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

    var hasCapacity: Bool { !isBlocked && active < readerLimit }
  }

  /// For each carrier.
  private static let readerLimit = max(16, 1000 / Striped<Readers>.count)
  private static let maxReaders = readerLimit * Striped<Readers>.count + 16
  /// The key of the record with the position (16 bytes) and the number of the last layer (8).
  private static let header: [UInt8] = [2]

  /// - Parameters:
  ///   - mapBytes: reserves addresses, not memory or disk space. It grows if necessary.
  ///   - partSize: the maximum number of changes in a transaction. LMDB keeps the memory of its largest transaction,
  ///     some pages for each change.
  init(
    folder: String, mapBytes: Int = 64 << 30, sliceBytes: Int = SlicedKeys.largestSlice, partSize: Int = 1024
  ) throws(StoreError) {
    self.folder = folder
    self.partSize = max(1, partSize)
    self.sliceBytes = min(sliceBytes, SlicedKeys.largestSlice)
    guard mkdir(folder, 0o700) == 0 || errno == EEXIST else {
      throw FileError(operation: "creating folder \(folder)", code: errno).storeError
    }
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

  func position() throws(StoreError) -> LogPosition {
    let reading = try waitToBegin()
    defer { reading.end() }
    return try Self.readHeader(reading.keys).position
  }

  func beginReading() throws(StoreError) -> (any StateReading)? { try begin() }

  func waitUntilReadable() {
    let stripe = readers.currentIndex
    _ = readersChanged.wait { _ in readers.with(stripe) { $0.isClosed || $0.hasCapacity ? () : nil } }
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

  /// Idle transactions refer to the current map.
  private func discardIdle() {
    readers.forEach { readers in
      for reading in readers.idle { reading.discard() }
      readers.idle = []
    }
  }

  func advance(by changes: Changes, to position: LogPosition) throws(StoreError) {
    try apply(changes, upTo: position, partSize: partSize)
  }

  private func apply(_ changes: Changes, upTo position: LogPosition, partSize: Int) throws(StoreError) {
    do throws(StoreError) {
      while try !tryApply(changes, upTo: position, partSize: partSize) { try growMap() }
    } catch {
      throw error != .full && isDiskFull() ? .full : error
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
      part.position = position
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
    var position: LogPosition
    private var layers: UInt64
    private(set) var count = 0
    private var isOpen = true

    init(of state: LMDBState) throws(StoreError) {
      var newTransaction: OpaquePointer?
      try LMDBError.check(mdb_txn_begin(state.environment, nil, 0, &newTransaction), "writing")
      guard let newTransaction else { throw .unavailable("LMDB returned no transaction") }
      keys = SlicedKeys(transaction: newTransaction, table: state.table, sliceBytes: state.sliceBytes)
      do throws(StoreError) { (position, layers) = try LMDBState.readHeader(keys) } catch {
        mdb_txn_abort(newTransaction)
        throw error
      }
    }

    mutating func apply(_ key: [UInt8], _ value: StoredValue?) throws(StoreError) {
      count += 1
      guard let value else { return try keys.delete(key) }
      var layers = layers
      try keys.put(key, value) {
        layers += 1
        return layers
      }
      self.layers = layers
    }

    mutating func commit() throws(StoreError) {
      try keys.store(LMDBState.header, count: 24) { record in
        record.storeBytes(of: position.index.littleEndian, toByteOffset: 0, as: UInt64.self)
        record.storeBytes(of: position.term.littleEndian, toByteOffset: 8, as: UInt64.self)
        record.storeBytes(of: layers.littleEndian, toByteOffset: 16, as: UInt64.self)
      }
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

  private static func readHeader(_ keys: SlicedKeys) throws(StoreError) -> (position: LogPosition, layers: UInt64) {
    let stored = try keys.lookUp(header) { record -> (LogPosition, UInt64)? in
      guard let index = record.field(UInt64.self, at: 0), let term = record.field(UInt64.self, at: 8),
        let layers = record.field(UInt64.self, at: 16)
      else { return nil }
      return (LogPosition(index: index, term: term), layers)
    }
    return stored ?? (.start, 0)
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

  func value(_ key: [UInt8]) throws(StoreError) -> StoredValue? { try keys.value(key) }

  func firstKey(from start: [UInt8]) throws(StoreError) -> [UInt8]? {
    try keys.firstKey(from: start, cursor: try currentCursor())
  }

  func entries(from start: [UInt8]) throws(StoreError) -> [StateEntry] {
    try keys.entries(from: start, cursor: try currentCursor())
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
