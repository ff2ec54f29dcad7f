internal import Primitives
internal import StorageAPI

/// The place of one record in the storage of a mount.
package struct StoredRecord<R: Record>: Sendable {
  package let key: String
  private let storage: StorageView
  private let cache: DecodedRecords<R>?

  /// - Parameter cache: for a record without secrets that many requests read.
  package init(_ storage: StorageView, _ key: String, cache: DecodedRecords<R>? = nil) {
    self.key = key
    self.storage = storage
    self.cache = cache
  }

  package func exists() throws -> Bool { try storage.get(key) != nil }

  package func get() throws -> R? {
    if let cache { return try cache.record(key, in: storage) { try R(encoded: $0) } }
    return try storage.get(key).map { try R(encoded: $0.bytes) }
  }

  /// For a write that replaces the record. That also repairs a damaged one.
  package func replaced() throws -> R? {
    do { return try get() } catch StoreError.damaged { return nil }
  }

  package func put(_ record: R) throws { try storage.put(key, record.encoded) }
  package func delete() throws { try storage.delete(key) }

  package func get(in transaction: inout Transaction) throws -> R? {
    try transaction.get(key).map { try R(encoded: $0) }
  }

  package func put(_ record: R, in transaction: inout Transaction) { transaction.put(key, record.encoded) }

  /// Changes the record, or a new one, in a transaction. `edit` can run several times.
  package func change<Result>(_ edit: (inout R, _ isNew: Bool) throws -> Result) throws -> Result {
    try storage.transaction { transaction in
      let stored = try get(in: &transaction)
      var record = stored ?? R()
      let result = try edit(&record, stored == nil)
      put(record, in: &transaction)
      return result
    }
  }
}

/// A folder of records with names, such as the roles of a mount.
package struct StoredCollection<R: Record>: Sendable {
  /// Ends with a slash.
  package let folder: String
  private let storage: StorageView
  private let cache: DecodedRecords<R>?

  /// - Parameter cache: for records without secrets that many requests read.
  package init(_ storage: StorageView, _ folder: String, cache: DecodedRecords<R>? = nil) {
    self.folder = folder
    self.storage = storage
    self.cache = cache
  }

  package subscript(name: String) -> StoredRecord<R> { StoredRecord(storage, folder + name, cache: cache) }

  package func names(after: String? = nil, limit: Int = .max) throws -> [String] {
    try storage.list(folder, after: after, limit: limit)
  }
}
