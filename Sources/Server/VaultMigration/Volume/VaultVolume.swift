internal import Cryptography
internal import Glibc
internal import Primitives
package import VaultData
package import VaultRecords

/// The data of a Vault in the storage folder of this server, because the server got the Vault's volume.
///
/// The names of the Vault's files differ from those of this server, so both can use the same folder.
package struct VaultVolume: Sendable {
  package enum Format: String, Sendable {
    /// The file `vault.db` of a Raft node.
    case raft
    /// The folders of `storage "file"`.
    case file
  }

  package let folder: String
  package let format: Format
  package let position: VaultPosition
  /// The names of the Vault's nodes. Empty without Raft.
  package let members: [String]

  /// The position that the data had when this server began to use the converted data.
  private static let markerName = "converted-vault"
  /// The folders of `storage "file"`. `core` is last, because it tells whether there is data.
  private static let fileFolders = ["audit", "auth", "logical", "sys", "core"]

  /// Nil if the folder has no data of an initialised Vault.
  /// - Parameter preferred: if there is data in both formats. People can have changed the storage within one volume.
  package init?(folder: String, preferred: Format = .raft) throws {
    let found = [preferred, .raft, .file].first { Self.exists($0, in: folder) }
    guard let found else { return nil }
    self.folder = folder
    format = found
    // The marker saves the start of a server from searching a large database.
    let isConverted = access(folder + "/" + Self.markerName, F_OK) == 0
    if try !isConverted && Self.entries(found, in: folder).value(SealDescription.path) == nil { return nil }
    switch found {
    case .raft:
      let state = try RaftNodeState(Self.database(folder))
      position = .log(term: state.term, index: state.index)
      members = state.members
    case .file:
      // Vault writes this entry anew each time it is unsealed.
      let flags = try FolderSource(folder).value("core/cluster/feature-flags") ?? []
      position = .digest(Hex.encode(HashFunction.sha256.digest(of: flags)))
      members = []
    }
  }

  private static func database(_ folder: String) -> String { folder + "/vault.db" }

  private static func exists(_ format: Format, in folder: String) -> Bool {
    switch format {
    case .raft: BoltFile.isBolt(database(folder))
    case .file: FolderSource.isStorage(folder)
    }
  }

  private static func entries(_ format: Format, in folder: String) throws -> any EntrySource {
    switch format {
    case .raft: try BoltFile(database(folder))
    case .file: try FolderSource(folder)
    }
  }

  package func entries() throws -> any EntrySource { try Self.entries(format, in: folder) }

  /// False after somebody has deleted the data.
  package var exists: Bool { Self.exists(format, in: folder) }

  /// Where people find the data.
  package var location: String { format == .raft ? Self.database(folder) : folder + "/core" }

  /// The name that a Raft node has chosen itself. Nil if the configuration names it.
  package var nodeName: String? { Self.firstLine(folder + "/node-id") }

  private static func firstLine(_ path: String) -> String? {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { return nil }
    defer { close(descriptor) }
    var bytes = [UInt8](repeating: 0, count: 200)
    let count = read(descriptor, &bytes, bytes.count)
    return String(decoding: bytes.prefix(max(0, count)), as: UTF8.self).trimmingWhitespace()
  }

  // MARK: Other processes

  /// Keeps a Vault from using the data. Release the result to end that.
  /// - Throws: if a Vault uses it now. With `storage "file"`, Vault has no lock, so nothing is checked.
  package func lock() throws(VaultDataError) -> VaultVolumeLock? {
    format == .raft ? try VaultVolumeLock(Self.database(folder)) : nil
  }

  // MARK: The way back

  /// Notes which data was converted. Later changes mean that a Vault has used the data again.
  package func markConverted() throws(VaultDataError) {
    let path = folder + "/" + Self.markerName
    let text = Array((position.text + "\n").utf8)
    let descriptor = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o600)
    guard descriptor >= 0 else { throw Self.failure("write", path) }
    defer { close(descriptor) }
    guard write(descriptor, text, text.count) == text.count, fsync(descriptor) == 0 else {
      throw Self.failure("write", path)
    }
  }

  /// Nil before the first call of `markConverted`.
  package var convertedPosition: VaultPosition? {
    Self.firstLine(folder + "/" + Self.markerName).flatMap { VaultPosition($0) }
  }

  /// For a server whose converted data was moved away.
  package func forgetConversion() { unlink(folder + "/" + Self.markerName) }

  /// Deletes the Vault's data. An interrupted call can be repeated.
  package func delete() throws(VaultDataError) {
    switch format {
    case .raft:
      // This server has files of its own in the folder `raft`.
      for name in ["raft/raft.db", "raft/snapshots", "raft/wal", "node-id"] {
        FolderContents.remove(folder + "/" + name)
      }
      FolderContents.remove(Self.database(folder))
    case .file:
      for name in Self.fileFolders where name != "core" { FolderContents.remove(folder + "/" + name) }
      for name in FolderContents.names(folder + "/core") ?? [] where name != "_keyring" {
        FolderContents.remove(folder + "/core/" + name)
      }
      FolderContents.remove(folder + "/core")
    }
    if exists { throw Self.failure("delete", location) }
    forgetConversion()
  }

  private static func failure(_ operation: String, _ path: String) -> VaultDataError {
    .file("cannot \(operation) \(path): \(String(cString: strerror(errno)))")
  }
}

/// Ends with the last reference, or with the process.
package final class VaultVolumeLock: Sendable {
  private let descriptor: Int32

  /// - Parameter path: the file `vault.db`.
  package init(_ path: String) throws(VaultDataError) {
    descriptor = open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { throw .file("cannot open \(path): \(String(cString: strerror(errno)))") }
    // Vault holds an exclusive lock. Some network file systems have no locks.
    if flock(descriptor, LOCK_SH | LOCK_NB) != 0 && errno == EWOULDBLOCK {
      throw .file("a Vault still uses \(path): stop it first")
    }
  }

  deinit { if descriptor >= 0 { close(descriptor) } }
}
