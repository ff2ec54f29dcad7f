internal import JSONText
internal import Primitives

/// What a text without quotes means in YAML 1.1, as Go programs read it: `on` is true, and `010` is 8. Dates and
/// `1:30` are texts.
package enum PlainScalar {
  case null, text
  /// `isWord` for those such as `yes`, which are texts in YAML 1.2.
  case bool(Bool, isWord: Bool)
  case integer(Int128)
  case fraction(Double)

  package init(_ text: String) {
    switch text {
    case "", "null", "~", "Null", "NULL": self = .null
    case "true", "True", "TRUE": self = .bool(true, isWord: false)
    case "false", "False", "FALSE": self = .bool(false, isWord: false)
    case "y", "Y", "yes", "Yes", "YES", "on", "On", "ON": self = .bool(true, isWord: true)
    case "n", "N", "no", "No", "NO", "off", "Off", "OFF": self = .bool(false, isWord: true)
    case ".inf", ".Inf", ".INF", "+.inf", "+.Inf", "+.INF": self = .fraction(.infinity)
    case "-.inf", "-.Inf", "-.INF": self = .fraction(-.infinity)
    case ".nan", ".NaN", ".NAN": self = .fraction(.nan)
    default: self = Self.number(text) ?? .text
    }
  }

  /// - Parameter tag: `null`, `bool`, `int` or `float`.
  func fits(tag: String) -> Bool {
    switch self {
    case .null: tag == "null"
    case .bool: tag == "bool"
    case .integer: tag == "int" || tag == "float"
    case .fraction: tag == "float"
    case .text: false
    }
  }

  private static func number(_ text: String) -> PlainScalar? {
    guard let first = text.utf8.first, "+-.0123456789".utf8.contains(first) else { return nil }
    let bytes = text.utf8.filter { $0 != UInt8(ascii: "_") }
    if let value = integer(bytes[...]) { return .integer(value) }
    // Swift also reads hexadecimal fractions and words such as "-inf".
    guard bytes.allSatisfy("+-.0123456789eE".utf8.contains),
      let value = Double(String(decoding: bytes, as: UTF8.self)), value.isFinite
    else { return nil }
    return .fraction(value)
  }

  /// Integers of 64 bits, with the prefixes of Go.
  private static func integer(_ bytes: ArraySlice<UInt8>) -> Int128? {
    let isNegative = bytes.first == UInt8(ascii: "-")
    var digits = isNegative || bytes.first == UInt8(ascii: "+") ? bytes.dropFirst() : bytes
    var radix = 10
    if digits.first == UInt8(ascii: "0"), let letter = digits.dropFirst().first {
      let prefixed: Int? =
        switch letter | 0x20 {
        case UInt8(ascii: "x"): 16
        case UInt8(ascii: "o"): 8
        case UInt8(ascii: "b"): 2
        default: nil
        }
      radix = prefixed ?? 8
      digits = digits.dropFirst(prefixed == nil ? 1 : 2)
    }
    guard let first = digits.first, first >= UInt8(ascii: "0"),
      let magnitude = UInt64(String(decoding: digits, as: UTF8.self), radix: radix)
    else { return nil }
    return isNegative ? -Int128(magnitude) : Int128(magnitude)
  }
}
