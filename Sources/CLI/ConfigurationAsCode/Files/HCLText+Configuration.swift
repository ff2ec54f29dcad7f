internal import HCL
internal import JSONText
internal import Primitives

/// Values for configuration files, in which `${…}` is an expression.
extension HCLText {
  /// The name of a field, in quotes unless it is a plain word.
  static func key(_ name: String) -> String {
    let isWord =
      name.utf8.first?.isASCIILetter == true
      && name.utf8.allSatisfy { $0.isASCIIAlphanumeric || $0 == UInt8(ascii: "_") }
    return isWord && name != "true" && name != "false" ? name : quoted(name)
  }

  /// A text in quotes in which nothing is an expression.
  static func literal(_ text: String) -> String { quoted(Variables.escaped(text)) }

  static func reference(_ reference: SecretReference) -> String { "\"\(reference.text)\"" }

  /// A duration without zero parts, such as `1h30m`.
  static func duration(seconds: Int64) -> String {
    guard seconds > 0 else { return "\(seconds)s" }
    var text = ""
    if seconds >= 3600 { text += "\(seconds / 3600)h" }
    if seconds / 60 % 60 > 0 { text += "\(seconds / 60 % 60)m" }
    if seconds % 60 > 0 { text += "\(seconds % 60)s" }
    return text
  }

  /// A value with its expressions escaped. Long texts become heredocs, and objects several lines.
  /// - Parameter expressions: what stands in place of these members of an object.
  static func value(_ value: JSONValue, indent: String = "  ", expressions: StringMap<String> = [:]) -> String {
    switch value {
    case .null: return "\"\""
    case .bool(let bool): return bool ? "true" : "false"
    case .number(let number): return number.text
    case .string(let text):
      let lines = text.lines
      let isPlain = !text.containsByte { $0 < 0x20 && $0 != 0x0A && $0 != 0x09 || $0 == 0x7F }
      if lines.count > 1, isPlain, !lines.contains(where: { $0.trimmingWhitespace() == "EOT" }) {
        let body = lines.map { Variables.escaped($0) }.joined(separator: "\n")
        return "<<EOT\n\(body)\nEOT"
      }
      return literal(text)
    case .array(let values):
      let items = values.map { item -> String in
        if case .string(let text) = item { return literal(text) }
        return self.value(item, indent: indent + "  ")
      }
      let line = "[" + items.joined(separator: ", ") + "]"
      if line.utf8.count <= 90 { return line }
      let body = items.map { "\(indent)  \($0),\n" }.joined()
      return "[\n\(body)\(indent)]"
    case .object(let object):
      if object.isEmpty { return "{}" }
      let width = object.names.map { literal($0).count }.max() ?? 0
      let members = object.members.map { member -> String in
        let name = literal(member.name)
        let gap = String(repeating: " ", count: width - name.count)
        // A heredoc would add a line end, which counts in an object.
        let exact =
          expressions[member.name] ?? member.value.stringValue.flatMap { $0.hasSuffix("\n") ? nil : literal($0) }
        return "\(indent)  \(name)\(gap) = \(exact ?? self.value(member.value, indent: indent + "  "))\n"
      }
      return "{\n\(members.joined())\(indent)}"
    }
  }
}
