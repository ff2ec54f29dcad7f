import Consensus
import Primitives
import StorageAPI

@testable import RaftStore

extension SimulatedState {
  func successor() throws(StoreError) -> any SuccessorState { SimulatedSuccessor(of: self) }
}

/// Replaces a simulated state in one operation of its disk, which can fail or be the last one.
private final class SimulatedSuccessor: SuccessorState {
  private let state: SimulatedState
  private var changes = Changes()
  private var position = LogPosition.start

  init(of state: SimulatedState) {
    self.state = state
    changes.apply([.deletePrefix("")], index: 0)
  }

  func put(_ key: [UInt8], _ value: StoredValue) throws(StoreError) { changes.copy(key, value) }
  func finish(at position: LogPosition) throws(StoreError) { self.position = position }

  func adopt() throws(StoreError) -> any StateStorage {
    try state.replace(by: changes, at: position)
    return state
  }
}
