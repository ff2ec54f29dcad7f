// Searches and splits strings by bytes. Swift's own functions treat a character with its accent, and "\r\n", as one
// `Character`, so they would not find a "/" or a line end there. The text after an index from these functions begins at
// `text.utf8.index(after:)`.

// swift-format-ignore: AllPublicDeclarationsHaveDocumentation
extension Substring {
  @inlinable
  public func firstRange(of text: String) -> Range<Index>? {
    guard let first = text.utf8.first else { return startIndex..<startIndex }
    var rest = utf8[...]
    while let start = rest.firstIndex(of: first) {
      rest = rest[start...]
      if rest.starts(with: text.utf8) { return start..<utf8.index(start, offsetBy: text.utf8.count) }
      rest = rest.dropFirst()
    }
    return nil
  }

  @inlinable
  public func contains(_ text: String) -> Bool { firstRange(of: text) != nil }
  @inlinable
  public func firstIndex(of character: Character) -> Index? { firstRange(of: String(character))?.lowerBound }

  @inlinable
  public func lastIndex(of character: Character) -> Index? {
    utf8.indices.last { utf8[$0...].starts(with: character.utf8) }
  }

  @inlinable
  public func split(
    separator: String, maxSplits: Int = .max, omittingEmptySubsequences: Bool = true
  ) -> [Substring] {
    var parts: [Substring] = []
    var rest = self
    while parts.count < maxSplits, !separator.isEmpty, let found = rest.firstRange(of: separator) {
      if found.lowerBound > rest.startIndex || !omittingEmptySubsequences { parts.append(rest[..<found.lowerBound]) }
      rest = rest[found.upperBound...]
    }
    if !rest.isEmpty || !omittingEmptySubsequences { parts.append(rest) }
    return parts
  }

  /// Drops scalars, so an accent after a prefix that was found by bytes remains.
  @inlinable
  public func dropFirst(_ count: Int = 1) -> Substring { Substring(unicodeScalars.dropFirst(count)) }
  @inlinable
  public func dropLast(_ count: Int = 1) -> Substring { Substring(unicodeScalars.dropLast(count)) }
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

  @inlinable
  public func replacing(_ text: String, with replacement: String) -> String {
    split(separator: text, omittingEmptySubsequences: false).joined(separator: replacement)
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
