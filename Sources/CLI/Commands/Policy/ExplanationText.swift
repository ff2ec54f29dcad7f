internal import AccessPolicy
internal import CommandFramework
internal import JSONText
internal import Primitives

/// Formats an explanation from the server or from this program as text.
enum ExplanationText {
  static func lines(_ explanation: JSONObject) -> [String] {
    let verdict =
      explanation["allowed"] == true ? "Allowed" : explanation["needs_approval"] == true ? "Needs approval" : "Denied"
    let request = "\(text(explanation, "operation")) \(text(explanation, "path"))"
    var lines = ["\(verdict): \(request)", "  \(text(explanation, "reason"))"]
    if explanation["namespace"] != nil {
      func place(_ name: String) -> String { text(explanation, name).isEmpty ? "root" : text(explanation, name) }
      lines += section(
        "Namespaces",
        [
          "  of the request: \(place("namespace"))",
          "  of the token and the patterns below: \(place("token_namespace"))",
        ])
    }
    let factors = (explanation["factors"]?.arrayValue ?? []).map {
      "  \($0["name"].cell): \($0["approvals"].cell) from \(texts($0["group_names"]).joined(separator: ", "))"
    }
    lines += section("Approvals", factors)
    let title = explanation["allowed"] == true ? "Warning" : "Likely cause"
    lines += section(title, (explanation["hint"]?.stringValue).map { ["  " + $0] } ?? [])
    lines += section("Policies", policies(explanation["policies"]?.arrayValue ?? []))
    lines += section("Rules that match the path", rules(explanation["rules"]?.arrayValue ?? []))
    let skipped = (explanation["skipped_rules"]?.arrayValue ?? []).map { "  " + reference($0) }
    lines += section("Skipped rules, because their templates have no value here", skipped)
    let missing = (explanation["missing"]?.arrayValue ?? []).map { "  " + ($0["text"]?.stringValue ?? "") }
    lines += section("Missing", missing)
    let rule = text(explanation, "smallest_rule")
    var smallest = rule.isEmpty ? [] : rule.split(separator: "\n").map { "  " + $0 }
    let note = text(explanation, "note")
    if !note.isEmpty { smallest.append("  " + (rule.isEmpty ? "" : "# ") + note) }
    lines += section(rule.isEmpty ? "No rule to add" : "Smallest rule that would allow it", smallest)
    return lines
  }

  private static func text(_ object: JSONObject, _ name: String) -> String { object[name]?.stringValue ?? "" }

  private static func section(_ title: String, _ lines: [String]) -> [String] {
    lines.isEmpty ? [] : ["", title] + lines
  }

  private static func policies(_ values: [JSONValue]) -> [String] {
    guard !values.isEmpty else { return [] }
    let rows = values.map { value -> [String] in
      let name = "  " + policy(value, "name")
      if value["exists"] == false { return [name, "does not exist"] }
      if name == "  root" { return [name, "allows everything"] }
      return [
        name,
        "\(count(value, "rules")) \(value["rules"] == 1 ? "rule" : "rules"), \(count(value, "matching_rules")) match",
      ]
    }
    return [Table.aligned(rows)]
  }

  private static func policy(_ value: JSONValue, _ member: String) -> String {
    PolicyName(value[member].cell, in: value["namespace"].cell).qualified
  }

  private static func count(_ value: JSONValue, _ name: String) -> String {
    value[name]?.int64Value.map { $0 == 0 ? "none" : String($0) } ?? "none"
  }

  private static func rules(_ values: [JSONValue]) -> [String] {
    values.flatMap { value -> [String] in
      let mark = value["decides"] == true ? "=> " : "   "
      let capabilities = texts(value["capabilities"])
      var lines = [
        "  \(mark)\"\(value["pattern"]?.stringValue ?? "")\" [\(capabilities.joined(separator: ", "))]",
        "     \(value["why"]?.stringValue ?? "")",
      ]
      lines += (value["from"]?.arrayValue ?? []).map { "     from " + reference($0) }
      return lines
    }
  }

  /// `team, line 4: "secret/data/team/*" [read]`
  static func reference(_ value: JSONValue) -> String {
    let capabilities = texts(value["capabilities"]).joined(separator: ", ")
    return "\(policy(value, "policy")), line \(value["line"]?.int64Value ?? 0): "
      + "\"\(value["path"]?.stringValue ?? "")\" [\(capabilities)]"
  }

  private static func texts(_ value: JSONValue?) -> [String] { value?.arrayValue?.compactMap(\.stringValue) ?? [] }
}
