internal import Primitives

/// Character classes of HTTP as bit sets over ASCII.
extension UInt8 {
  /// Characters of a host with its port (RFC 3986, section 3.2.2), including the brackets of IPv6 addresses.
  var isHostCharacter: Bool { Self.contains(0x2FFF_7FF2_0000_0000, 0x47FF_FFFE_AFFF_FFFE, self) }

  var isDigit: Bool { self &- 48 < 10 }

  var isBlank: Bool { self == 32 || self == 9 }

  private static func contains(_ low: UInt64, _ high: UInt64, _ byte: UInt8) -> Bool {
    if byte < 64 { return low >> UInt64(byte) & 1 == 1 }
    if byte < 128 { return high >> UInt64(byte & 63) & 1 == 1 }
    return false
  }
}
