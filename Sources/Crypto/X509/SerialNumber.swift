internal import COpenSSL
package import Primitives

/// The serial number of a certificate, unique for its issuer.
package struct SerialNumber: Sendable, Hashable, CustomStringConvertible {
  /// Big endian, without leading zeros; empty for zero.
  package let magnitude: [UInt8]
  /// Serial numbers should be positive (RFC 5280, section 4.1.2.2), but some authorities got that wrong.
  package let isNegative: Bool

  /// RFC 5280 allows 20 bytes. Some authorities use a few more; nobody uses thousands, which take long to print.
  private static let maxBytes = 64

  package init(magnitude: [UInt8], isNegative: Bool = false) {
    self.magnitude = Array(magnitude.drop { $0 == 0 })
    self.isNegative = isNegative && !self.magnitude.isEmpty
  }

  init(_ integer: UnsafePointer<ASN1_INTEGER>) throws(MalformedStructure) {
    let bytes = ASN1.bytes(integer)
    guard bytes.count <= Self.maxBytes else { throw MalformedStructure("the serial number is too long") }
    self.init(magnitude: bytes, isNegative: ASN1_STRING_type(integer) == V_ASN1_NEG_INTEGER)
  }

  /// A random number for a new certificate: positive, 20 bytes at most, and too long to be guessed.
  package static func random(_ random: RandomSource) -> SerialNumber {
    var bytes = random.bytes(20)
    // The first bit would make it negative. The second one keeps its length.
    bytes[0] = bytes[0] & 0x7F | 0x40
    return SerialNumber(magnitude: bytes)
  }

  /// Reads pairs of hexadecimal digits, also with colons or hyphens between them. Nil for anything else.
  package init?(hex text: String) {
    guard !text.isEmpty, text.utf8.count <= 3 * Self.maxBytes else { return nil }
    var bytes: [UInt8] = []
    for pair in text.utf8.split(omittingEmptySubsequences: false, whereSeparator: { ":-".utf8.contains($0) }) {
      guard let part = Hex.decode(String(decoding: pair, as: UTF8.self)), !part.isEmpty else { return nil }
      bytes += part
    }
    self.init(magnitude: bytes)
  }

  /// Hexadecimal digits in pairs, as the API shows them: `4a:0b:17`.
  package var colonHex: String { Hex.pairs(magnitude, separator: ":") }
  /// The same with hyphens, for storage keys.
  package var hyphenHex: String { Hex.pairs(magnitude, separator: "-") }

  /// The number in decimal notation.
  package var description: String {
    var digits: [UInt8] = []
    var rest = magnitude[...]
    while !rest.isEmpty {
      var remainder = 0
      let quotient = rest.map { byte -> UInt8 in
        let value = remainder << 8 | Int(byte)
        remainder = value % 10
        return UInt8(truncatingIfNeeded: value / 10)
      }
      digits.append(UInt8(ascii: "0") + UInt8(truncatingIfNeeded: remainder))
      rest = quotient.drop { $0 == 0 }
    }
    if digits.isEmpty { return "0" }
    return (isNegative ? "-" : "") + String(decoding: digits.reversed(), as: UTF8.self)
  }
}

extension Hex {
  /// Pairs of digits with a separator between them; `00` for no bytes.
  package static func pairs(_ bytes: [UInt8], separator: String) -> String {
    var text = ByteBuffer(reserving: 3 * bytes.count)
    for byte in bytes.isEmpty ? [0] : bytes {
      if text.count > 0 { text.append(separator) }
      text.append(digit(byte >> 4))
      text.append(digit(byte & 15))
    }
    return text.string
  }
}
