internal import Primitives

/// What `html`, `js` and `urlquery` do to a text.
enum Escaping {
  static func html(_ bytes: [UInt8]) -> [UInt8] {
    var out: [UInt8] = []
    out.reserveCapacity(bytes.count)
    for byte in bytes {
      switch byte {
      case 0: out += "\u{FFFD}".utf8
      case UInt8(ascii: "\""): out += "&#34;".utf8
      case UInt8(ascii: "'"): out += "&#39;".utf8
      case UInt8(ascii: "&"): out += "&amp;".utf8
      case UInt8(ascii: "<"): out += "&lt;".utf8
      case UInt8(ascii: ">"): out += "&gt;".utf8
      default: out.append(byte)
      }
    }
    return out
  }

  static func javaScript(_ bytes: [UInt8]) -> [UInt8] {
    var out: [UInt8] = []
    out.reserveCapacity(bytes.count)
    UTF8Decoding.forEach(bytes) { scalar, range in
      switch scalar {
      case "'", "\"", "\\": out += [UInt8(ascii: "\\"), UInt8(truncatingIfNeeded: scalar.value)]
      case "<", ">", "&", "=": out += "\\u".utf8 + hex(scalar)
      case _ where scalar.value < 0x20: out += "\\u".utf8 + hex(scalar)
      case _ where scalar.isASCII || GoQuote.isPrintable(scalar): out += bytes[range]
      default: out += "\\u".utf8 + hex(scalar)
      }
    }
    return out
  }

  private static func hex(_ scalar: UnicodeScalar) -> [UInt8] {
    let text = String(scalar.value, radix: 16, uppercase: true)
    return Array((String(repeating: "0", count: max(0, 4 - text.utf8.count)) + text).utf8)
  }

  static func query(_ bytes: [UInt8]) -> [UInt8] {
    var out: [UInt8] = []
    out.reserveCapacity(bytes.count)
    for byte in bytes {
      switch byte {
      case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
        UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "-"), UInt8(ascii: "."), UInt8(ascii: "_"),
        UInt8(ascii: "~"):
        out.append(byte)
      case UInt8(ascii: " "): out.append(UInt8(ascii: "+"))
      default: out += ("%" + Hex.encode([byte]).uppercased()).utf8
      }
    }
    return out
  }
}
