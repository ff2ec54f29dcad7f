public import Glibc

// Swift treats canonically equivalent strings as equal: "é" as one code point and as two, "K" and the Kelvin sign. For
// names, paths and tokens, this would confuse two policies or two secrets. The operators here take precedence over
// Swift's in every module that imports `Primitives`, also in `switch` and in synthesized conformances. Generic code,
// such as the keys of a dictionary, would still use Swift's comparison. There, ForbiddenCollections.swift and
// ForbiddenTuples.swift make the build fail. Later compilers than Swift 6.0.3 prefer Swift's operators in some
// expressions, so only that one may build the program.
//
// Public, like `Locked`, so that the compiler specialises them for other targets.

// swift-format-ignore: AllPublicDeclarationsHaveDocumentation
extension String {
  @inlinable
  public static func == (a: String, b: String) -> Bool { a.hasSameBytes(as: b) }
  @inlinable
  public static func != (a: String, b: String) -> Bool { !a.hasSameBytes(as: b) }
  @inlinable
  public static func ~= (pattern: String, value: String) -> Bool { pattern.hasSameBytes(as: value) }
  @inlinable
  public static func < (a: String, b: String) -> Bool {
    withBytes(a, b) { a, b in
      guard let first = a.baseAddress, let second = b.baseAddress else { return a.count < b.count }
      let order = memcmp(first, second, Swift.min(a.count, b.count))
      return order < 0 || (order == 0 && a.count < b.count)
    }
  }
  @inlinable
  public static func > (a: String, b: String) -> Bool { b < a }
  @inlinable
  public static func <= (a: String, b: String) -> Bool { !(b < a) }
  @inlinable
  public static func >= (a: String, b: String) -> Bool { !(a < b) }

  @inlinable
  public func hasPrefix(_ prefix: String) -> Bool {
    prefix.utf8.count <= utf8.count
      && Self.withBytes(self, prefix) { Self.areSame($0.baseAddress, $1.baseAddress, $1.count) }
  }
  @inlinable
  public func hasSuffix(_ suffix: String) -> Bool {
    suffix.utf8.count <= utf8.count
      && Self.withBytes(self, suffix) {
        let end = $0.suffix($1.count)
        return end.elementsEqual($1)
      }
  }

  @inlinable
  public func hasSameBytes(as other: String) -> Bool {
    // A string is two words. They contain a short text, and copies of a longer one refer to the same storage.
    let words = unsafeBitCast(self, to: (UInt64, UInt64).self)
    let otherWords = unsafeBitCast(other, to: (UInt64, UInt64).self)
    if words.0 == otherWords.0 && words.1 == otherWords.1 { return true }
    return utf8.count == other.utf8.count
      && Self.withBytes(self, other) { Self.areSame($0.baseAddress, $1.baseAddress, $0.count) }
  }

  @inlinable
  @inline(__always)
  static func areSame(_ a: UnsafePointer<UInt8>?, _ b: UnsafePointer<UInt8>?, _ count: Int) -> Bool {
    guard let a, let b else { return true }
    return memcmp(a, b, count) == 0
  }

  @inlinable
  @inline(__always)
  static func withBytes<R>(
    _ a: String, _ b: String, _ body: (UnsafeBufferPointer<UInt8>, UnsafeBufferPointer<UInt8>) -> R
  ) -> R {
    // `withUTF8` would need copies that can be changed, which costs more than most comparisons.
    if let result = a.utf8.withContiguousStorageIfAvailable({ a in
      b.utf8.withContiguousStorageIfAvailable { b in body(a, b) }
    }), let result {
      return result
    }
    var a = a
    var b = b
    return a.withUTF8 { a in b.withUTF8 { b in body(a, b) } }
  }
}

// swift-format-ignore: AllPublicDeclarationsHaveDocumentation
extension StringProtocol {
  @inlinable
  public static func == <Other: StringProtocol>(a: Self, b: Other) -> Bool { a.utf8.elementsEqual(b.utf8) }
  @inlinable
  public static func != <Other: StringProtocol>(a: Self, b: Other) -> Bool { !a.utf8.elementsEqual(b.utf8) }
  @inlinable
  public func hasPrefix<Prefix: StringProtocol>(_ prefix: Prefix) -> Bool { utf8.starts(with: prefix.utf8) }
  @inlinable
  public func starts<Prefix: StringProtocol>(with prefix: Prefix) -> Bool { utf8.starts(with: prefix.utf8) }
  @inlinable
  public func elementsEqual<Other: StringProtocol>(_ other: Other) -> Bool { utf8.elementsEqual(other.utf8) }
  @inlinable
  public func hasSuffix<Suffix: StringProtocol>(_ suffix: Suffix) -> Bool {
    utf8.reversed().starts(with: suffix.utf8.reversed())
  }
}

// swift-format-ignore: AllPublicDeclarationsHaveDocumentation
extension Substring {
  @inlinable
  public static func == (a: Substring, b: Substring) -> Bool { a.utf8.elementsEqual(b.utf8) }
  @inlinable
  public static func != (a: Substring, b: Substring) -> Bool { !a.utf8.elementsEqual(b.utf8) }
  @inlinable
  public static func ~= (pattern: Substring, value: Substring) -> Bool { pattern.utf8.elementsEqual(value.utf8) }
}

// swift-format-ignore: AllPublicDeclarationsHaveDocumentation
extension Optional where Wrapped == String {
  @inlinable
  public static func == (a: String?, b: String?) -> Bool {
    switch (a, b) {
    case (let a?, let b?): a.hasSameBytes(as: b)
    case (nil, nil): true
    default: false
    }
  }
  @inlinable
  public static func != (a: String?, b: String?) -> Bool { !(a == b) }
}

// swift-format-ignore: AllPublicDeclarationsHaveDocumentation
extension Optional where Wrapped == Substring {
  @inlinable
  public static func == (a: Substring?, b: Substring?) -> Bool {
    switch (a, b) {
    case (let a?, let b?): a.utf8.elementsEqual(b.utf8)
    case (nil, nil): true
    default: false
    }
  }
  @inlinable
  public static func != (a: Substring?, b: Substring?) -> Bool { !(a == b) }
}

// swift-format-ignore: AllPublicDeclarationsHaveDocumentation
extension Optional where Wrapped == [String] {
  @inlinable
  public static func == (a: [String]?, b: [String]?) -> Bool {
    switch (a, b) {
    case (let a?, let b?): a == b
    case (nil, nil): true
    default: false
    }
  }
  @inlinable
  public static func != (a: [String]?, b: [String]?) -> Bool { !(a == b) }
}

// swift-format-ignore: AllPublicDeclarationsHaveDocumentation
extension Array where Element == Substring {
  @inlinable
  public static func == (a: [Substring], b: [Substring]) -> Bool {
    a.count == b.count && zip(a, b).allSatisfy { $0.utf8.elementsEqual($1.utf8) }
  }
  @inlinable
  public static func != (a: [Substring], b: [Substring]) -> Bool { !(a == b) }
}

// swift-format-ignore: AllPublicDeclarationsHaveDocumentation
extension Array where Element == String {
  @inlinable
  public static func == (a: [String], b: [String]) -> Bool {
    a.count == b.count && zip(a, b).allSatisfy { $0.hasSameBytes(as: $1) }
  }
  @inlinable
  public static func != (a: [String], b: [String]) -> Bool { !(a == b) }
}

// swift-format-ignore: AllPublicDeclarationsHaveDocumentation
extension ArraySlice where Element: StringProtocol {
  @inlinable
  public static func == (a: Self, b: Self) -> Bool { a.elementsEqual(b) }
  @inlinable
  public static func != (a: Self, b: Self) -> Bool { !a.elementsEqual(b) }
}

// swift-format-ignore: AllPublicDeclarationsHaveDocumentation
extension Sequence where Element: StringProtocol {
  @inlinable
  public func elementsEqual<Other: Sequence>(_ other: Other) -> Bool where Other.Element == Element {
    elementsEqual(other) { $0.utf8.elementsEqual($1.utf8) }
  }
  @inlinable
  public func starts<Prefix: Sequence>(with prefix: Prefix) -> Bool where Prefix.Element == Element {
    starts(with: prefix) { $0.utf8.elementsEqual($1.utf8) }
  }
}

// swift-format-ignore: AllPublicDeclarationsHaveDocumentation
extension Sequence where Element == String {
  @inlinable
  public func contains(_ element: String) -> Bool { contains { $0.hasSameBytes(as: element) } }
  @inlinable
  public func sorted() -> [String] { sorted { $0 < $1 } }
  @inlinable
  public func min() -> String? { self.min { $0 < $1 } }
  @inlinable
  public func max() -> String? { self.max { $0 < $1 } }
}

// swift-format-ignore: AllPublicDeclarationsHaveDocumentation
extension Sequence where Element == Substring {
  @inlinable
  public func contains(_ element: Substring) -> Bool { contains { $0.utf8.elementsEqual(element.utf8) } }
}

// swift-format-ignore: AllPublicDeclarationsHaveDocumentation
extension Collection where Element: StringProtocol {
  @inlinable
  public func firstIndex(of element: Element) -> Index? { firstIndex { $0.utf8.elementsEqual(element.utf8) } }
}

// swift-format-ignore: AllPublicDeclarationsHaveDocumentation
extension BidirectionalCollection where Element: StringProtocol {
  @inlinable
  public func lastIndex(of element: Element) -> Index? { lastIndex { $0.utf8.elementsEqual(element.utf8) } }
}

// swift-format-ignore: AllPublicDeclarationsHaveDocumentation
extension MutableCollection where Self: RandomAccessCollection, Element == String {
  @inlinable
  public mutating func sort() { sort { $0 < $1 } }
}
