internal import AuditSearch
internal import CommandFramework
internal import JSONText
internal import Primitives

/// Prints each entry immediately, so memory use is constant: in columns of fixed width, or as elements of a list.
struct EntryPrinter {
  let output: Output

  func print(_ entry: AuditEntry, isFirst: Bool) {
    switch output.format {
    case .json: output.line((isFirst ? "[" : ",") + "\n" + JSONText(entry.json).string)
    case .yaml: output.structured(.array([entry.json]))
    case .table, .pretty, .raw:
      if isFirst {
        let header = ["Time", "Type", "Operation", "Remote", "Who", "Path"]
        row(header)
        row(header.map { String(repeating: "-", count: $0.count) })
      }
      let who = entry.person.isEmpty ? entry.entityID : entry.person
      let note = entry.changes.map(Self.text) ?? entry.error.trimmingWhitespace()
      let path = note.isEmpty ? entry.path : "\(entry.path)  (\(note))"
      row([entry.json["time"]?.stringValue ?? "", entry.type, entry.operation, entry.remoteAddress, who, path])
    }
  }

  func finish(count: Int) {
    switch output.format {
    case .json: output.line(count == 0 ? "[]" : "]")
    case .yaml: if count == 0 { output.structured([]) }
    case .table, .pretty, .raw: if count == 0 { output.line("No entries match.") }
    }
  }

  /// Such as `group admins; members added: ann, bob`.
  private static func text(of changes: JSONValue) -> String {
    let details = (changes.objectValue?.members ?? []).filter { !["object", "name", "id"].contains($0.name) }.map {
      let values = ($0.value.arrayValue ?? [$0.value]).map { ($0["name"] ?? $0).cell }
      return $0.name.replacing("_", with: " ") + ($0.value == true ? "" : ": " + values.joined(separator: ", "))
    }
    let subject = [changes["object"], changes["name"]].compactMap { $0?.stringValue }.joined(separator: " ")
    return ([subject] + details).joined(separator: "; ")
  }

  private func row(_ cells: [String]) {
    let widths = [30, 8, 9, 15, 20]
    var line = ""
    for (index, cell) in cells.enumerated() {
      // Clients choose parts of the text. Control characters must not reach the reader's terminal.
      let text = Self.singleLine(cell)
      let shown = text.isEmpty ? "n/a" : text
      line += shown
      guard index < widths.count else { continue }
      line += String(repeating: " ", count: max(0, widths[index] - shown.unicodeScalars.count) + 2)
    }
    output.line(line)
  }

  /// Replaces line breaks and indentation by a space, because errors can have several lines.
  private static func singleLine(_ text: String) -> String {
    let parts = text.unicodeScalars.split { $0 == "\n" || $0 == "\r" || $0 == "\t" }
    let line = parts.map { String($0).trimmingWhitespace() }.filter { !$0.isEmpty }.joined(separator: " ")
    return line.withControlsReplaced
  }
}
