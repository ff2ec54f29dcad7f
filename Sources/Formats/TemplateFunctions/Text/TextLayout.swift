internal import GoTemplate
internal import Primitives

/// Lines and lengths.
enum TextLayout {
  /// Breaks lines at spaces. Lengths are in bytes.
  /// - Parameter breaksWords: cut words that are longer than a line.
  static func wrap(_ text: [UInt8], _ width: Int64, _ newline: [UInt8], breaksWords: Bool) -> ByteString {
    let width = Int(clamping: max(1, min(width, Int64(text.count) + 1)))
    let newline = newline.isEmpty ? [10] : newline
    let space = UInt8(ascii: " ")
    var out: [UInt8] = []
    var at = 0
    while text.count - at > width {
      if text[at] == space {
        at += 1
        continue
      }
      if let end = text[at..<(at + width + 1)].lastIndex(of: space) {
        out += text[at..<end] + newline
        at = end + 1
      } else if breaksWords {
        out += text[at..<(at + width)] + newline
        at += width
      } else if let end = text[(at + width)...].firstIndex(of: space) {
        out += text[at..<end] + newline
        at = end + 1
      } else {
        break
      }
    }
    return ByteString(out + text[at...])
  }

  /// `Now is the time` in 8 bytes is `Now i...`. With an offset, dots also stand for the beginning.
  static func abbreviated(_ text: [UInt8], offset: Int64 = 0, _ width: Int64) -> ByteString {
    let dots = Array("...".utf8)
    guard Int64(text.count) > width, width >= 4, offset <= 0 || width >= 7 else { return ByteString(text) }
    let width = Int(width)
    var offset = Int(clamping: min(max(0, offset), Int64(text.count)))
    if text.count - offset < width - 3 { offset = text.count - (width - 3) }
    if offset <= 4 { return ByteString(text[..<(width - 3)] + dots) }
    if width < 7 { return ByteString(text) }
    if offset + width - 3 < text.count {
      return ByteString(dots + abbreviated(Array(text[offset...]), Int64(width - 3)).bytes)
    }
    return ByteString(dots + text[(text.count - (width - 3))...])
  }

  /// Puts the same text before each line.
  static func indented(_ text: ByteString, _ count: Int64, _ call: FunctionCall) throws(TemplateError) -> ByteString {
    let spaces = try ByteSearch.repeated(" ", count, call)
    let lines = text.bytes.count { $0 == 10 } + 1
    try call.execution.allocate(bytes: spaces.bytes.count.multipliedReportingOverflow(by: lines).partialValue)
    var out = spaces.bytes
    for byte in text.bytes {
      out.append(byte)
      if byte == 10 { out += spaces.bytes }
    }
    return ByteString(out)
  }

  /// The start or, with a negative length, the end of a text.
  static func truncated(_ text: ByteString, _ length: Int64) -> ByteString {
    if length < 0 { return ByteString(text.bytes.suffix(Int(clamping: length.magnitude))) }
    return ByteString(text.bytes.prefix(Int(length)))
  }

  static func substring(_ text: ByteString, _ start: Int64, _ end: Int64) throws(TemplateError) -> ByteString {
    let count = Int64(text.bytes.count)
    // Sprig corrects only one of the two ends.
    let last = start >= 0 && (end < 0 || end > count) ? count : end
    let first = start < 0 ? 0 : start
    guard first <= last, last <= count else {
      throw TemplateError("runtime error: slice bounds out of range [\(first):\(last)]")
    }
    return ByteString(text.bytes[Int(first)..<Int(last)])
  }
}

extension TextLayout {
  static func withoutPrefix(_ prefix: ByteString, _ text: ByteString) -> ByteString {
    text.bytes.starts(with: prefix.bytes) ? ByteString(text.bytes.dropFirst(prefix.bytes.count)) : text
  }

  static func withoutSuffix(_ suffix: ByteString, _ text: ByteString) -> ByteString {
    guard text.bytes.reversed().starts(with: suffix.bytes.reversed()) else { return text }
    return ByteString(text.bytes.dropLast(suffix.bytes.count))
  }
}
