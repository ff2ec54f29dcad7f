package import JSONText
package import Primitives

/// Something that keeps a server from doing its work, or soon will.
package struct ServerProblem: Sendable, Equatable {
  package var kind: ProblemKind
  /// What the problem concerns, such as the name of a snapshot schedule. It tells problems of one kind apart.
  package var subject: String
  /// The detailed cause of the problem, for operators. It can name files, nodes and storage keys, so only callers with
  /// a token may see it.
  package var cause: String
  /// The name of the node that has the problem. Empty unless the leader reports another node's problem.
  package var node: String = ""
  package var since: Timestamp?

  package init(_ kind: ProblemKind, _ cause: String, of subject: String = "") {
    self.kind = kind
    self.cause = cause
    self.subject = subject
  }

  /// The problem's ID, by which people refer to it and filter it. It stays the same for as long as the problem lasts.
  package var id: String { subject.isEmpty ? kind.rawValue : kind.rawValue + ":" + subject }

  func isSame(as other: ServerProblem) -> Bool {
    kind == other.kind && subject == other.subject && node == other.node
  }

  /// Decodes a problem from JSON. Returns nil if its kind is one that only a newer release knows.
  package init?(_ json: JSONValue) {
    guard let kind = json["kind"]?.stringValue.flatMap(ProblemKind.init) else { return nil }
    self.init(kind, json["cause"]?.stringValue ?? "", of: json["subject"]?.stringValue ?? "")
    since = json["since"]?.stringValue.flatMap { Timestamp(rfc3339: $0) }
  }

  package var json: JSONValue {
    var json: JSONObject = ["kind": .string(kind.rawValue), "cause": .string(cause)]
    if !subject.isEmpty { json["subject"] = .string(subject) }
    json["since"] = since.map { .string($0.rfc3339) }
    return .object(json)
  }

  /// Returns the fields of a problem for events and notifications. These leave the server, so the cause is left out: it
  /// can quote anything that another system has said.
  package func descriptionWithoutCause(node: String) -> [(name: String, value: String)] {
    [
      ("id", id), ("kind", kind.rawValue), ("severity", kind.severity.rawValue), ("node", node),
      ("since", since?.rfc3339 ?? ""), ("summary", kind.summary), ("remedy", kind.remedy),
    ]
  }
}
