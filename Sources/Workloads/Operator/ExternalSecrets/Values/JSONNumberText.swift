internal import JSONText
internal import Primitives

/// Numbers as Go prints them.
extension JSONNumber {
  /// As in JSON from a Vault server: with an exponent only for very large and very small numbers. Integers keep all
  /// their digits.
  var inJSON: String { formatted { $0 < -5 || $0 > 21 } }

  var hasExponent: Bool { text.containsByte { $0 | 0x20 == UInt8(ascii: "e") } }

  /// Without an exponent.
  var withoutExponent: String { formatted { _ in false } }

  /// - Parameter usesExponent: decides by the position of the decimal point relative to the first digit.
  private func formatted(_ usesExponent: (Int) -> Bool) -> String {
    guard text.containsByte(where: { $0 == UInt8(ascii: ".") || $0 | 0x20 == UInt8(ascii: "e") }) else { return text }
    let value = double
    guard value.isFinite else { return text }
    if value == 0 { return value.sign == .minus ? "-0" : "0" }
    let (digits, point) = Self.decimal(value.magnitude)
    let sign = value < 0 ? "-" : ""
    if usesExponent(point) {
      let fraction = digits.dropFirst()
      let exponent = point - 1
      return "\(sign)\(digits.prefix(1))\(fraction.isEmpty ? "" : ".")\(fraction)e\(exponent < 0 ? "-" : "+")"
        + String(exponent.magnitude)
    }
    if point <= 0 { return "\(sign)0." + String(repeating: "0", count: -point) + digits }
    let count = digits.utf8.count
    if point >= count { return sign + digits + String(repeating: "0", count: point - count) }
    return "\(sign)\(digits.prefix(point)).\(digits.dropFirst(point))"
  }

  /// The shortest digits that identify a positive number, and how many of them are before the decimal point.
  private static func decimal(_ value: Double) -> (digits: String, point: Int) {
    let parts = value.description.split(separator: "e", maxSplits: 1)
    let mantissa = parts[0].split(separator: ".", omittingEmptySubsequences: false)
    let exponent = parts.count > 1 ? Int(parts[1]) ?? 0 : 0
    let whole = Array(mantissa[0].utf8)
    var digits = whole + (mantissa.count > 1 ? Array(mantissa[1].utf8) : [])
    var point = whole.count + exponent
    let zero = UInt8(ascii: "0")
    while digits.first == zero {
      digits.removeFirst()
      point -= 1
    }
    while digits.last == zero { digits.removeLast() }
    return (String(decoding: digits, as: UTF8.self), point)
  }
}
