internal import Files
internal import Glibc
internal import JSONText
internal import Primitives
package import SnapshotStorageAPI

/// Keeps snapshots in a folder of the server, which may be a mounted network volume.
package struct LocalSnapshots: SnapshotStorage {
  package static let type = SnapshotStorageType(name: "local") { settings throws(SnapshotStorageError) in
    guard let folder = settings["path_prefix"]?.stringValue, folder.hasPrefix("/") else {
      throw SnapshotStorageError("path_prefix must be the absolute path of a folder")
    }
    return LocalSnapshots(folder: folder)
  }

  private let folder: String

  package init(folder: String) { self.folder = folder.withoutTrailingSlash }

  package func url(of name: String) -> String { "file://" + path(name) }

  package func place(of name: String) -> String { "file://" + (File.resolved(folder) ?? folder) + "/" + name }

  private func path(_ name: String) -> String { folder + "/" + name }

  package func store(_ name: String, write: (_ send: ([UInt8]) throws -> Void) throws -> Void) throws {
    let parent = path(Self.subfolder(of: name))
    try Self.reporting {
      try Folder.create(folder)
      if !Self.subfolder(of: name).isEmpty { try Folder.create(parent.withoutTrailingSlash) }
      let temporary = path(name) + ".incomplete"
      unlink(temporary)
      let file = try OpenFile(temporary, flags: O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW)
      do {
        try write { try file.write($0) }
        try file.commit(as: path(name))
      } catch {
        unlink(temporary)
        throw error
      }
    }
    // Without this, a power cut could undo the renaming.
    try? Folder.sync(parent)
  }

  package func read(_ name: String, receive: (ArraySlice<UInt8>) throws -> Void) throws {
    try Self.reporting {
      let file = try OpenFile(path(name), flags: O_RDONLY | O_NOFOLLOW)
      while let piece = try file.nextPiece() { try receive(piece[...]) }
    }
  }

  package func names(beginningWith prefix: String) throws -> [String] {
    let subfolder = Self.subfolder(of: prefix)
    if !subfolder.isEmpty, File.status(folder) != nil, File.status(path(subfolder)) == nil { return [] }
    let names = try Self.reporting { try Folder.names(in: path(subfolder).withoutTrailingSlash) }
    return names.map { subfolder + $0 }.filter { $0.hasPrefix(prefix) }
  }

  /// Empty, or with a slash at its end.
  private static func subfolder(of name: String) -> String {
    name.utf8.lastIndex(of: UInt8(ascii: "/")).map { String(decoding: name.utf8[...$0], as: UTF8.self) } ?? ""
  }

  package func delete(_ name: String) throws { try Self.reporting { try File.remove(path(name)) } }

  package var freeBytes: Int? {
    var volume = statvfs()
    guard statvfs(folder, &volume) == 0, volume.f_blocks > 0 else { return nil }
    return Int(clamping: UInt64(volume.f_bavail) &* UInt64(volume.f_frsize))
  }

  private static func reporting<Value>(_ body: () throws -> Value) throws -> Value {
    do { return try body() } catch let failure as FileFailure {
      throw SnapshotStorageError(failure.description, isMissing: failure.isMissing)
    }
  }
}
