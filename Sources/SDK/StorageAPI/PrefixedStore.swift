internal import Primitives

/// One folder of another store. No key can name anything outside of it.
package struct PrefixedStore: LogicalStore {
  private let store: any LogicalStore
  private let prefix: String

  /// - Parameter prefix: ends in "/".
  package init(_ store: any LogicalStore, prefix: String) {
    self.store = store
    self.prefix = prefix
  }

  package func get(_ key: String) throws(StoreError) -> StoredValue? { try store.get(prefix + key) }

  package func list(_ folder: String, after: String?, limit: Int) throws(StoreError) -> [String] {
    try store.list(prefix + folder, after: after, limit: limit)
  }

  package func commit(_ batch: WriteBatch) throws(StoreError) -> CommitIndex {
    try store.commit(batch.prefixed(by: prefix))
  }
}

extension WriteBatch {
  /// The same changes and conditions inside a folder.
  package func prefixed(by prefix: String) -> WriteBatch {
    if prefix.isEmpty { return self }
    return WriteBatch(
      writes: writes.map { write in
        switch write {
        case .put(let key, let value): .put(key: prefix + key, value: value)
        case .delete(let key): .delete(key: prefix + key)
        case .deletePrefix(let folder): .deletePrefix(prefix + folder)
        }
      },
      preconditions: preconditions.map { condition in
        switch condition {
        case .absent(let key): .absent(key: prefix + key)
        case .unchanged(let key, let index): .unchanged(key: prefix + key, since: index)
        }
      })
  }
}
