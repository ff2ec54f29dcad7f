internal import Primitives

/// Reads characters from bytes that can be invalid UTF-8, as Go does: an invalid byte is one replacement character.
package enum UTF8Decoding {
  /// The first character. An invalid one is U+FFFD with the length 1.
  package static func first(_ bytes: ArraySlice<UInt8>) -> (scalar: UnicodeScalar, length: Int) {
    let invalid: (UnicodeScalar, Int) = ("\u{FFFD}", 1)
    guard let lead = bytes.first else { return ("\u{FFFD}", 0) }
    if lead < 0x80 { return (UnicodeScalar(lead), 1) }
    let length = lead >= 0xF0 ? 4 : lead >= 0xE0 ? 3 : 2
    guard lead >= 0xC2, lead < 0xF5, bytes.count >= length else { return invalid }
    var value = UInt32(lead) & (0x7F >> UInt32(length))
    for byte in bytes.dropFirst().prefix(length - 1) {
      guard byte & 0xC0 == 0x80 else { return invalid }
      value = value << 6 | UInt32(byte & 0x3F)
    }
    let smallest: UInt32 = length == 2 ? 0x80 : length == 3 ? 0x800 : 0x10000
    guard value >= smallest, let scalar = UnicodeScalar(value) else { return invalid }
    return (scalar, length)
  }

  /// The byte ranges of all characters.
  package static func forEach(_ bytes: [UInt8], _ body: (UnicodeScalar, Range<Int>) -> Void) {
    var at = 0
    while at < bytes.count {
      let (scalar, length) = first(bytes[at...])
      body(scalar, at..<at + length)
      at += length
    }
  }

  package static func scalars(_ bytes: [UInt8]) -> [UnicodeScalar] {
    var scalars: [UnicodeScalar] = []
    scalars.reserveCapacity(bytes.count)
    forEach(bytes) { scalar, _ in scalars.append(scalar) }
    return scalars
  }

  /// The number of characters.
  package static func count(_ bytes: [UInt8]) -> Int {
    var count = 0
    forEach(bytes) { _, _ in count += 1 }
    return count
  }

  package static func append(_ scalar: UnicodeScalar, to bytes: inout [UInt8]) {
    if scalar.isASCII { bytes.append(UInt8(truncatingIfNeeded: scalar.value)) } else { bytes += scalar.utf8 }
  }
}
