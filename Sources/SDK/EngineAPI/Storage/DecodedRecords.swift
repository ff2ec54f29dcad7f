internal import Primitives
internal import StorageAPI

/// A cache of decoded records that are read often. A cached record is valid while the commit index of the stored value
/// is the same.
///
/// Don't use it for secrets, because the records stay in memory.
package final class DecodedRecords<Record: Sendable>: Sendable {
  private final class Entry {
    let index: CommitIndex
    let record: Record

    init(_ record: Record, index: CommitIndex) {
      self.record = record
      self.index = index
    }
  }

  private static var capacity: Int { 1024 }
  /// Each value is an `Entry`. The compiler could not specialise a table whose type depends on `Record`.
  private let cache: Locked<StringMap<AnyObject>> = Locked([:])

  package init() {}

  /// Nil if nothing is stored under the key.
  package func record(_ key: String, in storage: StorageView, decode: ([UInt8]) throws -> Record) throws -> Record? {
    guard let stored = try storage.get(key) else {
      cache.withLock { $0[key] = nil }
      return nil
    }
    if let cached = cache.withLock({ $0[key] }) as? Entry, cached.index == stored.index { return cached.record }
    let record = try decode(stored.bytes)
    cache.withLock { cache in
      if cache.count >= Self.capacity { cache = [:] }
      cache[key] = Entry(record, index: stored.index)
    }
    return record
  }
}
