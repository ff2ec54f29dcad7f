internal import Primitives
internal import StorageAPI

/// The storage of a mount's engine. It refuses writes from shortly before the mount's data is deleted, so that requests
/// that are still running cannot leave data behind.
struct MountStore: LogicalStore {
  let store: any LogicalStore
  let writes: Gate

  func get(_ key: String) throws(StoreError) -> StoredValue? { try store.get(key) }

  func list(_ prefix: String, after: String?, limit: Int) throws(StoreError) -> [String] {
    try store.list(prefix, after: after, limit: limit)
  }

  func commit(_ batch: WriteBatch) throws(StoreError) -> CommitIndex {
    guard writes.enter() else { throw .unavailable("the mount was removed") }
    defer { writes.leave() }
    return try store.commit(batch)
  }
}
