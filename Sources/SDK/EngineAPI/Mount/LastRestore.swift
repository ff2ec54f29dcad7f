internal import Primitives

/// What engines need to know about the last restore of a snapshot. Other systems have not gone back in time with it.
package struct LastRestore: Sendable, Equatable {
  /// Differs for each restore.
  package let id: String
  /// Whether the server that took the snapshot surely does not run any more. Only then may an engine change a
  /// credential unasked.
  package let isOriginalGone: Bool

  package init(id: String, isOriginalGone: Bool) {
    self.id = id
    self.isOriginalGone = isOriginalGone
  }
}
