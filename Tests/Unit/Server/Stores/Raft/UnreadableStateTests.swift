import Consensus
import FiberFixture
import Primitives
import StorageAPI
import Testing
import TimeFixture

@testable import RaftStore

/// A state that tests can make unreadable, as LMDB's state is while its map grows.
private final class BlockedState: StateStorage {
  let isFrozen = ConditionLocked(false)
  let waiting = ConditionLocked(0)
  private let inner: SimulatedState

  init(_ inner: SimulatedState) { self.inner = inner }

  func beginReading() throws(StoreError) -> (any StateReading)? {
    isFrozen.withLock { $0 } ? nil : try inner.beginReading()
  }

  func waitUntilReadable() {
    waiting.update { $0 += 1 }
    _ = isFrozen.wait { $0 ? nil : () }
  }

  func extent() throws(StoreError) -> StateExtent { try inner.extent() }
  func advance(by changes: Changes, to position: LogPosition) throws(StoreError) {
    try inner.advance(by: changes, to: position)
  }
  func successor() throws(StoreError) -> any SuccessorState { try inner.successor() }
  func trim() {}
  func close() { inner.close() }
}

@Suite struct UnreadableStateTests {
  /// A reader must not hold the memory's lock while it waits for the state, because all fibers of its carrier need this
  /// lock.
  @Test func waitingReadersDoNotBlockOthers() throws {
    let random = RandomSource.seeded(1)
    let disk = SimulatedDisk(random: random)
    let state = BlockedState(SimulatedState(disk: disk))
    let store = try RaftStore(
      RaftStoreSettings(folder: "/data", nodeID: "n1"), files: disk, state: state, segmentBytes: 1024, random: random,
      report: { _, _ in })
    func put(_ key: String, _ bytes: [UInt8]) throws {
      var batch = WriteBatch()
      batch.put(key, bytes)
      _ = try store.commit(batch)
    }
    try put("on/disk", [1])
    try store.flush()
    try put("in/memory", [2])
    state.isFrozen.update { $0 = true }
    let carriers = try Carriers(1)
    let found = ConditionLocked<[String]>([])
    carriers.run {
      let bytes = (try? store.get("on/disk"))??.bytes
      found.update { $0.append("get \(bytes ?? [])") }
    }
    carriers.run {
      let names = try? store.list("on/", after: nil, limit: 10)
      found.update { $0.append("list \(names ?? [])") }
    }
    #expect(state.waiting.wait(atMost: .hangLimit) { $0 == 2 ? true : nil } == true)
    #expect(carriers.value { (try? store.get("in/memory"))??.bytes } == [2])
    #expect(found.withLock { $0 } == [])
    state.isFrozen.update { $0 = false }
    #expect(found.wait(atMost: .hangLimit) { $0.count == 2 ? $0.sorted() : nil } == ["get [1]", "list [\"disk\"]"])
    #expect(store.status.committedIndex == 2 && store.statistics.gets == 2)
    carriers.stop()
    store.close()
  }
}
