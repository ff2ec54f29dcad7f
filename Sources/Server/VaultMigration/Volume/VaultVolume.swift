internal import Cryptography
internal import Files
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
  package let program: SourceProgram
  /// Empty without Raft.
  package let members: [RaftNodeState.Member]
  /// What a marker can have in place of the position of OpenBao's files. It never changes, so it says nothing.
  private let earlierPosition: VaultPosition?

  /// The position that the data had when this server began to use the converted data.
  private static let markerName = "converted-vault"
  /// The program that has written the converted data.
  private static let programMarkerName = "converted-program"
  /// The folders of `storage "file"`. `core` is last, because it tells whether there is data.
  private static let fileFolders = ["audit", "auth", "logical", "namespaces", "sys", "core"]

  /// Nil if the folder has no data of an initialised Vault.
  /// - Parameter preferred: if there is data in both formats. People can have changed the storage within one volume.
  package init?(folder: String, preferred: Format = .raft) throws {
    let found = [preferred, .raft, .file].first { Self.exists($0, in: folder) }
    guard let found else { return nil }
    self.folder = folder
    format = found
    // The markers save the start of a server from searching a large database.
    let isConverted = File.exists(folder + "/" + Self.markerName)
    if isConverted,
      let known = Self.firstLine(folder + "/" + Self.programMarkerName).flatMap(SourceProgram.init(rawValue:))
    {
      program = known
    } else {
      let entries = try Self.entries(found, in: folder)
      if try !isConverted && entries.value(SealDescription.path) == nil { return nil }
      program = try SourceProgram(of: entries)
    }
    switch found {
    case .raft:
      let state = try RaftNodeState(Self.database(folder))
      position = .log(term: state.term, index: state.index)
      members = state.members
      earlierPosition = nil
    case .file:
      let files = try FolderSource(folder)
      let flags = try files.value(SourceProgram.featureFlags) ?? []
      let ofFlags = VaultPosition.digest(Hex.encode(HashFunction.sha256.digest(of: flags)))
      // An interrupted deletion has changed the files, but no server can have run on them.
      let isBeingDeleted = try files.value(SealDescription.path) == nil
      let marked = isBeingDeleted ? Self.markedPosition(in: folder) : nil
      position = try marked ?? (program == .vault ? ofFlags : Self.digest(of: files, in: folder))
      earlierPosition = program == .vault ? nil : ofFlags
      members = []
    }
  }

  /// OpenBao has no entry that changes whenever it runs, so all entries count.
  private static func digest(of files: FolderSource, in folder: String) throws -> VaultPosition {
    var digest: [UInt8] = []
    for name in fileFolders where File.exists(folder + "/" + name) {
      try files.forEach(below: name + "/") { path, value in
        digest = HashFunction.sha256.digest(of: digest + Array(path.utf8) + [0] + value)
      }
    }
    return .digest(Hex.encode(digest))
  }

  /// True if the data has changes that data with this position lacks.
  package func isNewer(than other: VaultPosition) -> Bool { other != earlierPosition && position.isNewer(than: other) }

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

  private static func firstLine(_ path: String) -> String? { File.text(path, upTo: 200)?.trimmingWhitespace() }

  // MARK: Other processes

  /// Keeps a Vault from using the data. Release the result to end that.
  /// - Throws: if a Vault uses it now. With `storage "file"`, Vault has no lock, so nothing is checked.
  package func lock() throws(VaultDataError) -> VaultVolumeLock? {
    format == .raft ? try VaultVolumeLock(Self.database(folder)) : nil
  }

  // MARK: The way back

  /// Notes which data was converted. Later changes mean that a Vault has used the data again.
  package func markConverted() throws(VaultDataError) {
    for (name, text) in [(Self.programMarkerName, program.rawValue), (Self.markerName, position.text)] {
      let path = folder + "/" + name
      do throws(FileFailure) { try File.write(Array((text + "\n").utf8), to: path) } catch {
        throw .file("cannot write \(path): \(error.reason)")
      }
    }
  }

  /// Nil before the first call of `markConverted`.
  package var convertedPosition: VaultPosition? { Self.markedPosition(in: folder) }

  private static func markedPosition(in folder: String) -> VaultPosition? {
    firstLine(folder + "/" + markerName).flatMap { VaultPosition($0) }
  }

  /// For a server whose converted data was moved away.
  package func forgetConversion() {
    for name in [Self.markerName, Self.programMarkerName] { unlink(folder + "/" + name) }
  }

  /// Deletes the Vault's data. An interrupted call can be repeated.
  package func delete() throws(VaultDataError) {
    switch format {
    case .raft:
      // This server has files of its own in the folder `raft`.
      for name in ["raft/raft.db", "raft/snapshots", "raft/wal", "node-id"] {
        Folder.removeTree(folder + "/" + name)
      }
      Folder.removeTree(Self.database(folder))
    case .file:
      unlink(folder + "/core/_seal-config")
      for name in Self.fileFolders where name != "core" { Folder.removeTree(folder + "/" + name) }
      for name in (try? Folder.names(in: folder + "/core", followsLink: false)) ?? [] where name != "_keyring" {
        Folder.removeTree(folder + "/core/" + name)
      }
      Folder.removeTree(folder + "/core")
    }
    if exists { throw .file(FileFailure(.delete, location).description) }
    forgetConversion()
  }
}

/// Ends with the last reference, or with the process.
package final class VaultVolumeLock: Sendable {
  private let file: OpenFile

  /// - Parameter path: the file `vault.db`.
  package init(_ path: String) throws(VaultDataError) {
    do throws(FileFailure) { file = try .reading(path) } catch { throw .file(error.description) }
    // Vault holds an exclusive lock. Some network file systems have no locks.
    if flock(file.descriptor, LOCK_SH | LOCK_NB) != 0 && errno == EWOULDBLOCK {
      throw .file("the old server still uses \(path): stop it first")
    }
  }
}
