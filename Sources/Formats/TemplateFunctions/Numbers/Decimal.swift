internal import Primitives

/// A decimal number for sums without the errors of binary fractions: 0.1 + 0.2 is 0.3. If a result has too many digits,
/// it is nil.
struct Decimal {
  private var digits: Int128
  /// The power of ten that the digits are multiplied with.
  private var exponent: Int

  private init(_ digits: Int128, _ exponent: Int) {
    self.digits = digits
    self.exponent = exponent
  }

  init?(_ value: Double) {
    guard value.isFinite else { return nil }
    let parts = value.description.split(separator: "e")
    let mantissa = parts[0].split(separator: ".")
    let fraction = mantissa.count > 1 ? String(mantissa[1]) : ""
    guard let digits = Int128(String(mantissa[0]) + fraction) else { return nil }
    self.digits = digits
    exponent = (parts.count > 1 ? Int(parts[1]) ?? 0 : 0) - fraction.utf8.count
  }

  /// The result for two fractions; nil if it has too many digits.
  static func calculate(_ a: Double, _ b: Double, _ operation: (Decimal, Decimal) -> Decimal?) -> Double? {
    guard let first = Decimal(a), let second = Decimal(b) else { return nil }
    return operation(first, second)?.double
  }

  private var double: Double { Double("\(digits)e\(exponent)") ?? 0 }

  static func + (a: Decimal, b: Decimal) -> Decimal? {
    let exponent = min(a.exponent, b.exponent)
    guard let first = a.scaled(to: exponent), let second = b.scaled(to: exponent) else { return nil }
    let (sum, overflow) = first.addingReportingOverflow(second)
    return overflow ? nil : Decimal(sum, exponent)
  }

  static func - (a: Decimal, b: Decimal) -> Decimal? { a + Decimal(-b.digits, b.exponent) }

  static func * (a: Decimal, b: Decimal) -> Decimal? {
    let (product, overflow) = a.digits.multipliedReportingOverflow(by: b.digits)
    return overflow ? nil : Decimal(product, a.exponent + b.exponent)
  }

  /// The quotient with 16 digits after the point, rounded. The divisor must not be zero.
  static func quotient(_ a: Decimal, _ b: Decimal) -> Decimal? {
    guard let dividend = Decimal(a.digits, a.exponent - b.exponent).scaled(to: -16), b.digits != 0 else { return nil }
    let (quotient, remainder) = dividend.quotientAndRemainder(dividingBy: b.digits)
    let roundsUp = remainder.magnitude * 2 >= b.digits.magnitude
    return Decimal(quotient + (roundsUp ? ((dividend < 0) == (b.digits < 0) ? 1 : -1) : 0), -16)
  }

  /// The digits for a smaller or equal exponent. For a larger one, digits would be lost.
  private func scaled(to other: Int) -> Int128? {
    if exponent < other { return cut(to: other) }
    if digits == 0 { return 0 }
    guard exponent - other < 39 else { return nil }
    var result = digits
    for _ in other..<exponent {
      let (product, overflow) = result.multipliedReportingOverflow(by: 10)
      if overflow { return nil }
      result = product
    }
    return result
  }

  private func cut(to other: Int) -> Int128? {
    var result = digits
    for _ in exponent..<min(other, exponent + 40) { result /= 10 }
    return result
  }
}
