/// Hexadecimal (RFC 4648, section 8).
public enum Hex {
  package static func encode(_ bytes: some Sequence<UInt8>) -> String { encode(Array(bytes)) }

  package static func encode(_ bytes: [UInt8]) -> String {
    String(unsafeUninitializedCapacity: 2 * bytes.count) { text in
      if let space = text.baseAddress { bytes.withUnsafeBytes { write($0, to: space) } }
      return 2 * bytes.count
    }
  }

  /// Writes two lower-case digits for each byte. `space` must have that size.
  package static func write(_ bytes: UnsafeRawBufferPointer, to space: UnsafeMutablePointer<UInt8>) {
    let out = UnsafeMutableRawPointer(space)
    var at = 0
    while bytes.count &- at >= 4 {
      let four = UInt32(littleEndian: bytes.loadUnaligned(fromByteOffset: at, as: UInt32.self))
      out.storeBytes(of: digits(four).littleEndian, toByteOffset: 2 &* at, as: UInt64.self)
      at &+= 4
    }
    for byte in bytes[at...] {
      space[2 &* at] = digit(byte >> 4)
      space[2 &* at &+ 1] = digit(byte & 15)
      at &+= 1
    }
  }

  /// The digits of four bytes at once. The first byte is in the lowest bits, as is the first digit.
  private static func digits(_ bytes: UInt32) -> UInt64 {
    var lanes = UInt64(bytes)
    lanes = (lanes | lanes << 16) & 0x0000_FFFF_0000_FFFF
    lanes = (lanes | lanes << 8) & 0x00FF_00FF_00FF_00FF
    let numbers = lanes >> 4 & 0x000F_000F_000F_000F | (lanes & 0x000F_000F_000F_000F) << 8
    let letters = (numbers &+ 0x0606_0606_0606_0606) >> 4 & 0x0101_0101_0101_0101
    return numbers &+ 0x3030_3030_3030_3030 &+ letters &* UInt64(UInt8(ascii: "a") - 10 - UInt8(ascii: "0"))
  }

  /// The lower-case digit of a number below 16.
  @inlinable
  public static func digit(_ value: UInt8) -> UInt8 {
    value < 10 ? UInt8(ascii: "0") + value : UInt8(ascii: "a") - 10 + value
  }

  /// Accepts both cases. Nil for an odd count or an invalid character.
  package static func decode(_ text: String) -> [UInt8]? {
    let input = Array(text.utf8)
    guard input.count % 2 == 0 else { return nil }
    var out: [UInt8] = []
    out.reserveCapacity(input.count / 2)
    for i in stride(from: 0, to: input.count, by: 2) {
      guard let high = value(input[i]), let low = value(input[i + 1]) else { return nil }
      out.append(high << 4 | low)
    }
    return out
  }

  package static func value(_ digit: UInt8) -> UInt8? {
    switch digit {
    case UInt8(ascii: "0")...UInt8(ascii: "9"): digit - UInt8(ascii: "0")
    case UInt8(ascii: "a")...UInt8(ascii: "f"): digit - UInt8(ascii: "a") + 10
    case UInt8(ascii: "A")...UInt8(ascii: "F"): digit - UInt8(ascii: "A") + 10
    default: nil
    }
  }
}

/// Base64 (RFC 4648, sections 4 and 5).
package enum Base64 {
  package enum Alphabet: Sendable { case standard, url }

  package static func encode(
    _ bytes: some Collection<UInt8>, alphabet: Alphabet = .standard, padded: Bool = true
  ) -> String {
    encode(Array(bytes), alphabet: alphabet, padded: padded)
  }

  package static func encode(_ bytes: [UInt8], alphabet: Alphabet = .standard, padded: Bool = true) -> String {
    let letters = alphabet == .standard ? standardAlphabet : url
    return String(unsafeUninitializedCapacity: (bytes.count + 2) / 3 * 4) { out in
      bytes.withUnsafeBufferPointer { bytes in
        letters.withUnsafeBufferPointer { write(bytes, letters: $0, padded: padded, to: out) }
      }
    }
  }

  /// Returns the length of the text.
  private static func write(
    _ bytes: UnsafeBufferPointer<UInt8>, letters: UnsafeBufferPointer<UInt8>, padded: Bool,
    to out: UnsafeMutableBufferPointer<UInt8>
  ) -> Int {
    func put(_ a: UInt8, _ b: UInt8, _ c: UInt8, at place: Int) {
      let group = Int(a) &<< 16 | Int(b) &<< 8 | Int(c)
      out[place] = letters[group &>> 18]
      out[place &+ 1] = letters[group &>> 12 & 63]
      out[place &+ 2] = letters[group &>> 6 & 63]
      out[place &+ 3] = letters[group & 63]
    }
    let (groups, rest) = bytes.count.quotientAndRemainder(dividingBy: 3)
    for group in 0..<groups { put(bytes[3 &* group], bytes[3 &* group &+ 1], bytes[3 &* group &+ 2], at: 4 &* group) }
    if rest == 0 { return 4 * groups }
    put(bytes[3 * groups], rest == 2 ? bytes[3 * groups + 1] : 0, 0, at: 4 * groups)
    let end = 4 * groups + rest + 1
    for place in end..<4 * groups + 4 { out[place] = UInt8(ascii: "=") }
    return padded ? 4 * groups + 4 : end
  }

  /// The offset of the first invalid character in bytes. Error messages contain it, and clients know it from there.
  package struct Corrupt: Error, Equatable { package let offset: Int }

  /// Strict decoding: requires this alphabet, and padding exactly if `padded`. Skips line feeds and carriage returns.
  /// - Parameter strayBits: accepts set bits beyond the last byte. The same bytes then have several encodings.
  package static func decode(
    _ text: String, alphabet: Alphabet = .standard, padded: Bool = true, strayBits: Bool = false
  ) throws(Corrupt) -> [UInt8] {
    let values = alphabet == .standard ? standardAlphabetValues : urlValues
    var text = text
    return try text.withUTF8 { input in
      Result { () throws(Corrupt) in try decode(input, values, padded: padded, strayBits: strayBits) }
    }.get()
  }

  private static func decode(
    _ input: UnsafeBufferPointer<UInt8>, _ values: [UInt8], padded: Bool, strayBits: Bool
  ) throws(Corrupt) -> [UInt8] {
    var out = values.withUnsafeBufferPointer { leadingGroups(input, $0) }
    var group: UInt32 = 0
    var pending = 0
    var at = out.count / 3 * 4
    while at < input.count {
      let c = input[at]
      if c == 10 || c == 13 {
        at += 1
        continue
      }
      if c == UInt8(ascii: "=") { break }
      let v = values[Int(c)]
      if v == 255 { throw Corrupt(offset: at) }
      group = group << 6 | UInt32(v)
      pending += 1
      at += 1
      if pending == 4 {
        out.append(UInt8(truncatingIfNeeded: group >> 16))
        out.append(UInt8(truncatingIfNeeded: group >> 8))
        out.append(UInt8(truncatingIfNeeded: group))
        group = 0
        pending = 0
      }
    }
    var padding = 0
    let firstPad = at
    while at < input.count {
      if input[at] == UInt8(ascii: "=") {
        padding += 1
      } else if input[at] != 10 && input[at] != 13 {
        throw Corrupt(offset: at)
      }
      at += 1
    }
    switch pending {
    case 0 where padding == 0: break
    case 2 where padding == (padded ? 2 : 0):
      if group & 15 != 0 && !strayBits { throw Corrupt(offset: firstPad) }
      out.append(UInt8(truncatingIfNeeded: group >> 4))
    case 3 where padding == (padded ? 1 : 0):
      if group & 3 != 0 && !strayBits { throw Corrupt(offset: firstPad) }
      out.append(UInt8(truncatingIfNeeded: group >> 10))
      out.append(UInt8(truncatingIfNeeded: group >> 2))
    // Without padding, the error is at the start of the last group.
    default: throw Corrupt(offset: padding > 0 ? firstPad : input.count - pending)
    }
    return out
  }

  /// Decodes groups of four letters, up to the first group that has another character. Most texts have no other.
  private static func leadingGroups(_ input: UnsafeBufferPointer<UInt8>, _ values: UnsafeBufferPointer<UInt8>)
    -> [UInt8]
  {
    [UInt8](unsafeUninitializedCapacity: input.count / 4 * 3 + 2) { out, count in
      let out = out
      var group = 0
      while group < input.count / 4 {
        let a = values[Int(input[4 &* group])]
        let b = values[Int(input[4 &* group &+ 1])]
        let c = values[Int(input[4 &* group &+ 2])]
        let d = values[Int(input[4 &* group &+ 3])]
        if a | b | c | d > 63 { break }
        out[3 &* group] = a << 2 | b >> 4
        out[3 &* group &+ 1] = b << 4 | c >> 2
        out[3 &* group &+ 2] = c << 6 | d
        group &+= 1
      }
      count = 3 * group
    }
  }

  private static let standardAlphabet = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/".utf8)
  private static let url = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_".utf8)
  private static let standardAlphabetValues = table(standardAlphabet)
  private static let urlValues = table(url)
  private static func table(_ letters: [UInt8]) -> [UInt8] {
    var values = [UInt8](repeating: 255, count: 256)
    for (i, letter) in letters.enumerated() { values[Int(letter)] = UInt8(i) }
    return values
  }
}
