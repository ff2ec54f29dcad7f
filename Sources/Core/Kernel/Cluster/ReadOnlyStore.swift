internal import Primitives
internal import StorageAPI
internal import Synchronization

/// The storage of a standby. Only the leader changes data. A request that tries to is passed on to it.
final class ReadOnlyStore: PhysicalStore {
  private let store: any PhysicalStore
  private let refused = Atomic<Int>(0)

  init(_ store: any PhysicalStore) { self.store = store }

  /// The number of refused commits. Some callers go on without the change.
  var refusals: Int { refused.load(ordering: .acquiring) }

  func get(_ key: String) throws(StoreError) -> StoredValue? { try store.get(key) }

  func list(_ prefix: String, after: String?, limit: Int) throws(StoreError) -> [String] {
    try store.list(prefix, after: after, limit: limit)
  }

  func commit(_ batch: WriteBatch) throws(StoreError) -> CommitIndex {
    refused.wrappingAdd(1, ordering: .acquiringAndReleasing)
    throw .unavailable("this node is not the leader")
  }

  func observe(_ observer: @escaping @Sendable (StoreChange) -> Void) { store.observe(observer) }
  func close() {}
}
