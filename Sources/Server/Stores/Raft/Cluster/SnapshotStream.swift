internal import Consensus
internal import Primitives
internal import StorageAPI

/// A whole state on its way to another node:
///
///      0  8  "COFFERSN"
///      8  4  version, 1
///     12  4  zero
///     16  8  index of the last entry in the state
///     24  8  its term
///     32     for each key: length of the key (4), length of the value (4), index of the commit that wrote it (8), key,
///            value
///            at the end: 2³² - 1 (4), zero (4), number of keys (8)
enum SnapshotStream {
  fileprivate static let headerSize = 32
  fileprivate static let magic = Array("COFFERSN".utf8)
  private static let partSize = 256 << 10

  static func write(
    _ view: LayeredView, at position: LogPosition, to output: ([UInt8]) throws -> Void
  ) throws {
    // The receiver does not wait long for the first bytes. The check of a large state is faster after it was read.
    let isVerified = try view.state.verify(atMost: .seconds(15))
    var part = magic
    part.appendField(UInt32(1))
    part.appendField(UInt32(0))
    part.appendField(position.index)
    part.appendField(position.term)
    var count: UInt64 = 0
    try view.forEach { key, value in
      part.appendField(UInt32(key.count))
      part.appendField(UInt32(value.bytes.count))
      part.appendField(value.index)
      part += key
      part += value.bytes
      count += 1
      if part.count >= partSize {
        try output(part)
        part = []
      }
    }
    if !isVerified { _ = try view.state.verify(atMost: nil) }
    part.appendField(UInt32.max)
    part.appendField(UInt32(0))
    part.appendField(count)
    try output(part)
  }
}

/// Reads a `SnapshotStream` while it arrives.
struct SnapshotStreamReader {
  private var buffer: [UInt8] = []
  private var count: UInt64 = 0
  private var lastKey: [UInt8]?
  private(set) var position: LogPosition?
  private(set) var isComplete = false

  /// Adds bytes, and returns the values that are complete now.
  mutating func read(_ bytes: ArraySlice<UInt8>) throws(StoreError) -> Changes {
    buffer += bytes
    var changes = Changes()
    var at = 0
    defer { buffer.removeFirst(at) }
    if position == nil {
      guard buffer.count >= SnapshotStream.headerSize else { return changes }
      position = try header()
      at = SnapshotStream.headerSize
    }
    while !isComplete, let item = item(at: at) {
      switch item {
      case .value(let key, let value, let size):
        if let lastKey, !KeyOrder.isBefore(lastKey, key) { throw Self.damaged }
        lastKey = key
        changes.copy(key, value)
        count += 1
        at += size
      case .end(let announced):
        guard announced == count, buffer.count == at + 16 else { throw Self.damaged }
        isComplete = true
        at = buffer.count
      }
    }
    return changes
  }

  private enum Item {
    case value([UInt8], StoredValue, size: Int)
    case end(count: UInt64)
  }

  /// Nil if the item has not arrived completely.
  private func item(at offset: Int) -> Item? {
    buffer.withUnsafeBytes { bytes -> Item? in
      guard let keyLength = bytes.field(UInt32.self, at: offset),
        let valueLength = bytes.field(UInt32.self, at: offset + 4), let index = bytes.field(UInt64.self, at: offset + 8)
      else { return nil }
      if keyLength == .max { return .end(count: index) }
      guard let key = bytes.bytes(at: offset + 16, count: Int(keyLength)),
        let value = bytes.bytes(at: offset + 16 + key.count, count: Int(valueLength))
      else { return nil }
      return .value(
        Array(key), StoredValue(bytes: Array(value), index: index), size: 16 + key.count + value.count)
    }
  }

  private func header() throws(StoreError) -> LogPosition {
    let fields = buffer.withUnsafeBytes { bytes -> LogPosition? in
      guard bytes.field(UInt32.self, at: 8) == 1, let index = bytes.field(UInt64.self, at: 16), index > 0,
        let term = bytes.field(UInt64.self, at: 24), term > 0
      else { return nil }
      return LogPosition(index: index, term: term)
    }
    guard let fields, buffer.starts(with: SnapshotStream.magic) else { throw Self.damaged }
    return fields
  }

  private static let damaged = StoreError.unavailable("the other node sent a damaged snapshot")
}
