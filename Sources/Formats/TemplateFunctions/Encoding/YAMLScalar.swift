internal import GoTemplate
internal import Primitives

/// What texts without quotes mean in YAML 1.1, as the Go programs read it: `on` is true, and `010` is 8.
enum YAMLScalar {
  private static let booleans: StringMap<Bool> = {
    var words: StringMap<Bool> = [:]
    for (word, value) in [
      ("y", true), ("yes", true), ("on", true), ("true", true), ("n", false), ("no", false), ("off", false),
      ("false", false),
    ] {
      words[word] = value
      words[word.uppercased()] = value
      words[word.prefix(1).uppercased() + word.dropFirst()] = value
    }
    return words
  }()

  private static let floats: StringMap<Double> = [
    ".nan": .nan, ".NaN": .nan, ".NAN": .nan, ".inf": .infinity, ".Inf": .infinity, ".INF": .infinity,
    "+.inf": .infinity, "+.Inf": .infinity, "+.INF": .infinity, "-.inf": -.infinity, "-.Inf": -.infinity,
    "-.INF": -.infinity,
  ]

  static func value(_ text: String) -> TemplateValue {
    if ["", "~", "null", "Null", "NULL"].contains(text) { return .null }
    if let value = booleans[text] { return .bool(value) }
    if let value = floats[text] { return .float(value) }
    guard let first = text.utf8.first, first.isASCIIDigit || "+-.".utf8.contains(first) else {
      return .string(text)
    }
    let plain = text.replacing("_", with: "")
    if let value = GoNumber.integer(plain) { return .int(value) }
    if let value = UInt64(plain) { return .uint(value, .uint64) }
    if isFloat(plain), let value = GoNumber.float(plain) { return .float(value) }
    return .string(text)
  }

  /// Digits with an optional point and exponent.
  private static func isFloat(_ text: String) -> Bool {
    let isHexadecimal = text.utf8.contains { ($0 | 0x20) == UInt8(ascii: "x") || ($0 | 0x20) == UInt8(ascii: "p") }
    return !isHexadecimal && !text.hasSuffix("e")
  }
}
