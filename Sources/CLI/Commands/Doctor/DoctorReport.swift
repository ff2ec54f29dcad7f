internal import CommandFramework
internal import JSONText
internal import Primitives

/// Prints findings, the most urgent first.
struct DoctorReport {
  private let findings: [DoctorFinding]
  /// The last line of the text.
  private let ending: String?

  init(_ findings: [DoctorFinding], ending: String?) {
    self.findings = DoctorFinding.byUrgency(findings)
    self.ending = ending
  }

  /// - Throws: the exit status 2 if a check has failed.
  func show(withPassed: Bool, _ output: Output, _ environment: CommandEnvironment) throws(CommandFailure) {
    if output.isTable {
      for finding in findings where withPassed || finding.severity != .ok { show(finding, output, environment) }
      if let ending { output.line(ending) }
    } else {
      output.structured(["findings": .array(findings.map(\.json))])
    }
    if findings.contains(where: { $0.severity.rawValue <= DoctorFinding.Severity.failure.rawValue }) {
      throw CommandFailure(status: 2)
    }
  }

  private func show(_ finding: DoctorFinding, _ output: Output, _ environment: CommandEnvironment) {
    // Only the IDs of problems say something to the reader. The others are hashes.
    let id = finding.id.flatMap { $0 == finding.check || finding.kind == nil ? nil : " [\($0)]" } ?? ""
    let label = "[\(finding.acceptance == nil ? finding.severity.text : "accepted")]"
    let colored = environment.coloredOutput(label, finding.severity.color)
    output.line("\(colored) " + Table.printable("\(finding.check): \(finding.message)\(id)"))
    if let note = finding.acceptance {
      output.line(
        "    " + PlainText.oneLine("by \(note["by"].cell) until \(note["until"].cell): \(note["reason"].cell)"))
    } else if !finding.advice.isEmpty {
      output.line("    → \(Table.printable(finding.advice))")
    }
    if finding.isAcceptable, let id = finding.id { output.line("    ID: \(Table.printable(id))") }
  }
}
