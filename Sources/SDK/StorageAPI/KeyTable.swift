internal import Glibc
internal import Primitives

/// A sorted table of keys with values, in byte order. Lookups use a binary search. A change moves the entries of one
/// chunk at most.
///
/// Keys are bytes and not `String`, because `String` treats canonically equivalent keys as equal, and sorts
/// differently.
///
/// Public, so that the compiler specialises it for the stores.
public struct KeyTable<Value> {
  @usableFromInline
  struct Chunk {
    @usableFromInline
    var keys: [[UInt8]]
    @usableFromInline
    var values: [Value]

    @inlinable
    init(keys: [[UInt8]], values: [Value]) {
      self.keys = keys
      self.values = values
    }
  }

  // No chunk is empty. All keys of a chunk are smaller than those of the next one.
  @usableFromInline
  var chunks: [Chunk] = []
  @usableFromInline
  var total = 0
  @usableFromInline
  let chunkLimit: Int

  @inlinable public var count: Int { total }

  /// - Parameter chunkLimit: only affects speed. Tests use a small one.
  @inlinable
  public init(chunkLimit: Int = 256) { self.chunkLimit = max(2, chunkLimit) }

  @inlinable
  public var isEmpty: Bool { count == 0 }

  @inlinable
  public subscript(key: [UInt8]) -> Value? {
    let chunk = chunkIndex(key)
    guard chunk < chunks.count else { return nil }
    let index = Self.lowerBound(chunks[chunk].keys, key)
    guard index < chunks[chunk].keys.count, KeyOrder.areEqual(chunks[chunk].keys[index], key) else { return nil }
    return chunks[chunk].values[index]
  }

  /// The first key at or after `key`, and its value.
  @inlinable
  public func first(from key: [UInt8]) -> (key: [UInt8], value: Value)? {
    var chunk = chunkIndex(key)
    guard chunk < chunks.count else { return nil }
    var index = Self.lowerBound(chunks[chunk].keys, key)
    if index == chunks[chunk].keys.count {
      chunk += 1
      index = 0
    }
    guard chunk < chunks.count else { return nil }
    return (chunks[chunk].keys[index], chunks[chunk].values[index])
  }

  /// The last key at or before `key`, and its value.
  @inlinable
  public func last(upTo key: [UInt8]) -> (key: [UInt8], value: Value)? {
    let chunk = chunkIndex(key)
    guard chunk < chunks.count else { return nil }
    var index = Self.lowerBound(chunks[chunk].keys, key)
    if index == chunks[chunk].keys.count || !KeyOrder.areEqual(chunks[chunk].keys[index], key) { index -= 1 }
    guard index >= 0 else { return nil }
    return (chunks[chunk].keys[index], chunks[chunk].values[index])
  }

  /// Returns the previous value.
  @discardableResult
  @inlinable
  public mutating func set(_ key: [UInt8], _ value: Value) -> Value? {
    guard !chunks.isEmpty else {
      chunks.append(Chunk(keys: [key], values: [value]))
      total = 1
      return nil
    }
    let chunk = chunkIndex(key)
    let index = Self.lowerBound(chunks[chunk].keys, key)
    if index < chunks[chunk].keys.count, KeyOrder.areEqual(chunks[chunk].keys[index], key) {
      let old = chunks[chunk].values[index]
      chunks[chunk].values[index] = value
      return old
    }
    chunks[chunk].keys.insert(key, at: index)
    chunks[chunk].values.insert(value, at: index)
    total += 1
    if chunks[chunk].keys.count > chunkLimit { split(chunk) }
    return nil
  }

  @discardableResult
  @inlinable
  public mutating func remove(_ key: [UInt8]) -> Value? {
    let chunk = chunkIndex(key)
    guard chunk < chunks.count else { return nil }
    let index = Self.lowerBound(chunks[chunk].keys, key)
    guard index < chunks[chunk].keys.count, KeyOrder.areEqual(chunks[chunk].keys[index], key) else { return nil }
    chunks[chunk].keys.remove(at: index)
    let old = chunks[chunk].values.remove(at: index)
    total -= 1
    if chunks[chunk].keys.isEmpty { chunks.remove(at: chunk) }
    return old
  }

  /// Removes every key that begins with `prefix`, and calls `removed` for each.
  @inlinable
  public mutating func removeAll(beginningWith prefix: [UInt8], removed: ([UInt8], Value) -> Void = { _, _ in }) {
    while let next = first(from: prefix), next.key.starts(with: prefix) {
      remove(next.key)
      removed(next.key, next.value)
    }
  }

  /// Visits all keys in order.
  @inlinable
  public func forEach<E: Error>(_ body: ([UInt8], Value) throws(E) -> Void) throws(E) {
    for chunk in chunks {
      for (index, key) in chunk.keys.enumerated() { try body(key, chunk.values[index]) }
    }
  }

  /// The last chunk whose first key is not after `key`, or the first chunk.
  @inlinable
  func chunkIndex(_ key: [UInt8]) -> Int {
    var low = 0
    var high = chunks.count
    while low < high {
      let middle = (low + high) / 2
      if KeyOrder.isBefore(key, chunks[middle].keys[0]) { high = middle } else { low = middle + 1 }
    }
    return max(0, low - 1)
  }

  @inlinable
  mutating func split(_ chunk: Int) {
    let half = chunks[chunk].keys.count / 2
    let upper = Chunk(keys: Array(chunks[chunk].keys[half...]), values: Array(chunks[chunk].values[half...]))
    chunks[chunk].keys.removeSubrange(half...)
    chunks[chunk].values.removeSubrange(half...)
    chunks.insert(upper, at: chunk + 1)
  }

  @inlinable
  static func lowerBound(_ keys: [[UInt8]], _ key: [UInt8]) -> Int {
    var low = 0
    var high = keys.count
    while low < high {
      let middle = (low + high) / 2
      if KeyOrder.isBefore(keys[middle], key) { low = middle + 1 } else { high = middle }
    }
    return low
  }
}

extension KeyTable: Sendable where Value: Sendable {}
extension KeyTable.Chunk: Sendable where Value: Sendable {}

/// The order of keys: by bytes. A prefix comes before longer keys.
public enum KeyOrder {
  /// True if `a` comes before `b`.
  public static func isBefore(_ a: [UInt8], _ b: [UInt8]) -> Bool {
    let order = comparePrefixes(a, b)
    return order < 0 || (order == 0 && a.count < b.count)
  }

  /// The same as `==`, but faster.
  public static func areEqual(_ a: [UInt8], _ b: [UInt8]) -> Bool { a.count == b.count && comparePrefixes(a, b) == 0 }

  /// The same as `key.starts(with: prefix)`, but faster.
  public static func isPrefix(_ prefix: [UInt8], of key: [UInt8]) -> Bool {
    key.count >= prefix.count && comparePrefixes(prefix, key) == 0
  }

  /// Compares the bytes up to the shorter length.
  private static func comparePrefixes(_ a: [UInt8], _ b: [UInt8]) -> Int32 {
    a.withUnsafeBufferPointer { x in
      b.withUnsafeBufferPointer { y -> Int32 in
        guard let p = x.baseAddress, let q = y.baseAddress else { return 0 }
        return memcmp(p, q, min(x.count, y.count))
      }
    }
  }
}
