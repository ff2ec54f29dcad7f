internal import Primitives

/// One notification: the beginnings, or the ends, of problems of one kind.
package struct ProblemMessage: Sendable {
  private static let maxNames: Int = 5
  private static let longestName: Int = 80

  package let changes: [ProblemLedger.Change]
  let first: ProblemLedger.Change

  /// Takes the next message from the changes that are due. Programs get each change by itself.
  package init?(_ due: [ProblemLedger.Change], format: NotificationFormat) {
    guard let first = due.first else { return nil }
    self.first = first
    changes =
      format == .json
      ? [first]
      : due.filter {
        $0.problem.kind == first.problem.kind && $0.hasEnded == first.hasEnded && $0.isReplaced == first.isReplaced
      }
  }

  var isUrgent: Bool { !first.hasEnded && first.problem.kind.severity == .failure }

  /// The text for people. It has no cause, because that can quote anything that another system has said.
  func text(node: String, _ installation: Installation, now: Timestamp) -> String {
    let kind = first.problem.kind
    let head = "\(kind.rawValue)\(names) on \(node)"
    let since = changes.compactMap(\.problem.since).min() ?? now
    if first.hasEnded {
      return first.isReplaced
        ? "[replaced] \(head): this warning has become a failure"
        : "[ended] \(head): good news, \(kind.definition.end).\nIt began at \(Self.time(since))."
    }
    let remedy = kind.remedyParts
    var lines = [
      "[\(kind.severity.rawValue)] \(head): \(kind.summary).",
      "Since \(Self.time(since))" + (first.comesAndGoes ? ", and on and off before that." : "."),
      "Remedy: \(installation.adapted(remedy.text)).",
    ]
    if !remedy.text.contains("`") || kind == .sealed { lines.append("Details: " + installation.diagnosis(of: kind)) }
    lines.append("Runbook in the manual: \(remedy.runbook)")
    if changes.count == 1, Self.isPlain(first.problem.id) { lines.append("ID: " + first.problem.id) }
    return lines.joined(separator: "\n")
  }

  private var names: String {
    let subjects = changes.map(\.problem.subject).filter { !$0.isEmpty }
    return subjects.isEmpty ? "" : " " + subjects.map(Self.quoted).listed(atMost: Self.maxNames)
  }

  /// Users choose these names. So a name cannot end its quotes, begin a line, or become a link with a text of its own.
  private static func quoted(_ name: String) -> String {
    var text = ""
    for scalar in name.unicodeScalars.prefix(longestName) {
      let isSafe =
        scalar.properties.isAlphabetic || scalar.isASCII && isPlain(String(scalar))
        || " .+=".unicodeScalars.contains(scalar)
      text.unicodeScalars.append(isSafe && !scalar.properties.isDefaultIgnorableCodePoint ? scalar : "?")
    }
    return "\"" + text.replacing("://", with: ":??") + (name.unicodeScalars.count > longestName ? "…\"" : "\"")
  }

  private static func isPlain(_ text: String) -> Bool {
    text.utf8.count <= longestName && text.utf8.allSatisfy { $0.isASCIIAlphanumeric || "_-/:".utf8.contains($0) }
  }

  /// As `2027-01-01 03:12 UTC`.
  private static func time(_ time: Timestamp) -> String {
    String(time.rfc3339.prefix(16)).replacing("T", with: " ") + " UTC"
  }
}
