import MemoryStore
import Primitives
import StorageAPI

/// An in-memory store that survives its nodes, counts commits, and can fail after a number of commits.
final class CrashingStore: PhysicalStore {
  private struct State {
    var commits = 0
    var commitsLeft: Int?
    var failure = StoreError.unavailable("the disk is gone")
    var afterRead: (key: String, action: @Sendable () -> Void)?
  }

  private let inner = MemoryStore()
  private let state = Locked(State())

  var commits: Int { state.withLock { $0.commits } }

  /// All commits after this number fail, until this is called with nil.
  func failAfter(commits: Int?, with failure: StoreError = .unavailable("the disk is gone")) {
    state.withLock { state in
      state.commitsLeft = commits
      state.failure = failure
    }
  }

  /// Runs `action` once, before the next reader of this key gets the value that it has found.
  func afterNextRead(of key: String, _ action: @escaping @Sendable () -> Void) {
    state.withLock { $0.afterRead = (key, action) }
  }

  func get(_ key: String) throws(StoreError) -> StoredValue? {
    let value = try inner.get(key)
    let hook = state.withLock { $0.afterRead?.key == key ? $0.afterRead.take() : nil }
    hook?.action()
    return value
  }

  func list(_ prefix: String, after: String?, limit: Int) throws(StoreError) -> [String] {
    try inner.list(prefix, after: after, limit: limit)
  }

  func commit(_ batch: WriteBatch) throws(StoreError) -> CommitIndex {
    let failure = state.withLock { state -> StoreError? in
      guard let left = state.commitsLeft, left <= 0 else {
        state.commitsLeft = state.commitsLeft.map { $0 - 1 }
        state.commits += 1
        return nil
      }
      return state.failure
    }
    if let failure { throw failure }
    return try inner.commit(batch)
  }

  func snapshot() throws(StoreError) -> any StoreSnapshot { try inner.snapshot() }

  func replaceAll(_ contents: any StoreContents) throws(StoreError) -> CommitIndex {
    try inner.replaceAll(contents)
  }

  func observe(_ observer: @escaping @Sendable (StoreChange) -> Void) { inner.observe(observer) }

  /// Does nothing, because the next node uses the same store.
  func close() {}

  /// Every key below the prefix.
  func keys(_ prefix: String = "") throws -> [String] {
    try inner.list(prefix, after: nil, limit: .max).flatMap { name in
      name.hasSuffix("/") ? try keys(prefix + name) : [prefix + name]
    }
  }
}
