internal import Consensus
internal import Primitives
internal import StorageAPI

/// The values on disk up to one log entry. After an interrupted step, it may also contain some later changes, which are
/// then written again.
protocol StateStorage: AnyObject, Sendable {
  func extent() throws(StoreError) -> StateExtent
  /// The current state, unchanged until `end`. It never waits, and `advance` does not block it.
  /// - Returns: nil if the state cannot be read at the moment.
  func beginReading() throws(StoreError) -> (any StateReading)?
  /// Waits until `beginReading` can succeed.
  func waitUntilReadable()
  /// Returns when the changes and the position are durable. Before that, and after an error, the state may contain some
  /// of the changes, which `extent` then tells. The log contains all of them.
  func advance(by changes: Changes, to position: LogPosition) throws(StoreError)
  /// An empty state that can replace this one.
  func successor() throws(StoreError) -> any SuccessorState
  /// Releases memory that only caches the files.
  func trim()
  /// Waits for readers and closes the files.
  func close()
  /// What is damaged, if a read or a check has found damage. All reads and steps fail then.
  var damage: String? { get }
  /// The approximate size of all records.
  var byteCount: Int { get }
}

extension StateStorage {
  var damage: String? { nil }
  var byteCount: Int { 0 }
}

/// An unchanging view of the state. One thread at a time may use it.
protocol StateReading {
  func value(_ key: [UInt8]) throws(StoreError) -> StoredValue?
  /// The first key at or after `start`.
  func firstKey(from start: [UInt8]) throws(StoreError) -> [UInt8]?
  /// The entries that follow `start`, as many as can be read at once. There can be more after them, also if there are
  /// none here.
  func entries(from start: [UInt8]) throws(StoreError) -> [StateEntry]
  /// Checks the order, the count and the checksum of all records. False if the time was not enough.
  func verify(atMost limit: TimeSpan?) throws(StoreError) -> Bool
  func end()
}

extension StateReading {
  func verify(atMost limit: TimeSpan?) throws(StoreError) -> Bool { true }
}

typealias StateEntry = (key: [UInt8], value: StoredValue)
