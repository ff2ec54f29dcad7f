internal import Primitives

/// An authentic snapshot whose state the server's data does not include. If it has the server's own ID, the server's
/// disk was rolled back or cloned.
struct LackingSnapshot: Sendable, Equatable {
  let state: SnapshotState
  let url: String
  /// Replaces the server's data by the snapshot.
  var restoreCommand: String = ""
  /// Whether the schedule's status has listed it before.
  var isPassedOver: Bool = false
}
