internal import HCL
package import JSONText
internal import Primitives

/// Describes changes for people. Contains no secrets, since changes contain none.
package enum ChangeText {
  /// One object: a title with a sign, and a line for each field.
  package static func lines(_ change: Change) -> [String] {
    let (sign, remark): (String, String) =
      switch change.action {
      case .create: ("+", "")
      case .update: ("~", "")
      case .replace: ("±", "  (deleted and created again)")
      case .delete: ("-", "")
      }
    var lines = ["\(sign) \(change.object.title)\(remark)"]
    let width = change.fields.map { $0.field.count }.max() ?? 0
    for field in change.fields {
      let name = field.field + String(repeating: " ", count: width - field.field.count)
      lines += self.lines(field, name: name, isNew: change.previous == nil).map { "    \($0)" }
    }
    if change.sendsSecrets {
      for (field, reference) in change.object.references {
        lines.append("    \(field): sent from \(reference.text)")
      }
    }
    if change.action == .update, change.object.kind.name == "plugin",
      !change.object.references.contains(where: { $0.field == "env" })
    {
      lines.append("    env: none is declared, so any that the entry has is removed")
    }
    if let refusal = change.refusal { lines.append("  ! \(refusal)") }
    return lines
  }

  /// A secret of an application, with the names of its new values.
  package static func lines(_ change: SecretAddition) -> [String] {
    var lines = ["\(change.version == 0 ? "+" : "~") secret \(change.secret.title)"]
    lines += change.generated.map { "    \($0.key): generated" }
    lines += change.placeholders.map { "    \($0.key): placeholder" }
    if let refusal = change.refusal { lines.append("  ! \(refusal)") }
    return lines
  }

  /// One object whose state on the server differs. Values are those of the files, then those of the server.
  package static func driftLines(_ change: Change) -> [String] {
    if change.action == .delete { return ["+ \(change.object.title)  (only on the server)"] }
    guard change.previous != nil else { return ["- \(change.object.title)  (missing on the server)"] }
    var reversed = change
    reversed.refusal = nil
    reversed.sendsSecrets = false
    reversed.fields = change.fields.map {
      FieldChange(field: $0.field, type: $0.type, old: $0.new, new: $0.old)
    }
    var lines = Self.lines(reversed)
    lines[0] = "~ \(change.object.title)"
    if change.sendsSecrets { lines.append("    the secrets of version \(change.object.version) were not sent yet") }
    return lines
  }

  package static func json(_ change: Change) -> JSONObject {
    let action =
      switch change.action {
      case .create: "create"
      case .update: "update"
      case .replace: "replace"
      case .delete: "delete"
      }
    let fields = change.fields.map { field -> JSONValue in
      ["field": .string(field.field), "old": change.previous == nil ? .null : field.old, "new": field.new]
    }
    var json: JSONObject = [
      "action": .string(action), "object": .string(change.object.title), "path": .string(change.object.completePath),
      "fields": .array(fields),
    ]
    if change.sendsSecrets { json["secrets"] = .strings(change.object.references.map(\.field)) }
    if let refusal = change.refusal { json["refusal"] = .string(refusal) }
    return json
  }

  /// A line such as `2 to create, 1 to change, 0 to delete`.
  package static func summary(_ changes: [Change]) -> String {
    let created = changes.count { $0.action == .create }
    let deleted = changes.count { $0.action == .delete }
    return "\(created) to create, \(changes.count - created - deleted) to change, \(deleted) to delete"
  }

  private static func lines(_ change: FieldChange, name: String, isNew: Bool) -> [String] {
    if let old = change.old.stringValue, let new = change.new.stringValue,
      old.lines.count > 1 || new.lines.count > 1
    {
      var lines = ["\(name):"]
      for line in LineDifference.lines(old.lines, new.lines) { lines.append("  \(line.withControlsReplaced)") }
      return lines
    }
    if case .array(let old) = change.old, case .array(let new) = change.new, !isNew, change.type == .list {
      var words = old.filter { !new.contains($0) }.map { "-\(text($0, .text))" }
      words += new.filter { !old.contains($0) }.map { "+\(text($0, .text))" }
      return ["\(name): \(words.joined(separator: " "))"]
    }
    let new = Self.text(change.new, change.type)
    return [isNew ? "\(name): \(new)" : "\(name): \(text(change.old, change.type)) → \(new)"]
  }

  private static func text(_ value: JSONValue, _ type: ObjectField.FieldType) -> String {
    if type == .duration, let seconds = value.int64Value { return HCLText.duration(seconds: seconds) }
    return JSONText(value).string
  }
}
