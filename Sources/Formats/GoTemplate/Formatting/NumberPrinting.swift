internal import Primitives

extension Verb {
  /// Nil if the verb does not fit integers.
  func integer(_ magnitude: UInt64, isNegative: Bool) -> [UInt8]? {
    switch letter {
    case "v" where showsSyntax: return digits(magnitude, isNegative, 10, flags: false)
    case "v", "d": return digits(magnitude, isNegative, 10)
    case "b": return digits(magnitude, isNegative, 2)
    case "o", "O": return digits(magnitude, isNegative, 8)
    case "x", "X": return digits(magnitude, isNegative, 16)
    case "c":
      var text: [UInt8] = []
      UTF8Decoding.append(character(magnitude, isNegative), to: &text)
      return padded(text)
    case "q":
      var text: [UInt8] = []
      UTF8Decoding.append(character(magnitude, isNegative), to: &text)
      return padded(GoQuote.quoted(text, by: UInt8(ascii: "'"), asciiOnly: plus))
    case "U":
      let value = isNegative ? 0 &- magnitude : magnitude
      var verb = self
      verb.zero = false
      return verb.padded(Array(Printer.unicode(value, digits: precision ?? 4, withCharacter: sharp).utf8))
    default: return nil
    }
  }

  private func character(_ magnitude: UInt64, _ isNegative: Bool) -> UnicodeScalar {
    guard !isNegative, let value = UInt32(exactly: magnitude) else { return "\u{FFFD}" }
    return UnicodeScalar(value) ?? "\u{FFFD}"
  }

  private func digits(_ magnitude: UInt64, _ isNegative: Bool, _ radix: Int, flags: Bool = true) -> [UInt8] {
    let sign = isNegative ? "-" : flags && plus && letter != "v" ? "+" : flags && space ? " " : ""
    var unpadded = self
    unpadded.zero = false
    if precision == 0, magnitude == 0 { return unpadded.padded([]) }
    var digits = String(magnitude, radix: radix, uppercase: letter == "X")
    var count = precision ?? 0
    // Zeros that fill the width follow the sign. A precision switches them off.
    if precision == nil, zero, !minus, let width { count = width - sign.utf8.count }
    if digits.utf8.count < count { digits = String(repeating: "0", count: count - digits.utf8.count) + digits }
    var prefix = ""
    if sharp, letter != "v" {
      switch radix {
      case 2: prefix = "0b"
      case 8: prefix = digits.utf8.first == 48 ? "" : "0"
      case 16: prefix = letter == "X" ? "0X" : "0x"
      default: break
      }
    }
    if letter == "O" { prefix = "0o" }
    return unpadded.padded(Array((sign + prefix + digits).utf8))
  }

  /// Nil if the verb does not fit fractions.
  func float(_ value: Double) -> [UInt8]? {
    var text: String
    switch letter {
    case "v", "g", "G": text = FloatFormat.text(value, .general, precision: precision)
    case "e", "E": text = FloatFormat.text(value, .exponent, precision: precision ?? 6)
    case "f", "F": text = FloatFormat.text(value, .fixed, precision: precision ?? 6)
    case "x", "X": text = FloatFormat.hexadecimal(value, precision: precision)
    case "b" where value.isFinite:
      let scale = value.isNormal ? value.exponent - 52 : -1074
      let mantissa = value.significandBitPattern | (value.isNormal ? 1 << 52 : 0)
      text = "\(value.sign == .minus ? "-" : "")\(mantissa)p\(scale < 0 ? "" : "+")\(scale)"
    default: return nil
    }
    if sharp, letter != "v", value.isFinite { text = withAllDigits(text) }
    if letter == "G" || letter == "E" || letter == "X" { text = text.uppercased() }
    var sign = ""
    if text.hasPrefix("-") || text.hasPrefix("+") {
      sign = String(text.prefix(1))
      text = String(text.dropFirst())
    }
    if sign != "-" { sign = plus && letter != "v" || sign == "+" && !space ? "+" : space ? " " : "" }
    var verb = self
    if !value.isFinite { verb.zero = false }
    guard verb.zero, !minus, let width, width > sign.utf8.count + text.utf8.count else {
      verb.zero = false
      return verb.padded(Array((sign + text).utf8))
    }
    let zeros = String(repeating: "0", count: width - sign.utf8.count - text.utf8.count)
    return Array((sign + zeros + text).utf8)
  }

  /// The flag `#` keeps the decimal point, and for `%g` also the zeros at the end.
  private func withAllDigits(_ text: String) -> String {
    var parts = text.split(separator: "e").map { String($0) }
    if !parts[0].contains(".") { parts[0] += "." }
    if letter == "g" || letter == "G" {
      let significant = parts[0].utf8.filter { $0 != UInt8(ascii: ".") && $0 != UInt8(ascii: "-") }
        .drop { $0 == UInt8(ascii: "0") }.count
      parts[0] += String(repeating: "0", count: max(0, (precision ?? 6) - significant))
    }
    return parts.joined(separator: "e")
  }
}
