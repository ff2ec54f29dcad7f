import JSONText
import MemoryStore
import Primitives
import StorageAPI
import Testing
import TimeFixture

@testable import Kernel

/// A store that runs a closure during each commit.
private struct InterruptedStore: LogicalStore {
  let inner = MemoryStore()
  let duringCommit = Locked<@Sendable () -> Void>({})

  func get(_ key: String) throws(StoreError) -> StoredValue? { try inner.get(key) }
  func list(_ prefix: String, after: String?, limit: Int) throws(StoreError) -> [String] {
    try inner.list(prefix, after: after, limit: limit)
  }
  func commit(_ batch: WriteBatch) throws(StoreError) -> CommitIndex {
    duringCommit.withLock { $0 }()
    return try inner.commit(batch)
  }
}

@Suite struct StoredObjectTests {
  /// Every request of a browser reads such an object, and the commit may need one of these requests to finish.
  @Test func readersDoNotWaitForWrites() throws {
    let store = InterruptedStore()
    let object = try StoredObject("cors", in: store)
    try object.change { $0["a"] = 1 }
    let seen = ConditionLocked<JSONObject?>(nil)
    let sawInTime = Locked(false)
    store.duringCommit.withLock {
      $0 = {
        BackgroundThread {
          let value = object.value
          seen.update { $0 = value }
        }?.detach()
        let value = seen.wait(atMost: .hangLimit) { $0 }
        sawInTime.withLock { $0 = value?["a"] == 1 }
      }
    }
    try object.change { $0["a"] = 2 }
    #expect(sawInTime.withLock { $0 })
    #expect(object.value["a"] == 2)
    #expect(try StoredObject("cors", in: store).value["a"] == 2)
  }

  @Test func concurrentChangesAreAllKept() throws {
    let object = try StoredObject("counts", in: InterruptedStore())
    let threads = try (0..<8).map { number in
      try #require(
        BackgroundThread {
          for _ in 0..<50 { try? object.change { $0["\(number)"] = .int(($0["\(number)"]?.int64Value ?? 0) + 1) } }
        })
    }
    for thread in threads { thread.join() }
    #expect((0..<8).map { object.value["\($0)"]?.int64Value } == [Int64?](repeating: 50, count: 8))
  }
}
