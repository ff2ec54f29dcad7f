internal import Glibc
internal import Primitives

/// Why a file could not be used, such as `open shop.tpl: no such file or directory`.
struct LocalFileError: Error, Sendable, Equatable, CustomStringConvertible {
  let description: String
  let code: Int32

  /// - Parameter code: of the operating system.
  init(_ operation: String, _ path: String, code: Int32 = errno) {
    self.code = code
    let reason = strerror(code).map { String(cString: $0) } ?? "error \(code)"
    description = "\(operation) \(path): \(reason.prefix(1).lowercased())\(reason.dropFirst())"
  }

  init(_ description: String) {
    self.description = description
    code = 0
  }
}

/// Reads files of limited size. Never waits for another process, as for the writer of a named pipe.
enum LocalFile {
  static let maxBytes = 16 << 20

  static func read(
    _ path: String, maxBytes: Int = Self.maxBytes, followsLinks: Bool = true
  ) throws(LocalFileError) -> [UInt8] {
    try FilePlace(path, followsLink: followsLinks).read(maxBytes: maxBytes).bytes
  }

  static func read(_ descriptor: Int32, path: String, maxBytes: Int = Self.maxBytes) throws(LocalFileError) -> [UInt8] {
    var bytes: [UInt8] = []
    var buffer = [UInt8](repeating: 0, count: 16 << 10)
    while true {
      let count = Glibc.read(descriptor, &buffer, buffer.count)
      if count == 0 { return bytes }
      if count < 0 {
        if errno == EINTR { continue }
        throw LocalFileError("read", path)
      }
      bytes += buffer.prefix(count)
      if bytes.count > maxBytes { throw LocalFileError("read \(path): the file is longer than \(maxBytes) bytes") }
    }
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
    var status = stat()
    guard stat(path, &status) == 0 else { return nil }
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
