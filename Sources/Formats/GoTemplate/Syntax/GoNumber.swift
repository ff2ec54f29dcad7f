internal import Glibc
internal import Primitives

/// Numbers in Go's syntax: `42`, `-7`, `0x1F`, `0b101`, `0o17`, `017`, `1_000`, `1.5e3`.
package enum GoNumber {
  /// Where a number that starts here ends, and whether it can be one.
  static func end(in source: [UInt8], from start: Int) -> (Int, Bool) {
    var at = start
    func accept(_ characters: String) -> Bool {
      guard at < source.count, characters.utf8.contains(source[at]) else { return false }
      at += 1
      return true
    }
    func run(_ characters: String) { while accept(characters) {} }
    _ = accept("+-")
    var digits = "0123456789_"
    if accept("0") {
      if accept("xX") {
        digits = "0123456789abcdefABCDEF_"
      } else if accept("oO") {
        digits = "01234567_"
      } else if accept("bB") {
        digits = "01_"
      }
    }
    run(digits)
    if accept(".") { run(digits) }
    if digits.utf8.count == 11, accept("eE") {
      _ = accept("+-")
      run("0123456789_")
    }
    if digits.utf8.count == 23, accept("pP") {
      _ = accept("+-")
      run("0123456789_")
    }
    _ = accept("i")
    return (at, true)
  }

  enum Literal {
    case int(Int64)
    case float(Double)
    case overflow
    case invalid
  }

  /// The value of a literal. A fraction without a point or exponent is an integer; `1e3` is a fraction.
  static func value(_ text: String) -> Literal {
    if let integer = integer(text) { return .int(integer) }
    guard let float = float(text) else { return looksWhole(text) ? .overflow : .invalid }
    if looksWhole(text) { return .overflow }
    return .float(float)
  }

  private static func looksWhole(_ text: String) -> Bool {
    let digits = text.utf8.drop { $0 == UInt8(ascii: "-") || $0 == UInt8(ascii: "+") }
    guard !digits.isEmpty else { return false }
    return digits.allSatisfy { $0.isASCIIDigit || $0 == UInt8(ascii: "_") } && !text.contains("__")
  }

  /// Go's `strconv.ParseInt` with base 0. The base follows from the prefix, and underscores may separate digits.
  package static func integer(_ text: String) -> Int64? {
    var bytes = Array(text.utf8)[...]
    let isNegative = bytes.first == UInt8(ascii: "-")
    if isNegative || bytes.first == UInt8(ascii: "+") { bytes.removeFirst() }
    guard let magnitude = magnitude(bytes) else { return nil }
    if isNegative { return magnitude <= 1 << 63 ? Int64(truncatingIfNeeded: 0 &- magnitude) : nil }
    return Int64(exactly: magnitude)
  }

  static func magnitude(_ digits: ArraySlice<UInt8>) -> UInt64? {
    var digits = digits
    var radix = 10
    if digits.count > 1, digits.first == UInt8(ascii: "0") {
      switch digits[digits.startIndex + 1] | 0x20 {
      case UInt8(ascii: "x"): radix = 16
      case UInt8(ascii: "b"): radix = 2
      case UInt8(ascii: "o"): radix = 8
      default:
        radix = 8
        digits.removeFirst()
        guard hasValidUnderscores(digits, afterPrefix: true) else { return nil }
        return UInt64(String(decoding: digits.filter { $0 != UInt8(ascii: "_") }, as: UTF8.self), radix: 8)
      }
      digits = digits.dropFirst(2)
    }
    guard hasValidUnderscores(digits, afterPrefix: radix != 10) else { return nil }
    let plain = digits.filter { $0 != UInt8(ascii: "_") }
    // Swift would accept a second sign.
    guard let first = plain.first, first != UInt8(ascii: "+"), first != UInt8(ascii: "-") else { return nil }
    return UInt64(String(decoding: plain, as: UTF8.self), radix: radix)
  }

  /// Underscores may only separate digits, or a prefix and digits.
  private static func hasValidUnderscores(_ digits: ArraySlice<UInt8>, afterPrefix: Bool) -> Bool {
    var previousIsDigit = afterPrefix
    for byte in digits {
      if byte == UInt8(ascii: "_") {
        guard previousIsDigit else { return false }
        previousIsDigit = false
      } else {
        previousIsDigit = true
      }
    }
    return previousIsDigit
  }

  /// Go's `strconv.ParseFloat`; nil if the text is not a number or the value is too large.
  package static func float(_ text: String) -> Double? {
    let bytes = Array(text.utf8)
    guard let last = bytes.last, last != UInt8(ascii: "_"), !text.contains("__"),
      bytes.contains(where: { $0.isASCIIDigit })
    else { return nil }
    for byte in bytes {
      let lower = byte | 0x20
      guard
        byte >= 43 && byte <= 57 && byte != 44 && byte != 47 || byte == UInt8(ascii: "_") || lower >= 97 && lower <= 102
          || lower == UInt8(ascii: "x") || lower == UInt8(ascii: "p")
      else { return nil }
    }
    let plain = String(decoding: bytes.filter { $0 != UInt8(ascii: "_") }, as: UTF8.self)
    // Go requires an exponent for hexadecimal fractions.
    if plain.contains("x") || plain.contains("X"), !plain.contains("p"), !plain.contains("P") { return nil }
    var end: UnsafeMutablePointer<CChar>?
    let (value, isWhole) = plain.withCString { start in
      let value = strtod(start, &end)
      return (value, end.map { $0.pointee == 0 } ?? false)
    }
    return isWhole && value.isFinite ? value : nil
  }
}

extension Unicode.GeneralCategory {
  var isLetter: Bool {
    switch self {
    case .uppercaseLetter, .lowercaseLetter, .titlecaseLetter, .modifierLetter, .otherLetter: true
    default: false
    }
  }
}
