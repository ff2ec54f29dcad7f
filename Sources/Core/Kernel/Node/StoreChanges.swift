internal import Primitives
internal import StorageAPI

/// Follows the commits of a durable store, on behalf of parts that exist only while the node leads.
final class StoreChanges: Sendable {
  private struct State {
    var lastWrite: CommitIndex
    var unsaved: UnsavedChanges?
  }

  private let state: Locked<State>

  init(_ composition: Composition) {
    state = Locked(State(lastWrite: composition.storageStatus?().appliedIndex ?? 0))
    guard composition.storageStatus != nil else { return }
    composition.store.observe { [weak self] in self?.note($0) }
  }

  /// The last entry of the log that has changed data. The entry with which a leader begins its term changes none.
  var lastWrite: CommitIndex { state.withLock { $0.lastWrite } }

  func forward(to unsaved: UnsavedChanges) { state.withLock { $0.unsaved = unsaved } }

  private func note(_ change: StoreChange) {
    switch change {
    case .everything(let index): state.withLock { $0.lastWrite = index }
    case .writes(let writes, let index):
      if writes.isEmpty { return }
      let unsaved = state.withLock { state in
        state.lastWrite = index
        return state.unsaved
      }
      unsaved?.note(writes)
    }
  }
}
