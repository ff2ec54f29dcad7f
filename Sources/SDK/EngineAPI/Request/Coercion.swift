package import JSONText
package import Primitives

/// Converts JSON values to the type of a field. All endpoints use it, so all are lenient in the same way.
package enum Coercion {
  package static func string(_ raw: JSONValue) throws(FieldMismatch) -> String {
    switch raw {
    case .string(let text): text
    case .number(let number): number.text
    case .bool(let value): value ? "1" : "0"
    case .null: ""
    case .array, .object: throw FieldMismatch("expected type 'string', got unconvertible type '\(name(raw))'")
    }
  }

  package static func bool(_ raw: JSONValue) throws(FieldMismatch) -> Bool {
    switch raw {
    case .bool(let value): return value
    case .null: return false
    case .number(let number): return try bool(.string(number.text))
    case .string(let text):
      if text.isEmpty { return false }
      if let value = parseBool(text) { return value }
      throw FieldMismatch("cannot parse '' as bool: strconv.ParseBool: parsing \"\(text)\": invalid syntax")
    case .array, .object: throw FieldMismatch("expected type 'bool', got unconvertible type '\(name(raw))'")
    }
  }

  /// The texts that Go parses as booleans; nil for any other text.
  package static func parseBool(_ text: String) -> Bool? { Bool(go: text) }

  package static func int(_ raw: JSONValue) throws(FieldMismatch) -> Int64 {
    switch raw {
    case .number(let number):
      if let value = number.int64 { return value }
      throw FieldMismatch("expected a whole number of at most 64 bits")
    case .bool(let value): return value ? 1 : 0
    case .null: return 0
    case .string(let text):
      if text.isEmpty { return 0 }
      if let value = prefixed(text) { return value }
      throw FieldMismatch("cannot parse '' as int: strconv.ParseInt: parsing \"\(text)\": invalid syntax")
    case .array, .object: throw FieldMismatch("expected type 'int', got unconvertible type '\(name(raw))'")
    }
  }

  package static func double(_ raw: JSONValue) throws(FieldMismatch) -> Double {
    switch raw {
    case .number(let number): return number.double
    case .bool(let value): return value ? 1 : 0
    case .null: return 0
    case .string(let text):
      if let value = Double(text), value.isFinite { return value }
      throw FieldMismatch("cannot parse '' as float: strconv.ParseFloat: parsing \"\(text)\": invalid syntax")
    case .array, .object: throw FieldMismatch("expected type 'float64', got unconvertible type '\(name(raw))'")
    }
  }

  /// Seconds as a number, or a duration in the API's notation. The empty text and null are zero.
  package static func duration(_ raw: JSONValue) throws(FieldMismatch) -> TimeSpan {
    switch raw {
    case .null: return .zero
    case .number(let number):
      // Some programs write whole numbers as `60.0`. Refuse fractions such as `1.5`: their meaning is unclear.
      guard let seconds = number.int64 ?? whole(number.double), number.int64 != nil || Double(seconds) == number.double
      else { throw FieldMismatch(durationReason(number.text)) }
      return try duration(.string(String(seconds)))
    case .string(let text):
      if text.isEmpty { return .zero }
      if hasPlainDays(text), let span = TimeSpan(api: text) { return span }
      if Int64(text) != nil { throw FieldMismatch("the length of time is too large") }
      throw FieldMismatch(durationReason(text))
    case .bool, .array, .object: throw FieldMismatch("could not parse duration from input")
    }
  }

  /// False for days such as `1e3d` or `0x10d`, which are errors rather than intended values.
  private static func hasPlainDays(_ text: String) -> Bool {
    text.utf8.last != UInt8(ascii: "d")
      || text.utf8.dropLast().allSatisfy { $0.isASCIIDigit || ".+-".utf8.contains($0) }
  }

  /// The error for a text that is not a duration. Clients match these texts.
  package static func durationReason(_ text: String) -> String {
    var rest = text.utf8[...]
    if let sign = rest.first, sign == UInt8(ascii: "-") || sign == UInt8(ascii: "+") { rest = rest.dropFirst() }
    while rest.first.map(\.isASCIIDigit) ?? false {
      rest = rest.drop { $0.isASCIIDigit }
      if rest.first == UInt8(ascii: ".") { rest = rest.dropFirst().drop { $0.isASCIIDigit } }
      let unit = String(decoding: rest.prefix { !$0.isASCIIDigit && $0 != UInt8(ascii: ".") }, as: UTF8.self)
      if unit.isEmpty { return "time: missing unit in duration \"\(text)\"" }
      if !["ns", "us", "µs", "μs", "ms", "s", "m", "h"].contains(unit) {
        return "time: unknown unit \"\(unit)\" in duration \"\(text)\""
      }
      rest = rest.dropFirst(unit.utf8.count)
    }
    return "time: invalid duration \"\(text)\""
  }

  package static func strings(_ raw: JSONValue, splitting: Bool) throws(FieldMismatch) -> [String] {
    switch raw {
    case .null: return []
    case .array(let values):
      var out: [String] = []
      for value in values { out.append(try string(value).trimmingWhitespace()) }
      return out
    case .object: throw FieldMismatch("expected a list of texts, got '\(name(raw))'")
    default:
      let text = try string(raw)
      if text.isEmpty { return [] }
      // People who know the JSON API type `policies='["a","b"]'` on the command line.
      if let values = list(text) { return try strings(.array(values), splitting: splitting) }
      if !splitting { return [text.trimmingWhitespace()] }
      return text.split(separator: ",", omittingEmptySubsequences: false).map { String($0).trimmingWhitespace() }
    }
  }

  /// The elements of a JSON list of strings or numbers; nil for any other text.
  private static func list(_ text: String) -> [JSONValue]? {
    guard text.utf8.first(where: { !isSpace($0) }) == UInt8(ascii: "["),
      let values = (try? JSONParser.parse(text))?.arrayValue,
      values.allSatisfy({ $0.stringValue != nil || $0.int64Value != nil })
    else { return nil }
    return values
  }

  package static func ints(_ raw: JSONValue) throws(FieldMismatch) -> [Int64] {
    switch raw {
    case .null: return []
    case .array(let values):
      var out: [Int64] = []
      for value in values { out.append(try int(value)) }
      return out
    case .string(let text):
      if let values = list(text) { return try ints(.array(values)) }
      var out: [Int64] = []
      for part in text.split(separator: ",") { out.append(try int(.string(String(part).trimmingWhitespace()))) }
      return out
    default: return [try int(raw)]
    }
  }

  package static func keyValues(_ raw: JSONValue) throws(FieldMismatch) -> StringMap<String> {
    var out: StringMap<String> = [:]
    switch raw {
    case .null: break
    case .object(let object):
      for member in object.members { out[member.name] = try string(member.value) }
    case .array(let values):
      for value in values {
        if case .object(let object) = value {
          for member in object.members { out[member.name] = try string(member.value) }
        } else {
          try pair(try string(value), into: &out)
        }
      }
    default:
      let text = try string(raw)
      if text.isEmpty { break }
      if text.utf8.first == UInt8(ascii: "{"), let object = (try? JSONParser.parse(text))?.objectValue {
        for member in object.members { out[member.name] = try string(member.value) }
        break
      }
      try pair(text, into: &out)
    }
    return out
  }

  private static func pair(_ text: String, into out: inout StringMap<String>) throws(FieldMismatch) {
    guard let equals = text.firstIndex(of: "="), equals > text.startIndex else {
      throw FieldMismatch("invalid key pair \"\(text)\"")
    }
    out[String(text[..<equals])] = String(text[text.utf8.index(after: equals)...])
  }

  /// Go's name for a JSON type. Clients match it in error messages.
  package static func name(_ raw: JSONValue) -> String {
    switch raw {
    case .null: "nil"
    case .bool: "bool"
    case .number: "json.Number"
    case .string: "string"
    case .array: "[]interface {}"
    case .object: "map[string]interface {}"
    }
  }

  /// The integer part of a double; nil if it exceeds 64 bits.
  package static func whole(_ value: Double) -> Int64? {
    value > -9.2e18 && value < 9.2e18 ? Int64(value) : nil
  }

  private static func prefixed(_ text: String) -> Int64? {
    if let value = Int64(text) { return value }
    let lower = text.lowercased()
    if lower.hasPrefix("0x") { return Int64(lower.dropFirst(2), radix: 16) }
    if lower.hasPrefix("0b") { return Int64(lower.dropFirst(2), radix: 2) }
    if lower.hasPrefix("0o") { return Int64(lower.dropFirst(2), radix: 8) }
    return nil
  }

  private static func isSpace(_ c: UInt8) -> Bool { c == 0x20 || (c >= 9 && c <= 13) }

  /// Trims an identifier. Files and terminals add line ends and blanks.
  package static func identifier(_ raw: JSONValue) -> JSONValue {
    raw.stringValue.map { .string($0.trimmingWhitespace()) } ?? raw
  }
}
