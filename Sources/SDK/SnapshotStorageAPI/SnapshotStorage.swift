package import JSONText
package import Primitives

/// A place outside of the server that keeps snapshots: a folder or a bucket.
///
/// Calls wait for another system or a disk, and have their own time limits.
package protocol SnapshotStorage: Sendable {
  /// Where the file is, for people.
  func url(of name: String) -> String

  /// The same for all spellings of one place.
  func place(of name: String) -> String

  /// Stores a file that `write` sends in pieces. The file appears only when it is complete. An error of `write` ends
  /// the upload and is thrown again.
  func store(_ name: String, write: (_ send: ([UInt8]) throws -> Void) throws -> Void) throws

  /// Reads a file in pieces. An error of `receive` ends the download and is thrown again.
  func read(_ name: String, receive: (ArraySlice<UInt8>) throws -> Void) throws

  /// The names of all files that begin with the prefix. Both can begin with a folder.
  func names(beginningWith prefix: String) throws -> [String]

  func delete(_ name: String) throws

  /// Whether the storage is an object store, from which a server on another machine could restore.
  var isBucket: Bool { get }

  /// For small files. Nil if there is no such file, or if the storage does not tell the time.
  func modification(of name: String) throws -> FileModification?

  func objectLock() throws -> ObjectLock
}

/// When a file was last written, by the clock of its storage.
package struct FileModification: Sendable, Equatable {
  package let time: Timestamp
  package let age: TimeSpan

  package init(time: Timestamp, age: TimeSpan) {
    self.time = time
    self.age = age
  }
}

/// Whether a bucket keeps deleted files for a time that nobody can shorten.
package enum ObjectLock: String, Sendable {
  case enabled, disabled
  /// The credentials may not ask.
  case unknown
}

extension SnapshotStorage {
  package func place(of name: String) -> String { url(of: name) }
  package var isBucket: Bool { false }
  package func modification(of name: String) throws -> FileModification? { nil }
  package func objectLock() throws -> ObjectLock { .disabled }
}

/// Why a storage failed. Messages are for operators and contain no secrets.
package struct SnapshotStorageError: Error, Sendable, Equatable, CustomStringConvertible {
  package let description: String
  /// The storage has responded that it has no such thing.
  package let isMissing: Bool

  package init(_ description: String, isMissing: Bool = false) {
    self.description = description
    self.isMissing = isMissing
  }
}

/// A kind of storage, which the settings of a schedule choose by its name.
package struct SnapshotStorageType: Sendable {
  /// The value of `storage_type`, such as `local`.
  package let name: String
  /// Throws if the settings lack something. Does not call another system.
  package let make: @Sendable (_ settings: JSONObject) throws(SnapshotStorageError) -> any SnapshotStorage

  package init(
    name: String, make: @escaping @Sendable (JSONObject) throws(SnapshotStorageError) -> any SnapshotStorage
  ) {
    self.name = name
    self.make = make
  }
}
