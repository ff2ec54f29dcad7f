internal import Kernel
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

extension [LackingSnapshot] {
  /// The newest one of the last server that has come after this one. A disk that is rolled back a second time lacks
  /// those of the server that it became after the first time.
  func newest(after server: ServerID) -> LackingSnapshot? {
    filter { $0.state.server > server }.max { left, right in
      left.state.server == right.state.server
        ? left.state.data.index < right.state.data.index : left.state.server < right.state.server
    }
  }
}
