internal import Primitives
package import StorageAPI

/// A store without persistence, for development and tests.
package final class MemoryStore: PhysicalStore {
  private struct Contents {
    var values = KeyTable<StoredValue>()
    var index: CommitIndex = 0
    var isClosed = false
    var observers: [@Sendable (StoreChange) -> Void] = []

    func tellObservers(_ change: StoreChange) {
      for observer in observers { observer(change) }
    }
  }

  private let contents = Locked(Contents())
  private let limits: StoreLimits

  package init(limits: StoreLimits = StoreLimits()) { self.limits = limits }

  package func get(_ key: String) throws(StoreError) -> StoredValue? {
    let key = Array(key.utf8)
    return try contents.withLock { contents throws(StoreError) in
      try Self.checkOpen(contents)
      return contents.values[key]
    }
  }

  package func list(_ prefix: String, after: String?, limit: Int) throws(StoreError) -> [String] {
    let values = try contents.withLock { contents throws(StoreError) in
      try Self.checkOpen(contents)
      return contents.values
    }
    return FolderListing.names(below: prefix, after: after, limit: limit) { values.first(from: $0)?.key }
  }

  package func commit(_ batch: WriteBatch) throws(StoreError) -> CommitIndex {
    try limits.check(batch)
    return try contents.withLock { contents throws(StoreError) in
      try Self.checkOpen(contents)
      for precondition in batch.preconditions {
        switch precondition {
        case .absent(let key):
          guard contents.values[Array(key.utf8)] == nil else { throw .conflict }
        case .unchanged(let key, let since):
          guard contents.values[Array(key.utf8)]?.index == since else { throw .conflict }
        }
      }
      guard !batch.isEmpty else { return contents.index }
      contents.index += 1
      for write in batch.writes {
        switch write {
        case .put(let key, let value):
          contents.values.set(Array(key.utf8), StoredValue(bytes: value, index: contents.index))
        case .delete(let key): contents.values.remove(Array(key.utf8))
        case .deletePrefix(let prefix): contents.values.removeAll(beginningWith: Array(prefix.utf8))
        }
      }
      contents.tellObservers(.writes(batch.writes, index: contents.index))
      return contents.index
    }
  }

  package func observe(_ observer: @escaping @Sendable (StoreChange) -> Void) {
    contents.withLock { $0.observers.append(observer) }
  }

  package func snapshot() throws(StoreError) -> any StoreSnapshot {
    try contents.withLock { contents throws(StoreError) in
      try Self.checkOpen(contents)
      return MemorySnapshot(values: contents.values, index: contents.index)
    }
  }

  package func replaceAll(_ replacement: any StoreContents) throws(StoreError) -> CommitIndex {
    try limits.check(replacement)
    var entries: [(key: [UInt8], value: [UInt8])] = []
    try replacement.read { entries.append(($0, $1)) }
    return try contents.withLock { contents throws(StoreError) in
      try Self.checkOpen(contents)
      contents.index += 1
      contents.values = KeyTable()
      for (key, value) in entries {
        contents.values.set(key, StoredValue(bytes: value, index: contents.index))
      }
      contents.tellObservers(.everything(index: contents.index))
      return contents.index
    }
  }

  package func close() {
    contents.withLock { contents in
      contents.isClosed = true
      contents.values = KeyTable()
    }
  }

  private static func checkOpen(_ contents: Contents) throws(StoreError) {
    if contents.isClosed { throw .unavailable("the store is closed") }
  }
}

private final class MemorySnapshot: StoreSnapshot {
  private let values: KeyTable<StoredValue>
  let index: CommitIndex

  init(values: KeyTable<StoredValue>, index: CommitIndex) {
    self.values = values
    self.index = index
  }

  func forEach(_ body: (_ key: [UInt8], _ value: [UInt8]) throws -> Void) throws {
    try values.forEach { key, value throws(any Error) in try body(key, value.bytes) }
  }
}
