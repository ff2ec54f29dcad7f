internal import Glibc
internal import Primitives

/// Operations on folders.
package enum Folder {
  /// In any order, without `.` and `..`.
  package static func names(in path: String, followsLink: Bool = true) throws(FileFailure) -> [String] {
    var names: [String] = []
    try forEachName(in: path, followsLink: followsLink) { names.append($0) }
    return names
  }

  /// The same for a folder with too many names for memory.
  package static func forEachName(in path: String, followsLink: Bool = true, _ body: (String) -> Void)
    throws(FileFailure)
  {
    let descriptor = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC | (followsLink ? 0 : O_NOFOLLOW))
    guard descriptor >= 0 else { throw FileFailure(.list, path) }
    guard let stream = fdopendir(descriptor) else {
      defer { close(descriptor) }
      throw FileFailure(.list, path)
    }
    defer { closedir(stream) }
    while true {
      // Only `errno` tells an error from the end.
      errno = 0
      guard let entry = readdir(stream) else { break }
      let name = withUnsafeBytes(of: &entry.pointee.d_name) {
        String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self)
      }
      if name != "." && name != ".." { body(name) }
    }
    guard errno == 0 else { throw FileFailure(.list, path) }
  }

  /// Changes nothing if the name exists. The parent must exist.
  package static func create(_ path: String, mode: UInt32 = 0o700) throws(FileFailure) {
    guard mkdir(path, mode) == 0 || errno == EEXIST else { throw FileFailure(.createFolder, path) }
  }

  /// Returns when the names in the folder are on the disk.
  package static func sync(_ path: String) throws(FileFailure) {
    try OpenFile(path, flags: O_RDONLY | O_DIRECTORY).sync()
  }

  /// Removes a file, or a folder with everything in it, as far as it can. Does not follow symbolic links.
  package static func removeTree(_ path: String) {
    for name in (try? names(in: path, followsLink: false)) ?? [] { removeTree(path + "/" + name) }
    if unlink(path) != 0 { rmdir(path) }
  }
}
