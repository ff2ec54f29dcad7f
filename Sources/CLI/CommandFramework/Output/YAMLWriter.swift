package import JSONText
internal import Primitives
internal import YAML

/// Writes a JSON value as block-style YAML 1.1, with sorted names. Strings that a parser could read as another type are
/// quoted.
package enum YAMLWriter {
  package static func text(_ value: JSONValue) -> String {
    var out = ""
    block(value.sortedByName, indent: 0, to: &out)
    return out
  }

  /// Ends with a newline.
  private static func block(_ value: JSONValue, indent: Int, to out: inout String) {
    let margin = String(repeating: " ", count: indent)
    switch value {
    case .object(let object) where !object.isEmpty:
      for member in object.members {
        out += margin + scalar(member.name, indent: indent) + ":"
        switch member.value {
        case .object(let inner) where !inner.isEmpty:
          out += "\n"
          block(member.value, indent: indent + 2, to: &out)
        case .array(let values) where !values.isEmpty:
          // A list has the same indentation as its name.
          out += "\n"
          block(member.value, indent: indent, to: &out)
        default: out += " " + leaf(member.value, indent: indent) + "\n"
        }
      }
    case .array(let values) where !values.isEmpty:
      for value in values {
        var inner = ""
        switch value {
        case .object(let object) where !object.isEmpty: block(value, indent: indent + 2, to: &inner)
        case .array(let values) where !values.isEmpty: block(value, indent: indent + 2, to: &inner)
        default: inner = margin + "  " + leaf(value, indent: indent) + "\n"
        }
        out += margin + "- " + inner.dropFirst(indent + 2)
      }
    default: out += margin + leaf(value, indent: indent) + "\n"
    }
  }

  private static func leaf(_ value: JSONValue, indent: Int) -> String {
    switch value {
    case .null: "null"
    case .bool(let value): value ? "true" : "false"
    case .number(let number): number.text
    case .string(let text): scalar(text, indent: indent)
    case .array: "[]"
    case .object: "{}"
    }
  }

  private static func scalar(_ text: String, indent: Int) -> String {
    if ScalarForm.needsQuotes(text) || !text.unicodeScalars.allSatisfy(isPrintable) { return doubleQuoted(text) }
    if text.contains("\n") { return literal(text, indent: indent) ?? doubleQuoted(text) }
    return isPlain(text) ? text : "'" + text.replacing("'", with: "''") + "'"
  }

  /// Writes a literal block. Returns nil if the text would change in this form.
  private static func literal(_ text: String, indent: Int) -> String? {
    let lines = text.split(separator: "\n", omittingEmptySubsequences: false)
    guard let first = lines.first, !first.hasPrefix(" "), !first.isEmpty,
      lines.allSatisfy({ !$0.hasSuffix(" ") && !$0.contains("\t") }), !text.hasSuffix("\n\n")
    else { return nil }
    let margin = String(repeating: " ", count: indent + 2)
    let body = text.hasSuffix("\n") ? lines.dropLast() : lines[...]
    let shown = body.map { $0.isEmpty ? "" : margin + $0 }.joined(separator: "\n")
    return (text.hasSuffix("\n") ? "|\n" : "|-\n") + shown
  }

  private static func isPrintable(_ scalar: Unicode.Scalar) -> Bool {
    scalar == "\n"
      || (scalar.value >= 0x20 && scalar.value != 0x7F && !(0x80...0x9F).contains(scalar.value)
        && scalar.value != 0xFEFF && scalar.value != 0x2028 && scalar.value != 0x2029)
  }

  /// Whether a parser reads the unquoted text as a string.
  private static func isPlain(_ text: String) -> Bool {
    guard let first = text.unicodeScalars.first, let last = text.unicodeScalars.last else { return false }
    if first == " " || last == " " || last == ":" { return false }
    if ",[]{}#&*!|>'\"%@`".unicodeScalars.contains(first) { return false }
    if "-?:".unicodeScalars.contains(first) {
      guard let second = text.unicodeScalars.dropFirst().first, second != " " else { return false }
    }
    if text.hasPrefix("---") || text.hasPrefix("...") { return false }
    return !text.contains(": ") && !text.contains(" #")
  }

  private static func doubleQuoted(_ text: String) -> String {
    var out = "\""
    for scalar in text.unicodeScalars {
      switch scalar {
      case "\"": out += "\\\""
      case "\\": out += "\\\\"
      case "\n": out += "\\n"
      case "\t": out += "\\t"
      case "\r": out += "\\r"
      case _ where isPrintable(scalar): out.unicodeScalars.append(scalar)
      default:
        let digits = String(scalar.value, radix: 16, uppercase: true)
        let width = scalar.value <= 0xFF ? 2 : 4
        out += (width == 2 ? "\\x" : "\\u") + String(repeating: "0", count: max(0, width - digits.count)) + digits
      }
    }
    return out + "\""
  }
}
