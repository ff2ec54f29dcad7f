internal import Primitives

/// Finds the next byte that needs special treatment in JSON, eight bytes at a time. Nearly all bytes of secrets and
/// responses need none.
package enum UnescapedRun {
  /// The number of bytes from `start` to the end of the string, an escape or a control character (RFC 8259, section 7).
  package static func inString(_ bytes: UnsafeBufferPointer<UInt8>, from start: Int) -> Int {
    end(bytes, from: start) { word in
      below(0x20, word) | equal(UInt8(ascii: "\""), word) | equal(UInt8(ascii: "\\"), word)
    } - start
  }

  /// The number of bytes from `start` that `JSONWriter` copies unchanged. The byte after them may also need no escape.
  static func unescaped(_ bytes: UnsafeBufferPointer<UInt8>, from start: Int) -> Int {
    end(bytes, from: start) { word in
      // Setting one bit makes two characters equal, so one comparison finds both: `<` and `>`, `"` and `&`. U+2028 and
      // U+2029 start with the byte E2.
      below(0x20, word) | equal(UInt8(ascii: ">"), word | repeated(2)) | equal(UInt8(ascii: "&"), word | repeated(4))
        | equal(UInt8(ascii: "\\"), word) | equal(0xE2, word)
    } - start
  }

  /// - Parameter marks: sets the highest bit of the first byte that ends the run. It may also set bits in later bytes.
  ///   The first byte is the least significant one.
  private static func end(
    _ bytes: UnsafeBufferPointer<UInt8>, from start: Int, marks: (UInt64) -> UInt64
  ) -> Int {
    guard start < bytes.count, let base = UnsafeRawPointer(bytes.baseAddress) else { return start }
    var at = start
    while bytes.count &- at >= 8 {
      let found = marks(UInt64(littleEndian: base.loadUnaligned(fromByteOffset: at, as: UInt64.self)))
      if found != 0 { return at &+ found.trailingZeroBitCount / 8 }
      at &+= 8
    }
    let rest = bytes.count &- at
    if rest == 0 { return at }
    // Fill the last word with spaces.
    var last: UInt64 = 0
    if bytes.count >= 8 {
      let word = base.loadUnaligned(fromByteOffset: bytes.count &- 8, as: UInt64.self)
      last = UInt64(littleEndian: word) >> UInt64(8 &* (8 &- rest))
    } else {
      for index in (at..<bytes.count).reversed() { last = last << 8 | UInt64(bytes[index]) }
    }
    let found = marks(last | repeated(0x20) << UInt64(8 &* rest))
    return found == 0 ? bytes.count : at &+ found.trailingZeroBitCount / 8
  }

  private static func repeated(_ byte: UInt8) -> UInt64 { 0x0101_0101_0101_0101 &* UInt64(byte) }

  /// Marks bytes below a limit of at most 0x80. Because of the borrow, bytes after the first match can be marked
  /// wrongly.
  private static func below(_ limit: UInt8, _ word: UInt64) -> UInt64 {
    (word &- repeated(limit)) & ~word & repeated(0x80)
  }

  private static func equal(_ byte: UInt8, _ word: UInt64) -> UInt64 { below(1, word ^ repeated(byte)) }
}
