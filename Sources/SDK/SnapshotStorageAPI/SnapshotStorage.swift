package import JSONText
internal import Primitives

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

  /// The names of all files that begin with the prefix.
  func names(beginningWith prefix: String) throws -> [String]

  func delete(_ name: String) throws
}

extension SnapshotStorage {
  package func place(of name: String) -> String { url(of: name) }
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
