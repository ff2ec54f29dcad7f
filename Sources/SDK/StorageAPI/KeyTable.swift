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
    var keys: PackedKeys
    @usableFromInline
    var values: [Value]

    @inlinable
    init(keys: PackedKeys, values: [Value]) {
      self.keys = keys
      self.values = values
    }
  }

  /// Where a key is, or would be inserted. `index` can be the end of the chunk.
  @usableFromInline
  typealias Position = (chunk: Int, index: Int, isFound: Bool)

  // No chunk is empty. All keys of a chunk are smaller than those of the next one.
  @usableFromInline
  var chunks: [Chunk] = []
  /// One key between each two chunks: after all keys of the first, and not after any key of the second.
  @usableFromInline
  var separators: PackedKeys = PackedKeys()
  @usableFromInline
  var total = 0
  @usableFromInline
  let chunkLimit: Int

  @inlinable public var count: Int { total }

  /// - Parameter chunkLimit: only affects speed. Tests use a small one.
  @inlinable
  public init(chunkLimit: Int = 128) { self.chunkLimit = max(2, chunkLimit) }

  @inlinable
  public var isEmpty: Bool { count == 0 }

  @inlinable
  public subscript(key: [UInt8]) -> Value? {
    guard let at = key.withUnsafeBufferPointer({ position(of: $0) }), at.isFound else { return nil }
    return chunks[at.chunk].values[at.index]
  }

  /// The first key at or after `key`, and its value.
  @inlinable
  public func first(from key: [UInt8]) -> (key: [UInt8], value: Value)? {
    guard let at = key.withUnsafeBufferPointer({ position(of: $0) }) else { return nil }
    if at.index < chunks[at.chunk].values.count { return entry(at.index, of: at.chunk) }
    return at.chunk + 1 < chunks.count ? entry(0, of: at.chunk + 1) : nil
  }

  /// The last key at or before `key`, and its value.
  @inlinable
  public func last(upTo key: [UInt8]) -> (key: [UInt8], value: Value)? {
    guard let at = key.withUnsafeBufferPointer({ position(of: $0) }) else { return nil }
    if at.isFound { return entry(at.index, of: at.chunk) }
    if at.index > 0 { return entry(at.index - 1, of: at.chunk) }
    return at.chunk > 0 ? entry(chunks[at.chunk - 1].values.count - 1, of: at.chunk - 1) : nil
  }

  /// Returns the previous value.
  @discardableResult
  @inlinable
  public mutating func set(_ key: [UInt8], _ value: Value) -> Value? {
    key.withUnsafeBufferPointer { set(copying: $0, value) }
  }

  /// Returns the previous value.
  @inlinable
  public mutating func set(copying key: UnsafeBufferPointer<UInt8>, _ value: Value) -> Value? {
    let at: Position = position(of: key) ?? (0, 0, false)
    if at.isFound {
      let old = chunks[at.chunk].values[at.index]
      chunks[at.chunk].values[at.index] = value
      return old
    }
    if chunks.isEmpty { chunks.append(Chunk(keys: PackedKeys(), values: [])) }
    chunks[at.chunk].keys.insert(key, at: at.index)
    chunks[at.chunk].values.insert(value, at: at.index)
    total += 1
    if chunks[at.chunk].values.count > chunkLimit { split(at.chunk) }
    return nil
  }

  @discardableResult
  @inlinable
  public mutating func remove(_ key: [UInt8]) -> Value? {
    guard let at = key.withUnsafeBufferPointer({ position(of: $0) }), at.isFound else { return nil }
    chunks[at.chunk].keys.remove(at: at.index)
    let old = chunks[at.chunk].values.remove(at: at.index)
    total -= 1
    if chunks[at.chunk].values.isEmpty {
      chunks.remove(at: at.chunk)
      if !chunks.isEmpty { separators.remove(at: max(0, at.chunk - 1)) }
    }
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
      for (index, value) in chunk.values.enumerated() { try body(chunk.keys[index], value) }
    }
  }

  /// Nil if the table is empty.
  @inlinable
  func position(of key: UnsafeBufferPointer<UInt8>) -> Position? {
    if chunks.isEmpty { return nil }
    let (separator, isSeparator): (Int, Bool) = separators.search(key)
    let chunk = isSeparator ? separator + 1 : separator
    let (index, isFound): (Int, Bool) = chunks[chunk].keys.search(key)
    return (chunk, index, isFound)
  }

  @inlinable
  func entry(_ index: Int, of chunk: Int) -> (key: [UInt8], value: Value) {
    (chunks[chunk].keys[index], chunks[chunk].values[index])
  }

  @inlinable
  mutating func split(_ chunk: Int) {
    let half = chunks[chunk].values.count / 2
    let upper = Chunk(keys: chunks[chunk].keys.split(at: half), values: Array(chunks[chunk].values[half...]))
    chunks[chunk].values.removeSubrange(half...)
    chunks.insert(upper, at: chunk + 1)
    upper.keys[0].withUnsafeBufferPointer { separators.insert($0, at: chunk) }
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
