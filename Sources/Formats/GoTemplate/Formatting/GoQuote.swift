internal import Primitives

/// String literals of Go: `"a\n"`, `` `raw` `` and `'c'`.
package enum GoQuote {
  /// - Parameter asciiOnly: escape all other characters, too.
  package static func quote(_ bytes: some Sequence<UInt8>, asciiOnly: Bool = false) -> String {
    String(decoding: quoted(Array(bytes), by: UInt8(ascii: "\""), asciiOnly: asciiOnly), as: UTF8.self)
  }

  /// A raw literal if that is possible.
  package static func literal(_ text: ByteString) -> String {
    canBeRaw(text.bytes) ? "`\(text.text)`" : quote(text.bytes)
  }

  static func quoted(_ bytes: [UInt8], by quote: UInt8, asciiOnly: Bool) -> [UInt8] {
    var out = [quote]
    UTF8Decoding.forEach(bytes) { scalar, range in
      if scalar == "\u{FFFD}", range.count == 1 {
        out += "\\x".utf8
        out += Hex.encode(bytes[range]).utf8
      } else {
        escape(scalar, quote, asciiOnly, into: &out)
      }
    }
    out.append(quote)
    return out
  }

  private static func escape(_ scalar: UnicodeScalar, _ quote: UInt8, _ asciiOnly: Bool, into out: inout [UInt8]) {
    switch scalar.value {
    case UInt32(quote), 0x5C: out += [0x5C, UInt8(truncatingIfNeeded: scalar.value)]
    case 7: out += "\\a".utf8
    case 8: out += "\\b".utf8
    case 9: out += "\\t".utf8
    case 10: out += "\\n".utf8
    case 11: out += "\\v".utf8
    case 12: out += "\\f".utf8
    case 13: out += "\\r".utf8
    case _ where isPrintable(scalar) && (scalar.isASCII || !asciiOnly): UTF8Decoding.append(scalar, to: &out)
    case 0..<0x20, 0x7F: out += "\\x\(hex(scalar.value, 2))".utf8
    case 0..<0x10000: out += "\\u\(hex(scalar.value, 4))".utf8
    default: out += "\\U\(hex(scalar.value, 8))".utf8
    }
  }

  private static func hex(_ value: UInt32, _ digits: Int) -> String {
    let text = String(value, radix: 16)
    return String(repeating: "0", count: max(0, digits - text.utf8.count)) + text
  }

  /// Letters, marks, numbers, punctuation, symbols and the ASCII space (Go's `strconv.IsPrint`).
  static func isPrintable(_ scalar: UnicodeScalar) -> Bool {
    if scalar.isASCII { return scalar.value >= 0x20 && scalar.value < 0x7F }
    switch scalar.properties.generalCategory {
    case .control, .format, .surrogate, .privateUse, .unassigned, .lineSeparator, .paragraphSeparator, .spaceSeparator:
      return false
    default: return true
    }
  }

  /// Whether a raw literal can contain the text.
  static func canBeRaw(_ bytes: [UInt8]) -> Bool {
    var result = true
    UTF8Decoding.forEach(bytes) { scalar, range in
      let isInvalid = scalar == "\u{FFFD}" && range.count == 1
      if isInvalid || scalar == "\u{FEFF}" || scalar == "`" || scalar.value == 0x7F
        || scalar.value < 0x20 && scalar != "\t"
      {
        result = false
      }
    }
    return result
  }

  /// The value of a literal with its quotes; nil if the syntax is invalid.
  static func unquote(_ literal: ArraySlice<UInt8>) -> ByteString? {
    guard literal.count >= 2, let quote = literal.first, literal.last == quote else { return nil }
    var rest = literal.dropFirst().dropLast()
    if quote == UInt8(ascii: "`") { return ByteString(rest.filter { $0 != 13 }) }
    if quote == UInt8(ascii: "'"), rest.isEmpty { return nil }
    var out: [UInt8] = []
    out.reserveCapacity(rest.count)
    while let byte = rest.popFirst() {
      if byte != UInt8(ascii: "\\") {
        out.append(byte)
        continue
      }
      guard let escape = rest.popFirst(), unescape(escape, &rest, quote, into: &out) else { return nil }
    }
    return ByteString(out)
  }

  private static func unescape(
    _ escape: UInt8, _ rest: inout ArraySlice<UInt8>, _ quote: UInt8, into out: inout [UInt8]
  ) -> Bool {
    func digits(_ count: Int, _ radix: Int, first: [UInt8] = []) -> UInt32? {
      guard rest.count >= count else { return nil }
      let digits = first + rest.prefix(count)
      rest = rest.dropFirst(count)
      guard digits.allSatisfy({ $0 != UInt8(ascii: "+") && $0 != UInt8(ascii: "-") }) else { return nil }
      return UInt32(String(decoding: digits, as: UTF8.self), radix: radix)
    }
    switch escape {
    case UInt8(ascii: "a"): out.append(7)
    case UInt8(ascii: "b"): out.append(8)
    case UInt8(ascii: "f"): out.append(12)
    case UInt8(ascii: "n"): out.append(10)
    case UInt8(ascii: "r"): out.append(13)
    case UInt8(ascii: "t"): out.append(9)
    case UInt8(ascii: "v"): out.append(11)
    case UInt8(ascii: "\\"): out.append(escape)
    case UInt8(ascii: "'"), UInt8(ascii: "\""):
      guard escape == quote else { return false }
      out.append(escape)
    case UInt8(ascii: "x"):
      guard let value = digits(2, 16) else { return false }
      appendByte(value, quote, to: &out)
    case UInt8(ascii: "0")...UInt8(ascii: "7"):
      guard let value = digits(2, 8, first: [escape]), value < 256 else { return false }
      appendByte(value, quote, to: &out)
    case UInt8(ascii: "u"), UInt8(ascii: "U"):
      guard let value = digits(escape == UInt8(ascii: "u") ? 4 : 8, 16), let scalar = UnicodeScalar(value) else {
        return false
      }
      UTF8Decoding.append(scalar, to: &out)
    default: return false
    }
    return true
  }

  /// In a string, the value is a byte. In a character constant it is a character.
  private static func appendByte(_ value: UInt32, _ quote: UInt8, to out: inout [UInt8]) {
    if quote == UInt8(ascii: "'"), let scalar = UnicodeScalar(value) {
      UTF8Decoding.append(scalar, to: &out)
    } else {
      out.append(UInt8(truncatingIfNeeded: value))
    }
  }
}
