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
  /// When the list first had it. A check sets it only if the stored data tells when the problem arose.
  package var since: Timestamp?
  /// Whether another problem may be its cause. The owner then hears only of that one.
  package var isConsequence: Bool = false
  package var scope: Scope = Scope()
  /// For `problemsOmitted`: how many they are.
  var count: Int64 = 0

  /// The problems of one kind that share a limit, so that one mount or tenant cannot crowd out the others.
  package struct Scope: Sendable, Hashable {
    let name: ByteKey
    let limit: Int

    package init(_ name: String = "", limit: Int = 20) {
      self.name = ByteKey(name)
      self.limit = limit
    }
  }

  package init(_ kind: ProblemKind, _ cause: String, of subject: String = "") {
    self.kind = kind
    self.cause = cause
    self.subject = subject
  }

  /// The problem's ID, by which people refer to it and filter it. It stays the same for as long as the problem lasts.
  package var id: String { subject.isEmpty ? kind.rawValue : kind.rawValue + ":" + subject }

  /// Whether `other` is its own ID or that of its group.
  package func matches(id other: String) -> Bool { other.hasSameBytes(as: id) || other.hasSameBytes(as: groupID) }

  /// The ID under which people can accept this problem together with all like it that exist at that time. Stored
  /// problems and acceptances can have these IDs.
  package var groupID: String {
    switch kind {
    case .snapshotFolder: kind.rawValue + ":" + subject.prefix { $0 != "/" }
    case .problemsOmitted: subject
    default: kind.has(.acceptedTogether) ? kind.rawValue : id
    }
  }

  /// Decodes a problem from JSON. Returns nil if its kind is one that only a newer release knows.
  package init?(_ json: JSONValue) {
    guard let kind = json["kind"]?.stringValue.flatMap(ProblemKind.init) else { return nil }
    self.init(kind, json["cause"]?.stringValue ?? "", of: json["subject"]?.stringValue ?? "")
    since = json["since"]?.stringValue.flatMap { Timestamp(rfc3339: $0) }
    count = json["count"]?.int64Value ?? 0
  }

  package var json: JSONValue {
    var json: JSONObject = ["kind": .string(kind.rawValue), "cause": .string(cause)]
    if !subject.isEmpty { json["subject"] = .string(subject) }
    if count > 0 { json["count"] = .int(count) }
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
