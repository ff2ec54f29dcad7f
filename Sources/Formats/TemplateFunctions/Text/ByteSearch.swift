internal import GoTemplate
internal import Primitives

/// Go's package strings for texts that can contain any bytes.
enum ByteSearch {
  /// Finds the places of a pattern that do not overlap, until `found` returns false. An empty pattern is found between
  /// characters. Takes linear time (Knuth, Morris and Pratt).
  private static func search(_ pattern: [UInt8], in text: [UInt8], _ found: (Int) -> Bool) {
    guard pattern.count <= text.count else { return }
    if pattern.isEmpty {
      var at = UTF8Decoding.first(text[...]).length
      while at < text.count, found(at) { at += UTF8Decoding.first(text[at...]).length }
      return
    }
    // For each beginning of the pattern: the length of the longest other beginning that it ends with.
    var borders = [Int32](repeating: 0, count: pattern.count)
    var length = 0
    for at in 1..<pattern.count {
      while length > 0, pattern[length] != pattern[at] { length = Int(borders[length - 1]) }
      if pattern[length] == pattern[at] { length += 1 }
      borders[at] = Int32(clamping: length)
    }
    length = 0
    for at in 0..<text.count {
      while length > 0, pattern[length] != text[at] { length = Int(borders[length - 1]) }
      if pattern[length] == text[at] { length += 1 }
      guard length == pattern.count else { continue }
      guard found(at + 1 - length) else { return }
      length = 0
    }
  }

  private static func count(_ pattern: [UInt8], in text: [UInt8], atMost limit: Int = .max) -> Int {
    var count = 0
    guard limit > 0 else { return 0 }
    search(pattern, in: text) { _ in
      count += 1
      return count < limit
    }
    return count
  }

  static func contains(_ pattern: [UInt8], in text: [UInt8]) -> Bool {
    pattern.isEmpty || count(pattern, in: text, atMost: 1) > 0
  }

  /// The parts between the separators. An empty separator splits into characters.
  /// - Parameter limit: the last part contains the rest. Negative for no limit.
  static func split(
    _ text: [UInt8], by separator: [UInt8], limit: Int = -1, _ call: FunctionCall
  ) throws(TemplateError) -> [ByteString] {
    if limit == 0 || text.isEmpty && separator.isEmpty { return [] }
    // Each part is an object of its own, and becomes an element of a list or map.
    let partBytes = 128
    let tooMany = call.execution.freeBytes / partBytes + 1
    let cuts = count(separator, in: text, atMost: limit < 0 ? tooMany : min(limit - 1, tooMany))
    try call.execution.allocate(bytes: text.count + cuts * partBytes)
    var parts: [ByteString] = []
    parts.reserveCapacity(cuts + 1)
    var start = 0
    search(separator, in: text) { at in
      guard parts.count < cuts else { return false }
      parts.append(ByteString(text[start..<at]))
      start = at + separator.count
      return true
    }
    parts.append(ByteString(text[start...]))
    return parts
  }

  /// An empty pattern matches before each character and at the end.
  static func replace(
    _ pattern: [UInt8], with replacement: [UInt8], in text: [UInt8], _ call: FunctionCall
  ) throws(TemplateError) -> ByteString {
    let places = count(pattern, in: text) + (pattern.isEmpty ? 2 : 0)
    try call.execution.spend(steps: places)
    try call.execution.allocate(bytes: text.count + places * (replacement.count - pattern.count))
    var out = pattern.isEmpty ? replacement : []
    var start = 0
    search(pattern, in: text) { at in
      out += text[start..<at]
      out += replacement
      start = at + pattern.count
      return true
    }
    out += text[start...]
    if pattern.isEmpty, !text.isEmpty { out += replacement }
    return ByteString(out)
  }

  static func join(
    _ parts: [ByteString], _ separator: [UInt8], _ call: FunctionCall
  ) throws(TemplateError) -> ByteString {
    let separators = separator.count.multipliedReportingOverflow(by: max(0, parts.count - 1)).partialValue
    try call.execution.spend(steps: parts.count)
    try call.execution.allocate(bytes: parts.reduce(separators) { $0 + $1.bytes.count })
    return ByteString(Array(parts.map(\.bytes).joined(separator: separator)))
  }

  static func repeated(_ text: ByteString, _ count: Int64, _ call: FunctionCall) throws(TemplateError) -> ByteString {
    guard count >= 0 else { throw TemplateError("strings: negative Repeat count") }
    let (size, overflow) = count.multipliedReportingOverflow(by: Int64(text.bytes.count))
    try call.execution.allocate(bytes: overflow ? .max : Int(size))
    var out: [UInt8] = []
    out.reserveCapacity(Int(size))
    if size > 0 { out += text.bytes }
    while out.count < Int(size) { out += Array(out.prefix(Int(size) - out.count)) }
    return ByteString(out)
  }

  /// The text without characters of a set at its ends.
  static func trim(_ text: [UInt8], _ isTrimmed: (UnicodeScalar) -> Bool) -> ByteString {
    var start = text.count
    var end = 0
    UTF8Decoding.forEach(text) { scalar, range in
      guard !isTrimmed(scalar) else { return }
      start = min(start, range.lowerBound)
      end = range.upperBound
    }
    return start < end ? ByteString(text[start..<end]) : ""
  }

  static func trim(_ text: [UInt8], characters: [UInt8]) -> ByteString {
    var set: Set<UInt32> = []
    UTF8Decoding.forEach(characters) { scalar, _ in set.insert(scalar.value) }
    return trim(text) { set.contains($0.value) }
  }

  /// Replaces each character.
  static func map(_ text: [UInt8], _ transform: (UnicodeScalar) -> UnicodeScalar) -> ByteString {
    var out: [UInt8] = []
    out.reserveCapacity(text.count)
    UTF8Decoding.forEach(text) { scalar, range in
      let other = transform(scalar)
      // Bytes that are not UTF-8 become a replacement character when something changes in Go; here they stay.
      if other == scalar { out += text[range] } else { UTF8Decoding.append(other, to: &out) }
    }
    return ByteString(out)
  }

  static func withoutSpace(_ text: [UInt8]) -> ByteString {
    var out: [UInt8] = []
    UTF8Decoding.forEach(text) { scalar, range in if !scalar.properties.isWhitespace { out += text[range] } }
    return ByteString(out)
  }

  static func trimSpace(_ text: [UInt8]) -> ByteString { trim(text) { $0.properties.isWhitespace } }
}

extension UnicodeScalar {
  /// The single character in upper case; the character itself if that would be several.
  var upper: UnicodeScalar { isASCII ? ascii(from: 97, to: 65) : single(properties.uppercaseMapping) }
  var lower: UnicodeScalar { isASCII ? ascii(from: 65, to: 97) : single(properties.lowercaseMapping) }
  var title: UnicodeScalar { single(properties.titlecaseMapping) }

  private func ascii(from a: UInt32, to other: UInt32) -> UnicodeScalar {
    (a..<a + 26).contains(value) ? UnicodeScalar(UInt8(truncatingIfNeeded: value - a + other)) : self
  }

  private func single(_ mapping: String) -> UnicodeScalar {
    let scalars = mapping.unicodeScalars
    // "İ" maps to "i" and a combining dot. Go takes the letter.
    guard let first = scalars.first, scalars.count == 1 || self == "\u{130}" else { return self }
    return first
  }

  var isLetter: Bool { properties.isAlphabetic && properties.numericType == nil }
  var isUpper: Bool { properties.generalCategory == .uppercaseLetter }
  var isLower: Bool { properties.generalCategory == .lowercaseLetter }
  var isDigit: Bool { properties.generalCategory == .decimalNumber }
}
