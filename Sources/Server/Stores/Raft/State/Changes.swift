internal import Primitives
internal import StorageAPI

/// Committed changes that the state database does not contain yet.
struct Changes: Sendable {
  /// The written values, or nil for deleted keys. They are newer than `deletedPrefixes`.
  private(set) var entries = KeyTable<StoredValue?>()
  /// Deleted prefixes. Only keys in `entries` exist below them. No prefix begins with another one.
  private(set) var deletedPrefixes = KeyTable<DeletedPrefix>()
  /// The approximate memory size.
  private(set) var byteCount = 0
  /// The number of applied log entries.
  private(set) var entryCount = 0

  struct DeletedPrefix: Sendable {}

  private static let overhead = 64

  enum LookupResult {
    case value(StoredValue)
    case deleted
    /// The key may exist in an older layer.
    case notFound
  }

  var isEmpty: Bool { entryCount == 0 }

  func find(_ key: [UInt8]) -> LookupResult {
    if let entry = entries[key] { return entry.map { .value($0) } ?? .deleted }
    return deletedPrefix(covering: key) == nil ? .notFound : .deleted
  }

  /// The deleted prefix that hides this key in all older layers.
  func deletedPrefix(covering key: [UInt8]) -> [UInt8]? {
    // Between a prefix and a key below it, there are only other keys with this prefix.
    guard let prefix = deletedPrefixes.last(upTo: key)?.key, key.starts(with: prefix) else { return nil }
    return prefix
  }

  mutating func apply(_ writes: [WriteBatch.Write], index: CommitIndex) {
    entryCount += 1
    for write in writes {
      switch write {
      case .put(var key, let value): key.withUTF8 { set($0, StoredValue(bytes: value, index: index)) }
      case .delete(var key): key.withUTF8 { set($0, nil) }
      case .deletePrefix(let prefix): deletePrefix(Array(prefix.utf8))
      }
    }
  }

  /// Adds a value of another node's state.
  mutating func copy(_ key: [UInt8], _ value: StoredValue) {
    entryCount += 1
    key.withUnsafeBufferPointer { set($0, value) }
  }

  private mutating func set(_ key: UnsafeBufferPointer<UInt8>, _ value: StoredValue?) {
    byteCount += Self.overhead + key.count + (value?.bytes.count ?? 0)
    if let old = entries.set(copying: key, value) { byteCount -= Self.overhead + key.count + (old?.bytes.count ?? 0) }
  }

  private mutating func deletePrefix(_ prefix: [UInt8]) {
    var freed = 0
    entries.removeAll(beginningWith: prefix) { key, value in
      freed += Self.overhead + key.count + (value?.bytes.count ?? 0)
    }
    byteCount -= freed
    guard deletedPrefix(covering: prefix) == nil else { return }
    deletedPrefixes.removeAll(beginningWith: prefix)
    deletedPrefixes.set(prefix, DeletedPrefix())
    byteCount += Self.overhead + prefix.count
  }
}
