internal import Glibc
internal import Primitives

/// A file that says that another node has removed this one from its cluster. The node must not use its data any more,
/// also after a restart.
enum RemovalMarker {
  struct Failure: Error, CustomStringConvertible {
    let description: String
    fileprivate init(_ path: String) { description = "\(path): \(String(cString: strerror(errno)))" }
  }

  private static func path(_ folder: String) -> String { folder + "/removed" }

  static func exists(in folder: String) -> Bool { access(path(folder), F_OK) == 0 }

  static func write(to folder: String) throws(Failure) {
    let path = path(folder)
    let descriptor = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0o600)
    guard descriptor >= 0 else { throw Failure(path) }
    defer { close(descriptor) }
    guard fsync(descriptor) == 0 else { throw Failure(path) }
  }

  static func makeFolder(_ folder: String) throws(Failure) {
    guard mkdir(folder, 0o700) == 0 || errno == EEXIST else { throw Failure(folder) }
  }
}
