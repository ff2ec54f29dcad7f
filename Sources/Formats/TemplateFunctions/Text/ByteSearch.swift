internal import GoTemplate
internal import Primitives

/// Go's package strings for texts that can contain any bytes.
enum ByteSearch {
  static func index(of pattern: [UInt8], in text: [UInt8], from start: Int = 0) -> Int? {
    guard let first = pattern.first else { return start <= text.count ? start : nil }
    var at = start
    while let found = text[min(at, text.count)...].firstIndex(of: first) {
      if text[found...].starts(with: pattern) { return found }
      at = found + 1
    }
    return nil
  }

  /// The parts between the separators. An empty separator splits into characters.
  /// - Parameter limit: the last part contains the rest. Negative for no limit.
  static func split(_ text: [UInt8], by separator: [UInt8], limit: Int = -1) -> [ByteString] {
    if limit == 0 { return [] }
    var parts: [ByteString] = []
    var at = 0
    if separator.isEmpty {
      while at < text.count, limit < 0 || parts.count < limit - 1 {
        let length = UTF8Decoding.first(text[at...]).length
        parts.append(ByteString(text[at..<at + length]))
        at += length
      }
      if at < text.count { parts.append(ByteString(text[at...])) }
      return parts
    }
    while limit < 0 || parts.count < limit - 1, let found = index(of: separator, in: text, from: at) {
      parts.append(ByteString(text[at..<found]))
      at = found + separator.count
    }
    parts.append(ByteString(text[at...]))
    return parts
  }

  /// An empty pattern matches before each character and at the end.
  static func replace(
    _ pattern: [UInt8], with replacement: [UInt8], in text: [UInt8], _ call: FunctionCall
  ) throws(TemplateError) -> ByteString {
    let parts =
      pattern.isEmpty
      ? [ByteString("")] + split(text, by: []) + [ByteString("")] : split(text, by: pattern)
    return try join(parts, replacement, call)
  }

  static func join(
    _ parts: [ByteString], _ separator: [UInt8], _ call: FunctionCall
  ) throws(TemplateError) -> ByteString {
    let separators = separator.count.multipliedReportingOverflow(by: max(0, parts.count - 1)).partialValue
    try call.execution.allocate(bytes: parts.reduce(separators) { $0 + $1.bytes.count })
    return ByteString(Array(parts.map(\.bytes).joined(separator: separator)))
  }

  static func repeated(_ text: ByteString, _ count: Int64, _ call: FunctionCall) throws(TemplateError) -> ByteString {
    guard count >= 0 else { throw TemplateError("strings: negative Repeat count") }
    let (size, overflow) = count.multipliedReportingOverflow(by: Int64(text.bytes.count))
    try call.execution.allocate(bytes: overflow ? .max : Int(size))
    var out: [UInt8] = []
    out.reserveCapacity(Int(size))
    if !text.bytes.isEmpty { for _ in 0..<count { out += text.bytes } }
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
  var upper: UnicodeScalar { single(properties.uppercaseMapping) }
  var lower: UnicodeScalar { single(properties.lowercaseMapping) }
  var title: UnicodeScalar { single(properties.titlecaseMapping) }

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
