// A `Dictionary` or `Set` of strings treats canonically equivalent strings as equal. For such collections, the compiler
// prefers these declarations to Swift's. Warnings are errors, so the build stops and says what to use instead. These
// functions are never called.

// swift-format-ignore: AllPublicDeclarationsHaveDocumentation
extension Dictionary where Key: StringProtocol {
  @available(*, deprecated, message: "use StringMap, which compares bytes")
  public init() { fatalError() }
  @available(*, deprecated, message: "use StringMap, which compares bytes")
  public init<S: Sequence>(uniqueKeysWithValues pairs: S) where S.Element == (Key, Value) { fatalError() }
  @available(*, deprecated, message: "use StringMap, which compares bytes")
  public init<S: Sequence>(
    _ pairs: S, uniquingKeysWith combine: (Value, Value) throws -> Value
  ) rethrows where S.Element == (Key, Value) { fatalError() }
  @available(*, deprecated, message: "use StringMap, which compares bytes")
  public init<S: Sequence>(
    grouping elements: S, by key: (S.Element) throws -> Key
  ) rethrows where Value == [S.Element] { fatalError() }

  @available(*, deprecated, message: "use StringMap, which compares bytes")
  public subscript(key: Key) -> Value? {
    get { fatalError() }
    set { fatalError() }
  }
  @available(*, deprecated, message: "use StringMap, which compares bytes")
  public subscript(key: Key, default value: @autoclosure () -> Value) -> Value {
    get { fatalError() }
    set { fatalError() }
  }
  @available(*, deprecated, message: "use StringMap, which compares bytes")
  public mutating func updateValue(_ value: Value, forKey key: Key) -> Value? { fatalError() }
  @available(*, deprecated, message: "use StringMap, which compares bytes")
  public mutating func removeValue(forKey key: Key) -> Value? { fatalError() }
}

// swift-format-ignore: AllPublicDeclarationsHaveDocumentation
extension Set where Element: StringProtocol {
  @available(*, deprecated, message: "use StringSet, which compares bytes")
  public init() { fatalError() }
  @available(*, deprecated, message: "use StringSet, which compares bytes")
  public init<S: Sequence>(_ elements: S) where S.Element == Element { fatalError() }

  @available(*, deprecated, message: "use StringSet, which compares bytes")
  public func contains(_ element: Element) -> Bool { fatalError() }
  @available(*, deprecated, message: "use StringSet, which compares bytes")
  public mutating func insert(_ element: Element) -> (inserted: Bool, memberAfterInsert: Element) { fatalError() }
  @available(*, deprecated, message: "use StringSet, which compares bytes")
  public mutating func remove(_ element: Element) -> Element? { fatalError() }
}
