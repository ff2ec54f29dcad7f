internal import Glibc
internal import Primitives

/// The contents of a folder that belongs to this program.
package enum FolderContents {
  package static func isEmpty(_ path: String) -> Bool { names(path)?.isEmpty ?? false }

  /// Removes a folder with everything in it. Does not follow symbolic links.
  package static func remove(_ path: String) {
    for name in names(path) ?? [] { remove(path + "/" + name) }
    if unlink(path) != 0 { rmdir(path) }
  }

  /// Nil if it is not a folder.
  static func names(_ path: String) -> [String]? {
    let descriptor = open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)
    guard descriptor >= 0, let folder = fdopendir(descriptor) else { return nil }
    defer { closedir(folder) }
    var names: [String] = []
    while let entry = readdir(folder) {
      let name = withUnsafePointer(to: &entry.pointee.d_name) { pointer in
        pointer.withMemoryRebound(to: CChar.self, capacity: 256) { String(cString: $0) }
      }
      if name != "." && name != ".." { names.append(name) }
    }
    return names
  }
}
