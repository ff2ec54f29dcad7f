internal import MemoryStore
package import Primitives
package import StorageAPI

/// A `MemoryStore` that counts calls and fails commits on request. Tests can also read and damage its values directly.
package final class FaultyStore: PhysicalStore, LogicalStore {
  package enum Failure: Sendable {
    /// Nothing is written.
    case before
    /// The batch is written, but the caller gets an error, as if the response had been lost.
    case after
  }

  private struct State {
    var reads = 0
    var commits = 0
    /// The commits that fail, numbered from 0.
    var failing = 0..<0
    var failure = Failure.before
    var interruption: (@Sendable () -> Void)?
  }

  private let store = MemoryStore()
  private let state = Locked(State())

  package init() {}

  // MARK: Faults

  /// Fails commits after `count` successful ones.
  /// - Parameter times: the number of commits that fail; nil for all until `recover`.
  package func fail(after count: Int = 0, times: Int? = 1, _ failure: Failure = .before) {
    state.withLock { state in
      let first = state.commits + count
      state.failing = first..<(times.map { first + $0 } ?? .max)
      state.failure = failure
    }
  }

  package func recover() { state.withLock { $0.failing = 0..<0 } }

  /// Runs `body` once, before the next commit is applied.
  package func interruptNextCommit(_ body: @escaping @Sendable () -> Void) {
    state.withLock { $0.interruption = body }
  }

  // MARK: Direct access, which is not counted and never fails

  package var reads: Int { state.withLock { $0.reads } }
  package var commits: Int { state.withLock { $0.commits } }

  package var values: StringMap<[UInt8]> {
    get throws {
      var values: StringMap<[UInt8]> = [:]
      try store.snapshot().forEach { key, value in values[String(decoding: key, as: UTF8.self)] = value }
      return values
    }
  }

  /// Sorted.
  package var keys: [String] { get throws { try values.keys.sorted() } }

  /// Replaces a value, or deletes it if `bytes` is nil.
  package func set(_ key: String, _ bytes: [UInt8]?) throws {
    _ = try store.commit(WriteBatch(writes: [bytes.map { .put(key: key, value: $0) } ?? .delete(key: key)]))
  }

  /// A new store with the same values.
  package func copy() throws -> FaultyStore {
    let copy = FaultyStore()
    _ = try copy.store.replaceAll(values.map { (key: $0.key, value: $0.value) })
    return copy
  }

  // MARK: Store

  package func get(_ key: String) throws(StoreError) -> StoredValue? {
    state.withLock { $0.reads += 1 }
    return try store.get(key)
  }

  package func list(_ prefix: String, after: String?, limit: Int) throws(StoreError) -> [String] {
    try store.list(prefix, after: after, limit: limit)
  }

  package func commit(_ batch: WriteBatch) throws(StoreError) -> CommitIndex {
    let (interruption, failure) = state.withLock { state in
      defer {
        state.commits += 1
        state.interruption = nil
      }
      return (state.interruption, state.failing.contains(state.commits) ? state.failure : nil)
    }
    interruption?()
    if failure == .before { throw .full }
    let index = try store.commit(batch)
    if failure == .after { throw .unavailable("the response was lost") }
    return index
  }

  package func observe(_ observer: @escaping @Sendable (StoreChange) -> Void) { store.observe(observer) }

  package func close() {}
}
