internal import Files
internal import Glibc
internal import Primitives

/// Removes a folder whose contents a plugin has chosen: its names need not be UTF-8, its folders may be unreadable,
/// and it can be deeper than any path or stack. So each round moves the folders of the second level up to the first.
enum UntrustedTree {
  private static let timeout: TimeSpan = .seconds(10)

  /// Follows no links. What is left after the timeout stays for the server's next start.
  static func remove(_ folder: OpenFile) {
    let top = folder.descriptor
    let deadline = Deadline(after: timeout)
    var hasChanged = true
    while rmdir(folder.path) != 0 && hasChanged && !deadline.hasPassed {
      hasChanged = false
      forEachName(in: ".", of: top, until: deadline) { _, name in
        if removeOrUnlock(name, in: top) {
          hasChanged = true
          return
        }
        forEachName(in: name, of: top, until: deadline) { inner, name in
          if removeOrUnlock(name, in: inner) || renameat(inner, name, top, "\(UInt64.random(in: 0 ... .max))") == 0 {
            hasChanged = true
          }
        }
      }
    }
    withExtendedLifetime(folder) {}
  }

  /// False for a folder that is not empty, which its owner can list and move afterwards.
  private static func removeOrUnlock(_ name: UnsafePointer<CChar>, in folder: Int32) -> Bool {
    if unlinkat(folder, name, 0) == 0 || unlinkat(folder, name, AT_REMOVEDIR) == 0 { return true }
    // The name is a folder then, and a plugin cannot put a link in its place.
    if errno == ENOTEMPTY { fchmodat(folder, name, 0o700, 0) }
    return false
  }

  private static func forEachName(
    in name: UnsafePointer<CChar>, of parent: Int32, until deadline: Deadline,
    _ body: (_ folder: Int32, _ name: UnsafePointer<CChar>) -> Void
  ) {
    let folder = openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)
    guard folder >= 0 else { return }
    guard let stream = fdopendir(folder) else {
      close(folder)
      return
    }
    defer { closedir(stream) }
    // An entry can be shorter than its type, so its name is not copied as a whole field.
    guard let nameOffset = MemoryLayout<dirent>.offset(of: \.d_name) else { return }
    while !deadline.hasPassed, let entry = readdir(stream) {
      let name = (UnsafeRawPointer(entry) + nameOffset).assumingMemoryBound(to: CChar.self)
      if strcmp(name, ".") != 0 && strcmp(name, "..") != 0 { body(folder, name) }
    }
  }
}
