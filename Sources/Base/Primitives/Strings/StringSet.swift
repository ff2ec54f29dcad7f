/// A set that compares and hashes its strings by bytes, with any runtime of Swift.
// swift-format-ignore: AllPublicDeclarationsHaveDocumentation
public struct StringSet: Hashable, Sendable {
  @usableFromInline
  var storage: Set<ByteKey>

  @inlinable
  public init() { storage = [] }
  @inlinable
  public init<S: Sequence>(_ elements: S) where S.Element == String { storage = Set(elements.lazy.map(ByteKey.init)) }
  @usableFromInline
  init(storage: Set<ByteKey>) { self.storage = storage }

  @inlinable
  public var count: Int { storage.count }
  @inlinable
  public var isEmpty: Bool { storage.isEmpty }
  @inlinable
  public func contains(_ element: String) -> Bool { storage.contains(ByteKey(element)) }

  /// `inserted` is false if the set already contained the string.
  @discardableResult
  @inlinable
  public mutating func insert(_ element: String) -> (inserted: Bool, memberAfterInsert: String) {
    let result = storage.insert(ByteKey(element))
    return (result.inserted, result.memberAfterInsert.string)
  }

  @discardableResult
  @inlinable
  public mutating func remove(_ element: String) -> String? { storage.remove(ByteKey(element))?.string }

  @inlinable
  public mutating func removeAll(keepingCapacity: Bool = false) { storage.removeAll(keepingCapacity: keepingCapacity) }

  @inlinable
  public func filter(_ isIncluded: (String) throws -> Bool) rethrows -> StringSet {
    StringSet(storage: try storage.filter { try isIncluded($0.string) })
  }
}

// swift-format-ignore: AllPublicDeclarationsHaveDocumentation
extension StringSet {
  @inlinable
  public func union<S: Sequence>(_ other: S) -> StringSet where S.Element == String {
    StringSet(storage: storage.union(other.lazy.map(ByteKey.init)))
  }
  @inlinable
  public mutating func formUnion<S: Sequence>(_ other: S) where S.Element == String {
    storage.formUnion(other.lazy.map(ByteKey.init))
  }
  @inlinable
  public func intersection<S: Sequence>(_ other: S) -> StringSet where S.Element == String {
    StringSet(storage: storage.intersection(other.lazy.map(ByteKey.init)))
  }
  @inlinable
  public func subtracting<S: Sequence>(_ other: S) -> StringSet where S.Element == String {
    StringSet(storage: storage.subtracting(other.lazy.map(ByteKey.init)))
  }
  @inlinable
  public mutating func subtract<S: Sequence>(_ other: S) where S.Element == String { self = subtracting(other) }
  @inlinable
  public func isSubset<S: Sequence>(of other: S) -> Bool where S.Element == String {
    storage.isSubset(of: other.lazy.map(ByteKey.init))
  }
  @inlinable
  public func isSuperset<S: Sequence>(of other: S) -> Bool where S.Element == String {
    storage.isSuperset(of: other.lazy.map(ByteKey.init))
  }
  @inlinable
  public func isDisjoint<S: Sequence>(with other: S) -> Bool where S.Element == String {
    storage.isDisjoint(with: other.lazy.map(ByteKey.init))
  }
}

// swift-format-ignore: AllPublicDeclarationsHaveDocumentation
extension StringSet: ExpressibleByArrayLiteral {
  @inlinable
  public init(arrayLiteral elements: String...) { self.init(elements) }
}

// swift-format-ignore: AllPublicDeclarationsHaveDocumentation
extension StringSet: Collection {
  public struct Index: Comparable {
    @usableFromInline
    let base: Set<ByteKey>.Index
    @usableFromInline
    init(base: Set<ByteKey>.Index) { self.base = base }
    @inlinable
    public static func < (a: Index, b: Index) -> Bool { a.base < b.base }
  }
  public struct Iterator: IteratorProtocol {
    @usableFromInline
    var base: Set<ByteKey>.Iterator
    @usableFromInline
    init(base: Set<ByteKey>.Iterator) { self.base = base }
    @inlinable
    public mutating func next() -> String? { base.next()?.string }
  }

  @inlinable
  public func makeIterator() -> Iterator { Iterator(base: storage.makeIterator()) }
  @inlinable
  public var startIndex: Index { Index(base: storage.startIndex) }
  @inlinable
  public var endIndex: Index { Index(base: storage.endIndex) }
  @inlinable
  public func index(after index: Index) -> Index { Index(base: storage.index(after: index.base)) }
  @inlinable
  public subscript(position: Index) -> String { storage[position.base].string }
}

extension Sequence<String> {
  /// Keeps the first of equal strings, and the order.
  package func withoutDuplicates() -> [String] {
    var seen: StringSet = []
    return filter { seen.insert($0).inserted }
  }
}
