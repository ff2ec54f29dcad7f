internal import Glibc

// Searches and splits strings by bytes. Swift's own functions treat a character with its accent, and "\r\n", as one
// `Character`, so they would not find a "/" or a line end there. The text after an index from these functions begins at
// `text.utf8.index(after:)`.

// swift-format-ignore: AllPublicDeclarationsHaveDocumentation
extension Substring {
  public func firstRange(of text: String) -> Range<Index>? {
    let offset = searching(text) { $0.firstOffset(of: $1, from: 0) }
    return offset.map { range(ofBytes: $0..<$0 + text.utf8.count) }
  }

  @inlinable
  public func contains(_ text: String) -> Bool { firstRange(of: text) != nil }
  @inlinable
  public func firstIndex(of character: Character) -> Index? { firstRange(of: String(character))?.lowerBound }

  @inlinable
  public func lastIndex(of character: Character) -> Index? {
    utf8.indices.last { utf8[$0...].starts(with: character.utf8) }
  }

  public func split(
    separator: String, maxSplits: Int = .max, omittingEmptySubsequences: Bool = true
  ) -> [Substring] {
    searching(separator) { bytes, separator in
      var parts: [Substring] = []
      var start = 0
      while parts.count < maxSplits, !separator.isEmpty, let end = bytes.firstOffset(of: separator, from: start) {
        if end > start || !omittingEmptySubsequences { parts.append(self[range(ofBytes: start..<end)]) }
        start = end + separator.count
      }
      if start < bytes.count || !omittingEmptySubsequences { parts.append(self[range(ofBytes: start..<bytes.count)]) }
      return parts
    }
  }

  /// Drops scalars, so an accent after a prefix that was found by bytes remains.
  @inlinable
  public func dropFirst(_ count: Int = 1) -> Substring { Substring(unicodeScalars.dropFirst(count)) }
  @inlinable
  public func dropLast(_ count: Int = 1) -> Substring { Substring(unicodeScalars.dropLast(count)) }

  private func range(ofBytes bytes: Range<Int>) -> Range<Index> {
    utf8.index(startIndex, offsetBy: bytes.lowerBound)..<utf8.index(startIndex, offsetBy: bytes.upperBound)
  }

  fileprivate func searching<R>(
    _ text: String, _ body: (_ bytes: UnsafeBufferPointer<UInt8>, _ text: UnsafeBufferPointer<UInt8>) -> R
  ) -> R {
    var whole = self
    var text = text
    return whole.withUTF8 { bytes in text.withUTF8 { body(bytes, $0) } }
  }
}

extension UnsafeBufferPointer<UInt8> {
  fileprivate func firstOffset(of text: Self, from start: Int) -> Int? {
    guard let first = text.first, let wanted = text.baseAddress else { return start }
    guard let base = UnsafeRawPointer(baseAddress) else { return nil }
    var at = start
    while count - at >= text.count, let found = memchr(base + at, Int32(first), count - at - text.count + 1) {
      at = UnsafeRawPointer(found) - base
      if memcmp(found, wanted, text.count) == 0 { return at }
      at += 1
    }
    return nil
  }
}

// swift-format-ignore: AllPublicDeclarationsHaveDocumentation
extension String {
  /// The same as `utf8.contains(where:)`, several times as fast.
  @inlinable
  public func containsByte(where predicate: (UInt8) -> Bool) -> Bool {
    utf8.withContiguousStorageIfAvailable { $0.contains(where: predicate) } ?? utf8.contains(where: predicate)
  }

  @inlinable
  public func dropFirst(_ count: Int = 1) -> Substring { self[...].dropFirst(count) }
  @inlinable
  public func dropLast(_ count: Int = 1) -> Substring { self[...].dropLast(count) }
  @inlinable
  public func firstRange(of text: String) -> Range<Index>? { self[...].firstRange(of: text) }
  @inlinable
  public func contains(_ text: String) -> Bool { self[...].contains(text) }
  @inlinable
  public func firstIndex(of character: Character) -> Index? { self[...].firstIndex(of: character) }
  @inlinable
  public func lastIndex(of character: Character) -> Index? { self[...].lastIndex(of: character) }
  @inlinable
  public func split(
    separator: String, maxSplits: Int = .max, omittingEmptySubsequences: Bool = true
  ) -> [Substring] {
    self[...].split(
      separator: separator, maxSplits: maxSplits, omittingEmptySubsequences: omittingEmptySubsequences)
  }

  public func replacing(_ text: String, with replacement: String) -> String {
    self[...].searching(text) { bytes, text in
      if text.isEmpty || bytes.firstOffset(of: text, from: 0) == nil { return self }
      var result = ByteBuffer(reserving: bytes.count)
      var start = 0
      while let end = bytes.firstOffset(of: text, from: start) {
        result.append(UnsafeBufferPointer(rebasing: bytes[start..<end]))
        result.append(replacement)
        start = end + text.count
      }
      result.append(UnsafeBufferPointer(rebasing: bytes[start...]))
      return result.string
    }
  }
}

extension StringProtocol where SubSequence == Substring {
  /// The text before and after the first separator. Without one, the whole text and nil.
  package func cut(at separator: String) -> (before: Substring, after: Substring?) {
    let text = self[...]
    guard let found = text.firstRange(of: separator) else { return (text, nil) }
    return (text[..<found.lowerBound], text[found.upperBound...])
  }

  /// The rest of the text. Nil if it does not begin with the prefix.
  package func after(prefix: String) -> Substring? {
    let bytes = self[...].utf8
    return bytes.starts(with: prefix.utf8) ? Substring(bytes.dropFirst(prefix.utf8.count)) : nil
  }
}
