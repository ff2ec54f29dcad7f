internal import Primitives

/// The number of the commit that wrote a value. It grows by at least one with each commit.
package typealias CommitIndex = UInt64

/// A stored value and the commit that wrote it.
package struct StoredValue: Sendable, Equatable {
  package var bytes: [UInt8]
  package var index: CommitIndex

  package init(bytes: [UInt8], index: CommitIndex) {
    self.bytes = bytes
    self.index = index
  }
}

/// The writes of one request. They are applied completely or not at all, in one transaction and one log entry.
package struct WriteBatch: Sendable, Equatable {
  package enum Write: Sendable, Equatable {
    case put(key: String, value: [UInt8])
    case delete(key: String)
    /// Deletes every key that begins with the prefix.
    case deletePrefix(String)
  }

  /// A condition at the moment when the batch is applied. If it is false, the commit fails.
  package enum Precondition: Sendable, Equatable {
    case absent(key: String)
    /// The given commit was the last one to write the key.
    case unchanged(key: String, since: CommitIndex)
  }

  package var writes: [Write]
  package var preconditions: [Precondition]

  package init(writes: [Write] = [], preconditions: [Precondition] = []) {
    self.writes = writes
    self.preconditions = preconditions
  }

  package var isEmpty: Bool { writes.isEmpty }
  package mutating func put(_ key: String, _ value: [UInt8]) { writes.append(.put(key: key, value: value)) }
  package mutating func delete(_ key: String) { writes.append(.delete(key: key)) }
}

/// Why a store operation failed. Descriptions never contain keys or values.
package enum StoreError: Error, Sendable, Equatable, CustomStringConvertible {
  /// A precondition of the batch was false. Nothing was written. Read again and retry.
  case conflict
  /// The disk is full. Nothing was written. Writes work again when there is space.
  case full
  /// The store accepts no requests now: it is closing, or this node is not the leader. Nothing was written.
  case unavailable(String)
  /// The store cannot tell whether the batch was written, because a sync failed or the leader changed. The write can
  /// also take effect later. Read the data before you repeat it.
  case outcomeUnknown(String)
  /// The stored data is damaged. The text says what to do.
  case damaged(String)
  /// A key or value exceeds the limits.
  case tooLarge

  package var description: String {
    switch self {
    case .conflict: "another write came first"
    case .full: "the storage is full"
    case .unavailable(let text), .damaged(let text): text
    case .outcomeUnknown(let text): "it is unknown whether the change was stored: \(text)"
    case .tooLarge: "a key or value is larger than the storage takes (max_entry_size)"
    }
  }
}

/// A durable, sorted key-value store. It only contains ciphertext, and does not know mounts, seals or JSON.
///
/// Keys are paths with slashes, in UTF-8, with at most 4,096 bytes. Calls block until they are done. Any thread can
/// make them.
package protocol PhysicalStore: Sendable {
  func get(_ key: String) throws(StoreError) -> StoredValue?

  /// The names directly below `prefix`, in byte order. `prefix` is empty or ends with "/". A name is the last part of a
  /// key, or the name of a folder with "/" at its end.
  /// - Parameter after: returns only names after this one.
  func list(_ prefix: String, after: String?, limit: Int) throws(StoreError) -> [String]

  /// Returns when the batch is durable, and visible to every later `get` and `list`.
  func commit(_ batch: WriteBatch) throws(StoreError) -> CommitIndex

  /// Calls `observer` after each commit with its changes, in the order of the commits, before `commit` returns. This
  /// keeps caches of stored data correct when another node writes. The observer must not wait or call the store.
  func observe(_ observer: @escaping @Sendable (StoreChange) -> Void)

  /// A consistent snapshot of all data.
  func snapshot() throws(StoreError) -> any StoreSnapshot

  /// Replaces all data, of any size, completely or not at all.
  func replaceAll(_ contents: any StoreContents) throws(StoreError) -> CommitIndex

  /// Releases cached memory. The server calls it regularly.
  func trim()

  /// Refuses further requests and closes the files. Committed data remains.
  func close()
}

extension PhysicalStore {
  package func trim() {}
  package func snapshot() throws(StoreError) -> any StoreSnapshot {
    throw .unavailable("this storage has no snapshots")
  }
  package func replaceAll(_ contents: any StoreContents) throws(StoreError) -> CommitIndex {
    throw .unavailable("this storage has no snapshots")
  }
}

/// What a commit changed.
package enum StoreChange: Sendable, Equatable {
  case writes([WriteBatch.Write], index: CommitIndex)
  /// All data was replaced.
  case everything(index: CommitIndex)
}

/// The data at one commit, in byte order. Release it soon: the store cannot reuse the space of data that was deleted
/// since.
package protocol StoreSnapshot: AnyObject, StoreContents {
  /// The last commit in the snapshot.
  var index: CommitIndex { get }
}
