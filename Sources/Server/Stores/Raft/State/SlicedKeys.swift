internal import CLMDB
internal import Consensus
internal import Glibc
internal import Primitives
internal import StorageAPI

/// Stores keys of any length in byte order in an LMDB table, whose own keys have at most 511 bytes.
///
/// A short key is one record. A longer key is split: its first slice links to another layer, which stores the rest in
/// the same way. So keys with the same first slice stay together in the order:
///
///     layer, rest of the key                -> commit index (8), value
///     layer, first slice of the rest, 0x00  -> number of the layer below (8)
///
/// The first layer is written as 0x00. Others are written as 0x01 and their number (8 bytes, big-endian). A record
/// is a link if its part of the key is one byte longer than a slice.
struct SlicedKeys {
  let transaction: OpaquePointer
  let table: MDB_dbi
  let sliceBytes: Int
  /// What a write transaction has added to the checksum of the state.
  var added: Sum?

  final class Sum { var checksum = StateChecksum() }
  private typealias Bytes = UnsafeRawBufferPointer
  private typealias Record = (key: Bytes, value: Bytes)

  static let largestSlice = 500
  private static let root: UInt64 = 0

  func value(_ key: [UInt8]) throws(StoreError) -> StoredValue? {
    var layer = Self.root
    var rest = key[...]
    while rest.count > sliceBytes {
      guard let next = try link(layer, rest) else { return nil }
      layer = next
      rest = rest.dropFirst(sliceBytes)
    }
    return try lookUp(record(layer, rest)) { bytes in
      guard let index = bytes.field(UInt64.self, at: 0) else { return nil }
      return StoredValue(bytes: Array(bytes.dropFirst(8)), index: index)
    }
  }

  /// The first key at or after `start`.
  func firstKey(from start: [UInt8], cursor: OpaquePointer) throws(StoreError) -> [UInt8]? {
    try firstKey(in: Self.root, from: start[...], cursor: cursor)
  }

  private func firstKey(
    in layer: UInt64, from start: ArraySlice<UInt8>, cursor: OpaquePointer
  ) throws(StoreError) -> [UInt8]? {
    var from = record(layer, start)
    if start.count > sliceBytes {
      from = linkRecord(layer, start)
      if let below = try link(layer, start) {
        let slice = start.prefix(sliceBytes)
        let rest = try firstKey(in: below, from: start.dropFirst(sliceBytes), cursor: cursor)
        if let rest { return slice + rest }
        from.append(0)
      }
    }
    guard let (keyPart, target) = try seek(from, in: layer, cursor: cursor) else { return nil }
    guard keyPart.count > sliceBytes else { return keyPart }
    // A layer is removed together with its last key, so it is never empty.
    guard let target, let rest = try firstKey(in: target, from: [], cursor: cursor) else {
      throw .damaged("the state database is damaged: a layer of long keys is missing.")
    }
    return keyPart.dropLast() + rest
  }

  private static let entriesBytes = 64 << 10

  /// The entries at or after `start` until there are 64 KiB of them, or until a long key.
  func entries(from start: [UInt8], cursor: OpaquePointer) throws(StoreError) -> [StateEntry] {
    guard start.count <= sliceBytes else { return [] }
    var entries: [StateEntry] = []
    var size = 0
    let from = record(Self.root, start[...])
    guard try find(from, cursor) != nil else { return [] }
    var next = try move(cursor, MDB_SET_RANGE, from)
    while size < Self.entriesBytes, let (record, content) = next, record.first == 0, record.count <= 1 + sliceBytes {
      guard let index = content.field(UInt64.self, at: 0) else { throw Self.truncated(record) }
      entries.append((Array(record.dropFirst()), StoredValue(bytes: Array(content.dropFirst(8)), index: index)))
      size += record.count + content.count
      next = try move(cursor, MDB_NEXT)
      try Self.checkOrder(record, next?.key)
    }
    return entries
  }

  /// Writes a value and creates the missing layers. `newLayer` returns their numbers.
  func put(_ key: [UInt8], _ value: StoredValue, newLayer: () -> UInt64) throws(StoreError) {
    var layer = Self.root
    var rest = key[...]
    while rest.count > sliceBytes {
      if let below = try link(layer, rest) {
        layer = below
      } else {
        let below = newLayer()
        try store(linkRecord(layer, rest), count: 8) { $0.storeBytes(of: below.littleEndian, as: UInt64.self) }
        layer = below
      }
      rest = rest.dropFirst(sliceBytes)
    }
    try store(record(layer, rest), count: 8 + value.bytes.count) { record in
      record.storeBytes(of: value.index.littleEndian, as: UInt64.self)
      UnsafeMutableRawBufferPointer(rebasing: record[8...]).copyBytes(from: value.bytes)
    }
  }

  func delete(_ key: [UInt8]) throws(StoreError) {
    var layer = Self.root
    var rest = key[...]
    var links: [(record: [UInt8], below: UInt64)] = []
    while rest.count > sliceBytes {
      guard let below = try link(layer, rest) else { return }
      links.append((linkRecord(layer, rest), below))
      layer = below
      rest = rest.dropFirst(sliceBytes)
    }
    guard try remove(record(layer, rest)) else { return }
    guard !links.isEmpty else { return }
    let cursor = try openCursor()
    defer { mdb_cursor_close(cursor) }
    while let (link, below) = links.popLast() {
      if try seek(record(below, []), in: below, cursor: cursor) != nil { return }
      _ = try remove(link)
    }
  }

  func deleteAll(beginningWith prefix: [UInt8]) throws(StoreError) {
    let cursor = try openCursor()
    defer { mdb_cursor_close(cursor) }
    while let key = try firstKey(from: prefix, cursor: cursor), key.starts(with: prefix) { try delete(key) }
  }

  func openCursor() throws(StoreError) -> OpaquePointer {
    var cursor: OpaquePointer?
    try LMDBError.check(mdb_cursor_open(transaction, table, &cursor), "opening a cursor")
    guard let cursor else { throw .unavailable("LMDB returned no cursor") }
    return cursor
  }

  // MARK: Records

  private func record(_ layer: UInt64, _ keyPart: ArraySlice<UInt8>) -> [UInt8] {
    var record: [UInt8] = []
    record.reserveCapacity(10 + keyPart.count)
    if layer == Self.root {
      record.append(0)
    } else {
      record.append(1)
      withUnsafeBytes(of: layer.bigEndian) { record.append(contentsOf: $0) }
    }
    record += keyPart
    return record
  }

  private func linkRecord(_ layer: UInt64, _ rest: ArraySlice<UInt8>) -> [UInt8] {
    record(layer, rest.prefix(sliceBytes)) + [0]
  }

  private func link(_ layer: UInt64, _ rest: ArraySlice<UInt8>) throws(StoreError) -> UInt64? {
    try lookUp(linkRecord(layer, rest)) { $0.field(UInt64.self, at: 0) }
  }

  func lookUp<R>(_ record: [UInt8], _ body: (UnsafeRawBufferPointer) -> R?) throws(StoreError) -> R? {
    var data = MDB_val()
    let code = withKey(record) { key in mdb_get(transaction, table, key, &data) }
    if code == MDB_NOTFOUND {
      try confirmAbsence(of: record)
      return nil
    }
    try LMDBError.check(code, "reading")
    guard let result = body(Self.bytes(data)) else { throw Self.truncated(record) }
    return result
  }

  /// The first record of the layer at or after `record`: its part of the key, and the number if it is a link.
  private func seek(
    _ record: [UInt8], in layer: UInt64, cursor: OpaquePointer
  ) throws(StoreError) -> (keyPart: [UInt8], target: UInt64?)? {
    let layerBytes = layer == Self.root ? 1 : 9
    guard let (key, value) = try find(record, cursor), key.prefix(layerBytes).elementsEqual(record.prefix(layerBytes))
    else { return nil }
    return (Array(key.dropFirst(layerBytes)), value.field(UInt64.self, at: 0))
  }

  func store(_ record: [UInt8], count: Int, _ fill: (UnsafeMutableRawBufferPointer) -> Void) throws(StoreError) {
    var data = MDB_val(mv_size: count, mv_data: nil)
    // A new key needs only this search. For an existing one, it returns the old value.
    var code = withKey(record) { mdb_put(transaction, table, $0, &data, UInt32(MDB_RESERVE | MDB_NOOVERWRITE)) }
    if code == MDB_KEYEXIST {
      added?.checksum.subtract(record.withUnsafeBytes { StateChecksum(key: $0, value: Self.bytes(data)) })
      data = MDB_val(mv_size: count, mv_data: nil)
      code = withKey(record) { mdb_put(transaction, table, $0, &data, UInt32(MDB_RESERVE)) }
    }
    try LMDBError.check(code, "writing")
    fill(UnsafeMutableRawBufferPointer(start: data.mv_data, count: count))
    added?.checksum.add(record.withUnsafeBytes { StateChecksum(key: $0, value: Self.bytes(data)) })
  }

  private func remove(_ record: [UInt8]) throws(StoreError) -> Bool {
    guard try subtract(record) else {
      try confirmAbsence(of: record)
      return false
    }
    try LMDBError.check(withKey(record) { key in mdb_del(transaction, table, key, nil) }, "deleting")
    return true
  }

  /// Takes a record out of the checksum. False if there is none.
  private func subtract(_ record: [UInt8]) throws(StoreError) -> Bool {
    var data = MDB_val()
    let code = withKey(record) { key in mdb_get(transaction, table, key, &data) }
    if code == MDB_NOTFOUND { return false }
    try LMDBError.check(code, "reading")
    added?.checksum.subtract(record.withUnsafeBytes { StateChecksum(key: $0, value: Self.bytes(data)) })
    return true
  }

  // MARK: Searching in order

  /// The first record at or after `record`. A damaged key misleads a binary search, which then ends beside it or on
  /// the wrong side of a page's boundary. So two records on each side must be in order.
  private func find(_ record: [UInt8], _ cursor: OpaquePointer) throws(StoreError) -> Record? {
    let found = try move(cursor, MDB_SET_RANGE, record)
    if let found {
      let next = try move(cursor, MDB_NEXT)
      try Self.checkOrder(found.key, next?.key)
      _ = try move(cursor, next == nil ? MDB_LAST : MDB_PREV)
    }
    let previous = try move(cursor, found == nil ? MDB_LAST : MDB_PREV)?.key
    if let previous { try Self.checkOrder(try move(cursor, MDB_PREV)?.key, previous) }
    let isBetween = record.withUnsafeBytes { record in
      previous.map { Self.isBefore($0, record) } != false && found.map { Self.isBefore($0.key, record) } != true
    }
    guard isBetween else { throw .damaged("the state database is damaged near the key \(Self.name(of: record)).") }
    return found
  }

  private func confirmAbsence(of record: [UInt8]) throws(StoreError) {
    let cursor = try openCursor()
    defer { mdb_cursor_close(cursor) }
    _ = try find(record, cursor)
  }

  private func move(_ cursor: OpaquePointer, _ how: MDB_cursor_op, _ target: [UInt8] = []) throws(StoreError) -> Record?
  {
    var found = MDB_val()
    var data = MDB_val()
    let code = withKey(target) { key in
      defer { found = key.pointee }
      return mdb_cursor_get(cursor, key, &data, how)
    }
    if code == MDB_NOTFOUND { return nil }
    try LMDBError.check(code, "reading")
    return (Self.bytes(found), Self.bytes(data))
  }

  private static func checkOrder(_ first: Bytes?, _ second: Bytes?) throws(StoreError) {
    guard let first, let second, !isBefore(first, second) else { return }
    throw .damaged(
      "the state database is damaged: the keys \(name(of: first)) and \(name(of: second)) are out of order.")
  }

  static func isBefore(_ first: UnsafeRawBufferPointer, _ second: UnsafeRawBufferPointer) -> Bool {
    guard let one = first.baseAddress, let two = second.baseAddress else { return first.count < second.count }
    let order = memcmp(one, two, min(first.count, second.count))
    return order < 0 || (order == 0 && first.count < second.count)
  }

  /// The part of the key in a record, for messages.
  static func name(of record: some Collection<UInt8>) -> String {
    let part = record.dropFirst(record.first == 1 ? 9 : 1).prefix(largestSlice)
    return ((record.first == 1 ? "…" : "") + String(decoding: part, as: UTF8.self)).debugDescription
  }

  private static func truncated(_ record: some Collection<UInt8>) -> StoreError {
    .damaged("the state database is damaged: the record of the key \(name(of: record)) is invalid.")
  }

  private static func bytes(_ value: MDB_val) -> Bytes { Bytes(start: value.mv_data, count: value.mv_size) }

  private func withKey(_ record: [UInt8], _ body: (UnsafeMutablePointer<MDB_val>) -> Int32) -> Int32 {
    record.withUnsafeBytes { bytes in
      var key = MDB_val(mv_size: bytes.count, mv_data: UnsafeMutableRawPointer(mutating: bytes.baseAddress))
      return withUnsafeMutablePointer(to: &key, body)
    }
  }
}

/// Converts LMDB's error codes.
enum LMDBError {
  /// The map is too small. `LMDBState` handles this error itself.
  static let mapIsFull = StoreError.unavailable("the map of the state database is full")

  static func check(_ code: Int32, _ operation: String) throws(StoreError) {
    guard code != 0 else { return }
    switch code {
    case ENOSPC, EDQUOT: throw .full
    case MDB_MAP_FULL: throw mapIsFull
    case MDB_CORRUPTED, MDB_PAGE_NOTFOUND, MDB_INVALID, MDB_VERSION_MISMATCH, MDB_BAD_TXN:
      throw .damaged("the state database is damaged: \(String(cString: mdb_strerror(code))).")
    default: throw .unavailable("\(operation) the state database failed: \(String(cString: mdb_strerror(code)))")
    }
  }
}
