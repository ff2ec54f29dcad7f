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

  private func path(_ name: String) -> String { folder + "/" + name }

  package func store(_ name: String, write: (_ send: ([UInt8]) throws -> Void) throws -> Void) throws {
    guard mkdir(folder, 0o700) == 0 || errno == EEXIST else { throw Self.failure("create the folder", folder) }
    let temporary = path(name) + ".incomplete"
    unlink(temporary)
    let file = open(temporary, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, 0o600)
    guard file >= 0 else { throw Self.failure("create", temporary) }
    var isDone = false
    defer {
      close(file)
      if !isDone { unlink(temporary) }
    }
    try write { bytes in
      var rest = bytes[...]
      while !rest.isEmpty {
        let count = rest.withUnsafeBytes { Glibc.write(file, $0.baseAddress, $0.count) }
        if count >= 0 { rest = rest.dropFirst(count) } else if errno != EINTR { throw Self.failure("write", temporary) }
      }
    }
    guard fsync(file) == 0, rename(temporary, path(name)) == 0 else { throw Self.failure("write", path(name)) }
    isDone = true
    // Without this, a power cut could undo the renaming.
    let parent = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    if parent >= 0 {
      fsync(parent)
      close(parent)
    }
  }

  package func read(_ name: String, receive: (ArraySlice<UInt8>) throws -> Void) throws {
    let file = open(path(name), O_RDONLY | O_CLOEXEC | O_NOFOLLOW)
    guard file >= 0 else { throw Self.failure("open", path(name)) }
    defer { close(file) }
    var buffer = [UInt8](repeating: 0, count: 256 << 10)
    while true {
      let count = Glibc.read(file, &buffer, buffer.count)
      if count > 0 {
        try receive(buffer[..<count])
      } else if count == 0 {
        return
      } else if errno != EINTR {
        throw Self.failure("read", path(name))
      }
    }
  }

  package func names(beginningWith prefix: String) throws -> [String] {
    guard let entries = opendir(folder) else { throw Self.failure("list", folder) }
    defer { closedir(entries) }
    var names: [String] = []
    while let entry = readdir(entries) {
      let name = withUnsafePointer(to: &entry.pointee.d_name) {
        $0.withMemoryRebound(to: CChar.self, capacity: 256) { String(cString: $0) }
      }
      if name.hasPrefix(prefix) { names.append(name) }
    }
    return names
  }

  package func delete(_ name: String) throws {
    guard unlink(path(name)) == 0 || errno == ENOENT else { throw Self.failure("delete", path(name)) }
  }

  private static func failure(_ action: String, _ path: String) -> SnapshotStorageError {
    SnapshotStorageError("cannot \(action) \(path): \(String(cString: strerror(errno)))")
  }
}
