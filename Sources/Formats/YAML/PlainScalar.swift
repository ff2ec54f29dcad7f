internal import JSONText
internal import Primitives

/// The meaning of texts without quotes: null, booleans and numbers as in JSON, everything else as text.
enum PlainScalar {
  static func value(_ text: String, _ event: EventStream.Event) throws(YAMLError) -> JSONValue {
    switch text {
    case "", "null", "~", "Null", "NULL": return .null
    case "true", "True", "TRUE": return .bool(true)
    case "false", "False", "FALSE": return .bool(false)
    default: break
    }
    if ["yes", "no", "on", "off", "y", "n"].contains(text.lowercased()) {
      throw event.error("\"\(text)\" is a boolean in some versions of YAML: quote it, or use true or false")
    }
    return number(text) ?? .string(text)
  }

  /// Numbers in the syntax of JSON (RFC 8259, section 6).
  private static func number(_ text: String) -> JSONValue? {
    guard let first = text.utf8.first, first == UInt8(ascii: "-") || (48...57).contains(first),
      let value = try? JSONParser.parse(text), value.numberValue != nil
    else { return nil }
    return value
  }
}
