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

  /// The names of all files that begin with the prefix. Both can begin with a folder.
  func names(beginningWith prefix: String) throws -> [String]

  func delete(_ name: String) throws

  /// Deletes a file so that a bucket with versioning does not keep it. If that is refused, it deletes as usual.
  /// - Returns: the refusal, if a version may be left.
  func purge(_ name: String) throws -> SnapshotStorageError?

  /// Whether the storage is an object store, from which a server on another machine could restore.
  var isBucket: Bool { get }

  /// How many more bytes fit. Nil if there is no known limit.
  var freeBytes: Int? { get }

  func objectLock() throws -> ObjectLock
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
  package var freeBytes: Int? { nil }
  package func objectLock() throws -> ObjectLock { .disabled }

  package func purge(_ name: String) throws -> SnapshotStorageError? {
    try delete(name)
    return nil
  }

  /// Returns the content of a small file. Nil if there is no such file, or if it is larger than `limit`.
  package func content(of name: String, upTo limit: Int) throws -> [UInt8]? {
    var bytes: [UInt8] = []
    do {
      try read(name) { piece in
        bytes += piece
        if bytes.count > limit { throw FileTooLarge() }
      }
    } catch let error as SnapshotStorageError where error.isMissing { return nil } catch is FileTooLarge { return nil }
    return bytes
  }
}

private struct FileTooLarge: Error {}

/// Why a storage failed. Messages are for operators and contain no secrets.
package struct SnapshotStorageError: Error, Sendable, Equatable, CustomStringConvertible {
  package let description: String
  /// The storage has responded that it has no such thing.
  package let isMissing: Bool

  /// The storage works, but will not do this: the credentials lack the right, or it is full.
  package let isRefusal: Bool

  package init(_ description: String, isMissing: Bool = false) {
    self.description = description
    self.isMissing = isMissing
    isRefusal = false
  }

  /// - Parameters:
  ///   - status: of the storage's HTTP response.
  ///   - refusal: a further status with which this storage refuses.
  package init(_ description: String, status: Int, refusal: Int? = nil) {
    self.description = description
    isMissing = status == 404
    isRefusal = [400, 401, 403, 405, 507].contains(status) || status == refusal
  }

  /// Any error of one file's download, such as a broken transfer.
  package init(reading name: String, _ error: any Error) {
    let known = error as? SnapshotStorageError
    description = "cannot read \(name): \(error)"
    isMissing = known?.isMissing ?? false
    isRefusal = known?.isRefusal ?? false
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
