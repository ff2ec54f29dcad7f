internal import HCL
internal import JSONText
package import Primitives

/// Replaces `${var.NAME}` in texts. `$${` is a literal `${`.
package struct Variables: Sendable {
  package var values: StringMap<String>
  /// The variables that declare an empty default.
  var optional: StringSet = []
  private var isForPolicy = false
  /// The field that is being read, if an empty value would lift its restriction.
  private var restriction: String?

  package init(_ values: StringMap<String> = [:]) { self.values = values }

  /// For the text of a policy, in which a value must not add rules or widen a path. Pipelines often pass names that
  /// others have chosen.
  var forPolicy: Variables {
    var variables = self
    variables.isForPolicy = true
    return variables
  }

  /// For the value of a field, and for all that is nested in it.
  func forField(_ name: String) -> Variables {
    var variables = self
    if Self.restricts(name) { variables.restriction = name }
    return variables
  }

  /// It goes by the words of the name, because plugins have fields that only they know.
  private static func restricts(_ field: String) -> Bool {
    let words: [Substring] = ["bound", "cidr", "cidrs", "allowed", "disallowed", "denied", "required"]
    return field.split(separator: "_").contains(where: words.contains)
      || ["max_ttl", "max_lease_ttl", "num_uses", "secret_id_ttl"].contains(where: field.hasSuffix)
      || ["userfilter", "environment"].contains(field)
  }

  static func hasPolicySyntax(_ text: String) -> Bool {
    text.containsByte { $0 < 0x20 || $0 == 0x7F || "\"\\*+{}".utf8.contains($0) }
  }

  /// Without their values, `${…}/*` and `team/${…}*` would match everything below the part before them. With an empty
  /// segment or a dot segment, a `deny` would match nothing.
  private static func distortsPath(_ value: String, after previous: UInt8?, before next: UInt8?) -> Bool {
    let slash = UInt8(ascii: "/")
    func isBoundary(_ byte: UInt8?) -> Bool { byte == slash || byte == UInt8(ascii: "\"") }
    if value.utf8.allSatisfy({ " /".utf8.contains($0) }) {
      return next == UInt8(ascii: "*") || (isBoundary(previous) && isBoundary(next))
    }
    let text = (previous == slash ? "/" : "x") + value + (next == slash ? "/" : "x")
    return ["//", "/./", "/../", "/ ", " /"].contains { text.contains($0) }
  }

  /// Plain policies can contain other texts in `${…}`, which stay.
  func expand(_ text: String, keepsOthers: Bool = false) throws(ConfigurationFileError) -> String {
    guard text.contains("${") else { return text }
    let input = Array(text.utf8)
    let dollar = UInt8(ascii: "$")
    let brace = UInt8(ascii: "{")
    var output: [UInt8] = []
    output.reserveCapacity(input.count)
    var at = 0
    while at < input.count {
      let rest = input[at...]
      if rest.starts(with: "$${var.".utf8) || !keepsOthers && rest.starts(with: [dollar, dollar, brace]) {
        output += [dollar, brace]
        at += 3
      } else if rest.starts(with: "${var.".utf8) {
        guard let end = rest.firstIndex(of: UInt8(ascii: "}")) else {
          throw ConfigurationFileError("${var. has no closing brace")
        }
        let name = String(decoding: input[(at + 6)..<end], as: UTF8.self).trimmingWhitespace()
        guard let value = values[name] else {
          throw ConfigurationFileError(
            "the variable \(HCLText.quoted(name)) has no value. Use -var \(name)=VALUE, or give it a default")
        }
        if let restriction, !optional.contains(name), value.utf8.allSatisfy(" \t\r\n,".utf8.contains) {
          throw ConfigurationFileError(
            "the variable \(HCLText.quoted(name)) is empty, which would lift the restriction "
              + "\(HCLText.quoted(restriction)). Give it a value, or declare it with default = \"\"")
        }
        if isForPolicy, Self.hasPolicySyntax(value) {
          throw ConfigurationFileError(
            "the variable \(HCLText.quoted(name)) is used in a policy, so its value cannot contain quotes, "
              + "backslashes, line ends, braces, * or +")
        }
        if isForPolicy, Self.distortsPath(value, after: output.last, before: input[(end + 1)...].first) {
          throw ConfigurationFileError(
            "the variable \(HCLText.quoted(name)) would change the meaning of a path in a policy")
        }
        output += value.utf8
        at = end + 1
      } else if !keepsOthers, rest.starts(with: [dollar, brace]) {
        throw ConfigurationFileError(
          "unknown expression in ${…}. Use ${var.NAME} for variables, and $${ for a literal ${. References such as "
            + "${env.NAME} must be the whole text of a field")
      } else {
        output.append(input[at])
        at += 1
      }
    }
    return String(decoding: output, as: UTF8.self)
  }

  /// The text from which `expand` makes `text`.
  static func escaped(_ text: String, keepsOthers: Bool = false) -> String {
    keepsOthers
      ? text.replacing("${var.", with: "$${var.") : text.replacing("${", with: "$${")
  }
}
