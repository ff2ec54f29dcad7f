package import JSONText
internal import Primitives

/// The server that has taken a snapshot.
package struct SnapshotAuthor: Sendable, Equatable {
  package var id: ServerID
  /// Whether it had taken over by then. A server that still claims may be a copy.
  package var isOwner: Bool

  package init(id: ServerID = .original, isOwner: Bool = false) {
    self.id = id
    self.isOwner = isOwner
  }

  func add(to meta: inout JSONObject) {
    meta["Server"] = .string(id.description)
    meta["Owner"] = .bool(isOwner)
  }
}

extension SnapshotAuthor {
  /// Nil if the metadata names no server.
  package init?(meta: JSONObject) {
    guard let id = meta["Server"]?.stringValue.flatMap({ ServerID($0) }) else { return nil }
    self.init(id: id, isOwner: meta["Owner"] == true)
  }
}
