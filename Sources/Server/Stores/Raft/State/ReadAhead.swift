internal import Primitives
internal import StorageAPI

/// Reads a state in large steps, for readers that need its entries in order. Each key that it is asked for must not be
/// before the last one.
final class ReadAhead: StateReading {
  private let state: any StateReading
  private var entries: [StateEntry] = []
  /// The first entry that is not before the last requested key.
  private var next = 0

  init(_ state: any StateReading) { self.state = state }

  func firstKey(from start: [UInt8]) throws(StoreError) -> [UInt8]? {
    while next < entries.count, KeyOrder.isBefore(entries[next].key, start) { next += 1 }
    if next == entries.count {
      entries = try state.entries(from: start)
      next = 0
    }
    return try entries.isEmpty ? state.firstKey(from: start) : entries[next].key
  }

  func value(_ key: [UInt8]) throws(StoreError) -> StoredValue? {
    if next < entries.count, entries[next].key == key { return entries[next].value }
    return try state.value(key)
  }

  func entries(from start: [UInt8]) throws(StoreError) -> [StateEntry] { try state.entries(from: start) }

  func end() { state.end() }
}
