internal import Primitives
internal import StorageAPI

/// A state with layers of changes above it, newest first.
struct LayeredView {
  var layers: [Changes]
  var state: any StateReading

  func value(_ key: [UInt8]) throws(StoreError) -> StoredValue? {
    for layer in layers {
      switch layer.find(key) {
      case .value(let value): return value
      case .deleted: return nil
      case .notFound: continue
      }
    }
    return try state.value(key)
  }

  /// The same view for one reader of all entries in order.
  var readingAhead: LayeredView { LayeredView(layers: layers, state: ReadAhead(state)) }

  /// Visits all keys in order.
  func forEach(_ body: (_ key: [UInt8], _ value: StoredValue) throws -> Void) throws {
    let view = readingAhead
    var keys = OrderedKeys(view)
    var next = try keys.first(from: [])
    while let key = next {
      guard let value = try view.value(key) else {
        throw StoreError.damaged("the state database is damaged near the key \(SlicedKeys.name(of: [0] + key)).")
      }
      try body(key, value)
      next = try keys.first(from: key + [0])
    }
  }
}

enum KeyRange {
  /// The smallest key after all keys with the prefix. Nil if there is none.
  static func end(ofPrefix prefix: [UInt8]) -> [UInt8]? {
    var end = prefix
    while let last = end.popLast() {
      if last < 0xFF { return end + [last + 1] }
    }
    return nil
  }
}
