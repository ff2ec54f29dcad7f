internal import Primitives
package import StorageAPI

/// Follows the commits of a durable store, on behalf of parts that exist only while the node leads.
package final class StoreChanges: Sendable {
  package typealias Observer = @Sendable ([WriteBatch.Write]) -> Void

  private struct State {
    var lastWrite: CommitIndex
    var observer: Observer?
  }

  private let state: Locked<State>

  init(_ composition: Composition) {
    state = Locked(State(lastWrite: composition.storageStatus?().appliedIndex ?? 0))
    guard composition.storageStatus != nil else { return }
    composition.store.observe { [weak self] in self?.note($0) }
  }

  /// The last entry of the log that has changed data. The entry with which a leader begins its term changes none.
  var lastWrite: CommitIndex { state.withLock { $0.lastWrite } }

  package func forward(to observer: @escaping Observer) { state.withLock { $0.observer = observer } }

  private func note(_ change: StoreChange) {
    switch change {
    case .everything(let index): state.withLock { $0.lastWrite = index }
    case .writes(let writes, let index):
      if writes.isEmpty { return }
      let observer = state.withLock { state in
        state.lastWrite = index
        return state.observer
      }
      observer?(writes)
    }
  }
}
