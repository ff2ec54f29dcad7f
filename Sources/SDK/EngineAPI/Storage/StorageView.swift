internal import Primitives
package import StorageAPI

/// Access to the storage of one mount: the keys below its prefix and no others.
package struct StorageView: Sendable {
  private let store: any LogicalStore
  package let prefix: String
  /// The queue of transactions that keep losing against others. All views of a mount share it.
  private let contended: FiberMutex<Void>

  /// `prefix` is empty or ends in "/".
  package init(_ store: any LogicalStore, prefix: String) { self.init(store, prefix, FiberMutex(())) }

  private init(_ store: any LogicalStore, _ prefix: String, _ contended: FiberMutex<Void>) {
    self.store = store
    self.prefix = prefix
    self.contended = contended
  }

  package func view(_ folder: String) -> StorageView { StorageView(store, prefix + folder, contended) }

  package func get(_ key: String) throws(StoreError) -> StoredValue? { try store.get(prefix + key) }

  /// The names directly below `folder`. Folders end in "/".
  package func list(_ folder: String, after: String? = nil, limit: Int = .max) throws(StoreError) -> [String] {
    try store.list(prefix + folder, after: after, limit: limit)
  }

  package func put(_ key: String, _ value: [UInt8]) throws(StoreError) {
    var batch = WriteBatch()
    batch.put(prefix + key, value)
    _ = try store.commit(batch)
  }

  package func delete(_ key: String) throws(StoreError) {
    var batch = WriteBatch()
    batch.delete(prefix + key)
    _ = try store.commit(batch)
  }

  /// Commits a batch with keys relative to this view.
  package func commit(_ batch: WriteBatch) throws(StoreError) -> CommitIndex { try store.commit(absolute(batch)) }

  /// The same batch with the store's absolute keys, to combine it with other batches.
  package func absolute(_ batch: WriteBatch) -> WriteBatch { batch.prefixed(by: prefix) }

  /// Runs `body` and commits its writes as one batch if none of the values that it read have changed. Otherwise runs it
  /// again, so `body` must have no side effects, such as another transaction. Throws the conflict after 64 retries.
  package func transaction<R>(_ body: (inout Transaction) throws -> R) throws -> R {
    if let result = try attempt(times: 2, body) { return result }
    // Of many writers of one key, only one wins each time, and some would never win. So they queue at a mutex.
    let result = try contended.withLock { _ in try attempt(times: 63, body) }
    guard let result else { throw StoreError.conflict }
    return result
  }

  /// Nil if each attempt ended in a conflict.
  private func attempt<R>(times: Int, _ body: (inout Transaction) throws -> R) throws -> R? {
    for _ in 0..<times {
      var transaction = Transaction(view: self)
      let result = try body(&transaction)
      if transaction.batch.isEmpty { return .some(result) }
      do {
        _ = try commit(transaction.batch)
        return .some(result)
      } catch {
        if error != .conflict { throw error }
      }
    }
    return .none
  }
}

/// Reads and writes that take effect together or not at all.
package struct Transaction {
  fileprivate let view: StorageView
  fileprivate var batch = WriteBatch()
  /// The values of the first `indexedWrites` writes. Most transactions read before they write, and never need them.
  private var pending: StringMap<[UInt8]?> = [:]
  private var indexedWrites: Int = 0
  private var readKeys: StringSet = []

  fileprivate init(view: StorageView) { self.view = view }

  /// The stored value, or the one that this transaction wrote.
  package mutating func get(_ key: String) throws(StoreError) -> [UInt8]? {
    indexWrites()
    if let value = pending[key] { return value }
    let stored = try view.get(key)
    if readKeys.insert(key).inserted {
      batch.preconditions.append(stored.map { .unchanged(key: key, since: $0.index) } ?? .absent(key: key))
    }
    return stored?.bytes
  }

  private mutating func indexWrites() {
    for write in batch.writes[indexedWrites...] {
      switch write {
      case .put(let key, let value): pending[key] = .some(value)
      case .delete(let key): pending[key] = .some(nil)
      case .deletePrefix: break
      }
    }
    indexedWrites = batch.writes.count
  }

  package mutating func put(_ key: String, _ value: [UInt8]) { batch.put(key, value) }
  package mutating func delete(_ key: String) { batch.delete(key) }

  /// Deletes everything below the folder. Later reads in this transaction still see the old values of its keys.
  package mutating func deletePrefix(_ folder: String) { batch.writes.append(.deletePrefix(folder)) }
}
