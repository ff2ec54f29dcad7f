internal import Glibc
internal import Primitives

/// Texts of floating point numbers, as Go's `strconv.FormatFloat` writes them.
package enum FloatFormat {
  package enum Style { case exponent, fixed, general }

  /// The digits of a number and the position of its decimal point: 0.05 has the digits 5 and the point -1.
  private struct Decimal {
    var digits: [UInt8]
    var point: Int
  }

  /// - Parameter precision: nil for as many digits as the value needs.
  package static func text(_ value: Double, _ style: Style, precision: Int? = nil) -> String {
    if value.isNaN { return "NaN" }
    if value.isInfinite { return value < 0 ? "-Inf" : "+Inf" }
    return (value.sign == .minus ? "-" : "") + magnitude(value.magnitude, style, precision)
  }

  private static func magnitude(_ value: Double, _ style: Style, _ precision: Int?) -> String {
    switch style {
    case .exponent:
      let decimal = precision.map { rounded(value, digits: $0 + 1) } ?? shortest(value)
      return exponent(decimal, precision ?? max(decimal.digits.count - 1, 0))
    case .fixed:
      if let precision { return printf("%.*f", precision, value) }
      let decimal = shortest(value)
      return fixed(decimal, max(decimal.digits.count - decimal.point, 0))
    case .general:
      var decimal = precision.map { rounded(value, digits: max($0, 1)) } ?? shortest(value)
      while decimal.digits.count > 1, decimal.digits.last == UInt8(ascii: "0") { decimal.digits.removeLast() }
      if decimal.digits == [UInt8(ascii: "0")] { return "0" }
      let count = decimal.digits.count
      // Where the exponent notation begins: at a million, unless a precision is given.
      var limit = precision.map { max($0, 1) } ?? 6
      if precision != nil, limit > count, count >= decimal.point { limit = count }
      let power = decimal.point - 1
      if power < -4 || power >= limit { return exponent(decimal, count - 1) }
      return fixed(decimal, max(count - decimal.point, 0))
    }
  }

  private static func exponent(_ decimal: Decimal, _ precision: Int) -> String {
    var out = [decimal.digits.first ?? UInt8(ascii: "0")]
    if precision > 0 {
      out.append(UInt8(ascii: "."))
      let fraction = decimal.digits.dropFirst().prefix(precision)
      out += fraction
      out += [UInt8](repeating: UInt8(ascii: "0"), count: precision - fraction.count)
    }
    let isZero = decimal.digits.allSatisfy { $0 == UInt8(ascii: "0") }
    let power = isZero ? 0 : decimal.point - 1
    let digits = String(power.magnitude)
    return String(decoding: out, as: UTF8.self) + (power < 0 ? "e-" : "e+") + (digits.utf8.count < 2 ? "0" : "")
      + digits
  }

  private static func fixed(_ decimal: Decimal, _ precision: Int) -> String {
    func digit(_ index: Int) -> UInt8 {
      decimal.digits.indices.contains(index) ? decimal.digits[index] : UInt8(ascii: "0")
    }
    var out: [UInt8] = []
    if decimal.point > 0 {
      for index in 0..<decimal.point { out.append(digit(index)) }
    } else {
      out = [UInt8(ascii: "0")]
    }
    if precision > 0 {
      out.append(UInt8(ascii: "."))
      for index in 0..<precision { out.append(digit(decimal.point + index)) }
    }
    return String(decoding: out, as: UTF8.self)
  }

  /// The shortest digits that give the same value when they are read again.
  private static func shortest(_ value: Double) -> Decimal {
    let parts = value.description.split(separator: "e")
    var digits: [UInt8] = []
    var point = 0
    var seenPoint = false
    for byte in (parts.first ?? "0").utf8 {
      if byte == UInt8(ascii: ".") {
        seenPoint = true
      } else {
        digits.append(byte)
        if !seenPoint { point += 1 }
      }
    }
    if parts.count > 1 { point += Int(parts[1]) ?? 0 }
    while digits.count > 1, digits.first == UInt8(ascii: "0") {
      digits.removeFirst()
      point -= 1
    }
    while digits.count > 1, digits.last == UInt8(ascii: "0") { digits.removeLast() }
    if digits == [UInt8(ascii: "0")] { point = 1 }
    return Decimal(digits: digits, point: point)
  }

  private static func rounded(_ value: Double, digits count: Int) -> Decimal {
    let text = printf("%.*e", count - 1, value)
    let parts = text.split(separator: "e")
    let digits = (parts.first ?? "0").utf8.filter { $0 != UInt8(ascii: ".") }
    return Decimal(digits: digits, point: (parts.count > 1 ? Int(parts[1]) ?? 0 : 0) + 1)
  }

  /// C's formatting with a precision. It is exact, like Go's.
  static func printf(_ format: String, _ precision: Int, _ value: Double) -> String {
    print(format, [Int32(clamping: precision), value], capacity: precision + 400)
  }

  private static func print(_ format: String, _ values: [any CVarArg], capacity: Int) -> String {
    var buffer = [CChar](repeating: 0, count: capacity)
    let length = withVaList(values) { vsnprintf(&buffer, capacity, format, $0) }
    return String(decoding: buffer.prefix(max(0, Int(length))).map { UInt8(bitPattern: $0) }, as: UTF8.self)
  }

  /// `0x1.8p+00`
  static func hexadecimal(_ value: Double, precision: Int?) -> String {
    if !value.isFinite { return text(value, .general) }
    let text = precision.map { printf("%.*a", $0, value) } ?? print("%a", [value], capacity: 64)
    let parts = text.split(separator: "p")
    guard parts.count == 2 else { return text }
    let power = parts[1].dropFirst()
    return "\(parts[0])p\(parts[1].prefix(1))\(power.utf8.count < 2 ? "0" : "")\(power)"
  }
}
