internal import Primitives

/// An element of GF(2^8) with the reduction polynomial x^8 + x^4 + x^3 + x + 1 (0x11B).
///
/// Multiplication uses no tables or branches, so timing and cache accesses do not depend on the operands.
struct FieldElement: Equatable {
  var bits: UInt8

  init(_ bits: UInt8) { self.bits = bits }

  /// Addition is also subtraction, because the field has characteristic 2.
  static func + (a: FieldElement, b: FieldElement) -> FieldElement { FieldElement(a.bits ^ b.bits) }

  static func * (a: FieldElement, b: FieldElement) -> FieldElement {
    var shifted = a.bits
    var rest = b.bits
    var product: UInt8 = 0
    for _ in 0..<8 {
      product ^= shifted & (0 &- (rest & 1))
      let carry = 0 &- (shifted >> 7)
      shifted = shifted << 1 ^ (0x1B & carry)
      rest >>= 1
    }
    return FieldElement(product)
  }

  /// The 254th power: the inverse of every element except zero. For zero, it is zero.
  var inverse: FieldElement {
    var power = self * self
    var product = power
    for _ in 0..<6 {
      power = power * power
      product = product * power
    }
    return product
  }
}
