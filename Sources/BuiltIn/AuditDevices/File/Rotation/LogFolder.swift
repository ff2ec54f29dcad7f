internal import Files
internal import Glibc
internal import Primitives

/// The files beside a log whose names begin with the log's name.
struct LogFolder {
  struct File {
    let path: String
    /// The rest of the name, after that of the log.
    let suffix: String
    let changed: Timestamp
    /// The space that the file uses on disk.
    let diskBytes: Int64
  }

  /// With a slash at its end.
  let folder: String
  let name: String

  init(log path: String) {
    let start = path.utf8.lastIndex(of: UInt8(ascii: "/")).map { path.utf8.index(after: $0) }
    folder = start.map { String(path[..<$0]) } ?? "./"
    name = start.map { String(path[$0...]) } ?? path
  }

  /// Without the log itself.
  var files: [File] {
    var found: [File] = []
    for other in (try? Folder.names(in: folder)) ?? [] {
      guard other.hasPrefix(name), other.utf8.count > name.utf8.count else { continue }
      var status = stat()
      guard stat(folder + other, &status) == 0 else { continue }
      found.append(
        File(
          path: folder + other, suffix: String(other.dropFirst(name.count)),
          changed: Timestamp(seconds: Int64(status.st_mtim.tv_sec)), diskBytes: Int64(status.st_blocks) &* 512))
    }
    return found
  }
}
