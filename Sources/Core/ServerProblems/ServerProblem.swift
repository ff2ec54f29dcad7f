package import JSONText
package import Primitives

/// Something that keeps a server from doing its work, or soon will.
package struct ServerProblem: Sendable, Equatable {
  package var kind: ProblemKind
  /// Tells problems of one kind apart, such as the name of a schedule.
  package var subject: String
  /// For operators. It can name files, nodes and storage keys, so only callers with a token may see it.
  package var cause: String
  /// Empty unless the leader tells of another node's problem.
  package var node: String = ""
  package var since: Timestamp?

  package init(_ kind: ProblemKind, _ cause: String, of subject: String = "") {
    self.kind = kind
    self.cause = cause
    self.subject = subject
  }

  /// For people and their filters. It stays the same for as long as the problem lasts.
  package var id: String { subject.isEmpty ? kind.rawValue : kind.rawValue + ":" + subject }

  func isSame(as other: ServerProblem) -> Bool {
    kind == other.kind && subject == other.subject && node == other.node
  }

  /// Nil for a kind that only a newer node knows.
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

  /// For events and notifications, which leave the server. A cause can repeat whatever another system has said.
  package func descriptionWithoutCause(node: String) -> [(name: String, value: String)] {
    [
      ("id", id), ("kind", kind.rawValue), ("severity", kind.severity.rawValue), ("node", node),
      ("since", since?.rfc3339 ?? ""), ("summary", kind.summary), ("remedy", kind.remedy),
    ]
  }
}
