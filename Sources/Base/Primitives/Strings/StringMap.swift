/// The key of a `StringMap`: a string that is compared and hashed by its UTF-8 bytes.
// swift-format-ignore: AllPublicDeclarationsHaveDocumentation
public struct ByteKey: Hashable, Sendable {
  public let string: String

  @inlinable
  public init(_ string: String) { self.string = string }

  @inlinable
  public static func == (a: ByteKey, b: ByteKey) -> Bool { a.string.hasSameBytes(as: b.string) }

  @inlinable
  public func hash(into hasher: inout Hasher) {
    let isHashed: Void? = string.utf8.withContiguousStorageIfAvailable {
      hasher.combine(bytes: UnsafeRawBufferPointer($0))
    }
    if isHashed == nil { for byte in string.utf8 { hasher.combine(byte) } }
    hasher.combine(0xFF as UInt8)
  }
}

/// A dictionary that compares and hashes its string keys by bytes, with any runtime of Swift.
// swift-format-ignore: AllPublicDeclarationsHaveDocumentation
public struct StringMap<Value> {
  @usableFromInline
  var storage: [ByteKey: Value]

  @inlinable
  public init() { storage = [:] }

  @inlinable
  public init(minimumCapacity: Int) { storage = Dictionary(minimumCapacity: minimumCapacity) }

  @inlinable
  public init<S: Sequence>(uniqueKeysWithValues pairs: S) where S.Element == (String, Value) {
    storage = Dictionary(uniqueKeysWithValues: pairs.lazy.map { (ByteKey($0.0), $0.1) })
  }

  @inlinable
  public init<S: Sequence>(
    _ pairs: S, uniquingKeysWith combine: (Value, Value) throws -> Value
  ) rethrows where S.Element == (String, Value) {
    storage = try Dictionary(pairs.lazy.map { (ByteKey($0.0), $0.1) }, uniquingKeysWith: combine)
  }

  @inlinable
  public init<S: Sequence>(
    grouping elements: S, by key: (S.Element) throws -> String
  ) rethrows where Value == [S.Element] {
    storage = try Dictionary(grouping: elements) { ByteKey(try key($0)) }
  }

  @inlinable
  public subscript(key: String) -> Value? {
    get { storage[ByteKey(key)] }
    _modify { yield &storage[ByteKey(key)] }
  }

  @inlinable
  public subscript(key: String, default value: @autoclosure () -> Value) -> Value {
    get { storage[ByteKey(key)] ?? value() }
    _modify { yield &storage[ByteKey(key), default: value()] }
  }

  @inlinable
  public var count: Int { storage.count }
  @inlinable
  public var isEmpty: Bool { storage.isEmpty }
  @inlinable
  public var keys: Keys { Keys(storage.keys) }
  @inlinable
  public var values: Dictionary<ByteKey, Value>.Values {
    get { storage.values }
    _modify { yield &storage.values }
  }

  @discardableResult
  @inlinable
  public mutating func removeValue(forKey key: String) -> Value? { storage.removeValue(forKey: ByteKey(key)) }

  @discardableResult
  @inlinable
  public mutating func updateValue(_ value: Value, forKey key: String) -> Value? {
    storage.updateValue(value, forKey: ByteKey(key))
  }

  @inlinable
  public mutating func removeAll(keepingCapacity: Bool = false) { storage.removeAll(keepingCapacity: keepingCapacity) }

  @inlinable
  public func mapValues<T>(_ transform: (Value) throws -> T) rethrows -> StringMap<T> {
    StringMap<T>(storage: try storage.mapValues(transform))
  }

  @inlinable
  public func compactMapValues<T>(_ transform: (Value) throws -> T?) rethrows -> StringMap<T> {
    StringMap<T>(storage: try storage.compactMapValues(transform))
  }

  @inlinable
  public func filter(_ isIncluded: (Element) throws -> Bool) rethrows -> StringMap {
    StringMap(storage: try storage.filter { try isIncluded((key: $0.key.string, value: $0.value)) })
  }

  @inlinable
  public mutating func merge(_ other: StringMap, uniquingKeysWith combine: (Value, Value) throws -> Value) rethrows {
    try storage.merge(other.storage, uniquingKeysWith: combine)
  }

  @inlinable
  public func merging(
    _ other: StringMap, uniquingKeysWith combine: (Value, Value) throws -> Value
  ) rethrows -> StringMap {
    StringMap(storage: try storage.merging(other.storage, uniquingKeysWith: combine))
  }

  @usableFromInline
  init(storage: [ByteKey: Value]) { self.storage = storage }
}

// swift-format-ignore: AllPublicDeclarationsHaveDocumentation
extension StringMap: ExpressibleByDictionaryLiteral {
  @inlinable
  public init(dictionaryLiteral elements: (String, Value)...) {
    storage = Dictionary(uniqueKeysWithValues: elements.lazy.map { (ByteKey($0.0), $0.1) })
  }
}

// swift-format-ignore: AllPublicDeclarationsHaveDocumentation
extension StringMap: Collection {
  public typealias Element = (key: String, value: Value)
  public typealias Index = Dictionary<ByteKey, Value>.Index

  public struct Iterator: IteratorProtocol {
    @usableFromInline
    var base: Dictionary<ByteKey, Value>.Iterator

    @usableFromInline
    init(_ base: Dictionary<ByteKey, Value>.Iterator) { self.base = base }

    @inlinable
    public mutating func next() -> Element? { base.next().map { (key: $0.key.string, value: $0.value) } }
  }

  @inlinable
  public func makeIterator() -> Iterator { Iterator(storage.makeIterator()) }
  @inlinable
  public var startIndex: Index { storage.startIndex }
  @inlinable
  public var endIndex: Index { storage.endIndex }
  @inlinable
  public func index(after index: Index) -> Index { storage.index(after: index) }
  @inlinable
  public subscript(position: Index) -> Element {
    let element = storage[position]
    return (key: element.key.string, value: element.value)
  }

  public struct Keys: Collection {
    @usableFromInline
    let base: Dictionary<ByteKey, Value>.Keys

    @usableFromInline
    init(_ base: Dictionary<ByteKey, Value>.Keys) { self.base = base }

    @inlinable
    public var count: Int { base.count }
    @inlinable
    public var startIndex: Index { base.startIndex }
    @inlinable
    public var endIndex: Index { base.endIndex }
    @inlinable
    public func index(after index: Index) -> Index { base.index(after: index) }
    @inlinable
    public subscript(position: Index) -> String { base[position].string }
    @inlinable
    public func contains(_ key: String) -> Bool { base.contains(ByteKey(key)) }
  }
}

extension StringMap: Sendable where Value: Sendable {}
// swift-format-ignore: AllPublicDeclarationsHaveDocumentation
extension StringMap: Equatable where Value: Equatable {
  @inlinable
  public static func == (a: StringMap, b: StringMap) -> Bool { a.storage == b.storage }
}
// swift-format-ignore: AllPublicDeclarationsHaveDocumentation
extension StringMap: Hashable where Value: Hashable {
  @inlinable
  public func hash(into hasher: inout Hasher) { storage.hash(into: &hasher) }
}
