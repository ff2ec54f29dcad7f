package import JSONText
internal import Primitives

/// Something that keeps a node from doing its work, or soon will.
package struct NodeProblem: Sendable, Equatable {
  /// The raw values are in the API, in metrics and in heartbeats.
  package enum Kind: String, Sendable, CaseIterable {
    /// The node takes no part in its cluster any more, or its storage has failed. A restart may help.
    case stopped
    /// The node's volume hangs, or it leads and its changes are not committed.
    case stalled
    /// The node has lost entries that it had confirmed, and has not got them again yet.
    case behind
    /// The node has found damage in its data.
    case damaged
    /// The data volume is nearly full.
    case volumeLow = "volume_low"
    /// The data volume is full. The node takes only deletions, or nothing.
    case volumeFull = "volume_full"
    /// The node's clock is earlier than its data, has jumped, or disagrees with the other nodes.
    case clock
    /// The node cannot reach another member.
    case peerUnreachable = "peer_unreachable"

    /// Whether the node counts as unhealthy. Such a leader gives way to a healthy node.
    package var isFailure: Bool { self != .volumeLow && self != .peerUnreachable }
  }

  package var kind: Kind
  /// For operators. It can name files, nodes and storage keys, so only callers with a token may see it.
  package var cause: String

  package init(_ kind: Kind, _ cause: String) {
    self.kind = kind
    self.cause = cause
  }

  /// Nil for a kind that only a newer node knows.
  package init?(_ json: JSONValue) {
    guard let kind = json["kind"]?.stringValue.flatMap(Kind.init) else { return nil }
    self.init(kind, json["cause"]?.stringValue ?? "")
  }

  package var json: JSONValue { ["kind": .string(kind.rawValue), "cause": .string(cause)] }
}
