public import Glibc

// Compares the beginnings and ends of strings by bytes. Swift's own functions compare by `Character`, so "a/" would be
// no prefix of a path in which an accent follows the slash. These take precedence in files that import `Primitives`.
//
// Public, like `Locked`, so that the compiler specialises them for other targets.

// swift-format-ignore: AllPublicDeclarationsHaveDocumentation
extension String {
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

  /// Unlike `==`, this does not depend on the runtime (see `StringRuntime`).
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

extension String.UTF8View {
  /// The same as the generic function, which compares one byte at a time.
  public func lexicographicallyPrecedes(_ other: String.UTF8View) -> Bool {
    String.withBytes(String(self), String(other)) { a, b in
      guard let first = a.baseAddress, let second = b.baseAddress else { return a.count < b.count }
      let order = memcmp(first, second, Swift.min(a.count, b.count))
      return order == 0 ? a.count < b.count : order < 0
    }
  }
}

// swift-format-ignore: AllPublicDeclarationsHaveDocumentation
extension StringProtocol {
  @inlinable
  public func hasPrefix<Prefix: StringProtocol>(_ prefix: Prefix) -> Bool { utf8.starts(with: prefix.utf8) }
  @inlinable
  public func starts<Prefix: StringProtocol>(with prefix: Prefix) -> Bool { utf8.starts(with: prefix.utf8) }
  @inlinable
  public func hasSuffix<Suffix: StringProtocol>(_ suffix: Suffix) -> Bool {
    utf8.reversed().starts(with: suffix.utf8.reversed())
  }
}
