package import JSONText
internal import Primitives
package import StorageAPI

/// A stored JSON object with a cached copy for readers.
package final class StoredObject: Sendable {
  private let store: any LogicalStore
  private let key: String
  private let cached: Locked<JSONObject>
  private let changing = FiberMutex(())

  package init(_ key: String, in store: any LogicalStore) throws {
    self.store = store
    self.key = key
    let stored = try store.get(key)
    cached = Locked(try stored.flatMap { try JSONParser.parse($0.bytes, limits: .unlimited).objectValue } ?? [:])
  }

  package var value: JSONObject { cached.withLock { $0 } }

  /// Stores the changed object and then updates the cached copy. Allows one change at a time.
  package func change(_ edit: (inout JSONObject) throws -> Void) throws {
    try changing.withLock { (_) throws in
      let current = value
      var next = current
      try edit(&next)
      if next == current { return }
      var batch = WriteBatch()
      batch.put(key, JSONText(next).bytes)
      _ = try store.commit(batch)
      cached.withLock { $0 = next }
    }
  }
}
