internal import GoTemplate
internal import Primitives

/// How Sprig takes any value for a number. What is not a number counts as 0.
extension TemplateValue {
  var asInteger: Int64 {
    switch underlying {
    case .bool(let value): value ? 1 : 0
    case .int(let value, _): value
    case .uint(let value, _): Int64(truncatingIfNeeded: value)
    case .float(let value): Int64(exactly: value.rounded(.towardZero)) ?? .min
    case .number(let text): Self.integer(text)
    case .string(let text): Self.integer(text.text)
    default: 0
    }
  }

  var asFloat: Double {
    switch underlying {
    case .bool(let value): value ? 1 : 0
    case .int(let value, _): Double(value)
    case .uint(let value, _): Double(value)
    case .float(let value): value
    case .number(let text): GoNumber.float(text) ?? 0
    case .string(let text): GoNumber.float(text.text) ?? 0
    default: 0
    }
  }

  /// "5.0" is a whole number, "5.5" is none. Prefixes choose the base, so "010" is 8.
  private static func integer(_ text: String) -> Int64 {
    let parts = text.split(separator: ".", omittingEmptySubsequences: false)
    if parts.count == 2, !parts[1].isEmpty, parts[1].utf8.allSatisfy({ $0 == UInt8(ascii: "0") }) {
      return GoNumber.integer(String(parts[0])) ?? 0
    }
    return GoNumber.integer(text) ?? 0
  }
}
