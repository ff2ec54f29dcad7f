internal import Files
internal import Glibc
internal import Primitives

/// Why a file could not be used, such as `open shop.tpl: no such file or directory`.
struct LocalFileError: Error, Sendable, Equatable, CustomStringConvertible {
  let description: String
  let code: Int32

  /// - Parameter code: of the operating system.
  init(_ operation: String, _ path: String, code: Int32 = errno) {
    self.code = code
    description = "\(operation) \(path): \(SystemError.goText(code))"
  }

  init(_ description: String) {
    self.description = description
    code = 0
  }
}

/// Reads files of limited size. Never waits for another process, as for the writer of a named pipe.
enum AgentFile {
  static let maxBytes = 16 << 20

  static func read(
    _ path: String, maxBytes: Int = Self.maxBytes, followsLinks: Bool = true
  ) throws(LocalFileError) -> [UInt8] {
    try FilePlace(path, followsLink: followsLinks).read(maxBytes: maxBytes).bytes
  }

  /// Removes a file. Optionally removes the file behind a symbolic link, and the link stays.
  static func remove(_ path: String, followsLinks: Bool = false) throws(LocalFileError) {
    let place: FilePlace
    do throws(LocalFileError) { place = try FilePlace(path, followsLink: followsLinks) } catch {
      if error.code == ENOENT { return }
      throw error
    }
    defer { withExtendedLifetime(place) {} }
    guard unlinkat(place.folder, place.name, 0) == 0 || errno == ENOENT else { throw LocalFileError("remove", path) }
  }

  /// When the file was last changed. Nil if it does not exist.
  static func version(_ path: String) -> FileVersion? {
    guard let status = File.status(path) else { return nil }
    return FileVersion(
      inode: UInt64(status.st_ino), seconds: Int64(status.st_mtim.tv_sec), nanoseconds: Int64(status.st_mtim.tv_nsec),
      size: Int64(status.st_size))
  }
}

/// Differs after each change of a file.
struct FileVersion: Sendable, Equatable {
  let inode: UInt64
  let seconds: Int64
  let nanoseconds: Int64
  let size: Int64
}
