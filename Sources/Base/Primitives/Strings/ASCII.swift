// swift-format-ignore: AllPublicDeclarationsHaveDocumentation
extension UInt8 {
  @inlinable
  public var isASCIIDigit: Bool { self >= 0x30 && self <= 0x39 }
  @inlinable
  public var isASCIILetter: Bool { self | 0x20 >= 0x61 && self | 0x20 <= 0x7A }
  @inlinable
  public var isASCIIAlphanumeric: Bool { isASCIIDigit || isASCIILetter }
  /// Space, tab, line feed, vertical tab, form feed or carriage return.
  @inlinable
  public var isASCIIWhitespace: Bool { self == 0x20 || (self >= 9 && self <= 13) }
  /// Printable, and not a space.
  @inlinable
  public var isASCIIGraphic: Bool { self > 0x20 && self < 0x7F }
  /// Allowed in HTTP's methods and in the names of headers (RFC 9110, section 5.6.2). It reads a bit set over ASCII.
  @inlinable
  public var isTokenCharacter: Bool {
    let bits: UInt64 = self < 64 ? 0x03FF_6CFA_0000_0000 : self < 128 ? 0x57FF_FFFF_C7FF_FFFE : 0
    return bits &>> UInt64(self) & 1 == 1
  }
}
