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
      throw .damaged("a layer of long keys is missing in the state database")
    }
    return keyPart.dropLast() + rest
  }

  private static let entriesBytes = 64 << 10

  /// The entries at or after `start` until there are 64 KiB of them, or until a long key.
  func entries(from start: [UInt8], cursor: OpaquePointer) throws(StoreError) -> [StateEntry] {
    guard start.count <= sliceBytes else { return [] }
    var entries: [StateEntry] = []
    var size = 0
    var data = MDB_val()
    let code = withKey(record(Self.root, start[...])) { key in
      var code = mdb_cursor_get(cursor, key, &data, MDB_SET_RANGE)
      while code == 0, size < Self.entriesBytes {
        let record = UnsafeRawBufferPointer(start: key.pointee.mv_data, count: key.pointee.mv_size)
        let content = UnsafeRawBufferPointer(start: data.mv_data, count: data.mv_size)
        guard record.first == 0, record.count <= 1 + sliceBytes, let index = content.field(UInt64.self, at: 0) else {
          break
        }
        entries.append((Array(record.dropFirst()), StoredValue(bytes: Array(content.dropFirst(8)), index: index)))
        size += record.count + content.count
        code = mdb_cursor_get(cursor, key, &data, MDB_NEXT)
      }
      return code
    }
    if code != MDB_NOTFOUND { try LMDBError.check(code, "reading") }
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
    if code == MDB_NOTFOUND { return nil }
    try LMDBError.check(code, "reading")
    guard let result = body(UnsafeRawBufferPointer(start: data.mv_data, count: data.mv_size)) else {
      throw .damaged("a record of the state database is truncated")
    }
    return result
  }

  /// The first record of the layer at or after `record`: its part of the key, and the number if it is a link.
  private func seek(
    _ record: [UInt8], in layer: UInt64, cursor: OpaquePointer
  ) throws(StoreError) -> (keyPart: [UInt8], target: UInt64?)? {
    let layerBytes = layer == Self.root ? 1 : 9
    var data = MDB_val()
    var keyPart: [UInt8]?
    let code = withKey(record) { key in
      let code = mdb_cursor_get(cursor, key, &data, MDB_SET_RANGE)
      let found = UnsafeRawBufferPointer(start: key.pointee.mv_data, count: key.pointee.mv_size)
      if code == 0, found.prefix(layerBytes).elementsEqual(record.prefix(layerBytes)) {
        keyPart = Array(found.dropFirst(layerBytes))
      }
      return code
    }
    if code == MDB_NOTFOUND { return nil }
    try LMDBError.check(code, "reading")
    guard let keyPart else { return nil }
    return (keyPart, UnsafeRawBufferPointer(start: data.mv_data, count: data.mv_size).field(UInt64.self, at: 0))
  }

  func store(_ record: [UInt8], count: Int, _ fill: (UnsafeMutableRawBufferPointer) -> Void) throws(StoreError) {
    var data = MDB_val(mv_size: count, mv_data: nil)
    let code = withKey(record) { key in mdb_put(transaction, table, key, &data, UInt32(MDB_RESERVE)) }
    try LMDBError.check(code, "writing")
    fill(UnsafeMutableRawBufferPointer(start: data.mv_data, count: count))
  }

  private func remove(_ record: [UInt8]) throws(StoreError) -> Bool {
    let code = withKey(record) { key in mdb_del(transaction, table, key, nil) }
    if code == MDB_NOTFOUND { return false }
    try LMDBError.check(code, "deleting")
    return true
  }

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
      throw .damaged(
        "\(operation) the state database failed: \(String(cString: mdb_strerror(code))). Check the disk. Then restore the newest snapshot"
          + " into an empty folder, or empty this folder and join the node to its cluster again.")
    default: throw .unavailable("\(operation) the state database failed: \(String(cString: mdb_strerror(code)))")
    }
  }
}
