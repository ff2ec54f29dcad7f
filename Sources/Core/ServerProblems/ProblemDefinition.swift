internal import Primitives

package enum ProblemSeverity: String, Sendable {
  /// The severity of a problem that keeps something from working now.
  case failure
  /// The severity of a problem that will cause a failure later, or that somebody should look at.
  case warning
}

package enum ProblemTrait: Sendable {
  /// Its alert wakes somebody up. The alerts of other kinds can wait until the morning.
  case pages
  /// Nothing works until it is solved, so `coffer doctor` shows it first.
  case outage
  /// An unhealthy leader hands leadership over to a healthy node.
  case makesUnhealthy
  /// The owner is told without the usual delay, in which an intruder could remove the evidence.
  case toldAtOnce
  /// The heartbeat goes on, because some setups can never end this warning.
  case keepsHeartbeat
  /// It can be accepted like a warning, because only a client's success ends it, and no client may come.
  case acceptableFailure
  /// The kind's name alone accepts all its current problems.
  case acceptedTogether
}

/// A row of the table of problem kinds. Its texts contain no details of a particular server, so anybody may see them.
struct ProblemDefinition {
  let severity: ProblemSeverity
  let traits: [ProblemTrait]
  let group: String?
  /// How long a problem must last before it is listed. Each start and each election briefly leaves nodes sealed,
  /// leaderless or unhealthy.
  let grace: TimeSpan
  let summary: String
  let remedy: String
  /// An anchor in the page of runbooks.
  let runbook: String
  /// What the end of a problem means.
  let end: String

  init(
    _ severity: ProblemSeverity, _ traits: [ProblemTrait] = [], group: String? = nil, grace: TimeSpan = .zero,
    summary: String, remedy: String, runbook: String, end: String
  ) {
    self.severity = severity
    self.traits = traits
    self.group = group
    self.grace = grace
    self.summary = summary
    self.remedy = remedy
    self.runbook = runbook
    self.end = end
  }
}

extension ProblemKind {
  package var severity: ProblemSeverity { definition.severity }
  package var summary: String { definition.summary }
  package var remedy: String { "\(definition.remedy) (\(runbook))" }
  package var runbook: String { "docs/operate/runbooks.md#\(definition.runbook)" }
  /// The check of `coffer doctor` under which it appears. Scripts select findings by these names.
  package var group: String { definition.group ?? rawValue }
  package var makesUnhealthy: Bool { has(.makesUnhealthy) }
  package var isAcceptable: Bool { severity == .warning || has(.acceptableFailure) }

  package func has(_ trait: ProblemTrait) -> Bool { definition.traits.contains(trait) }

  /// The remedy without its runbook, and the runbook's title in lower case.
  var remedyParts: (text: String, runbook: String) { (definition.remedy, definition.runbook.replacing("-", with: " ")) }
}
