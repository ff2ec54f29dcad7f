internal import Files
internal import Glibc
internal import Primitives
internal import StorageAPI

/// The file operations of the log. Tests replace them, to lose, tear and refuse writes at any moment.
protocol FileSystem: Sendable {
  func names(in folder: String) throws(StorageFileError) -> [String]
  /// Creates the folder if it does not exist. Only the owner can read it.
  func makeFolder(_ path: String) throws(StorageFileError)
  func open(_ path: String, creating: Bool) throws(StorageFileError) -> any StoredFile
  func rename(_ path: String, to new: String) throws(StorageFileError)
  func remove(_ path: String) throws(StorageFileError)
  /// Makes the names in the folder durable.
  func syncFolder(_ path: String) throws(StorageFileError)
  /// The same file system, on which syncing this folder needs no new file descriptor.
  func holding(_ folder: String) throws(StorageFileError) -> any FileSystem
}

extension FileSystem {
  func holding(_ folder: String) throws(StorageFileError) -> any FileSystem { self }

  /// Creates or replaces a file. A crash leaves the old contents or the new ones; `syncFolder` makes the new ones stay.
  @discardableResult
  func replace(_ path: String, with bytes: [UInt8]) throws(StorageFileError) -> any StoredFile {
    let file = try open(path + ".tmp", creating: true)
    try file.write(bytes, at: 0)
    try file.sync()
    try rename(path + ".tmp", to: path)
    return file
  }
}

/// An open file. It closes when the last reference is gone.
protocol StoredFile: AnyObject, Sendable {
  func size() throws(StorageFileError) -> Int
  /// Returns fewer bytes than `count` only at the end of the file.
  func read(at offset: Int, count: Int) throws(StorageFileError) -> [UInt8]
  func write(_ bytes: [UInt8], at offset: Int) throws(StorageFileError)
  /// Makes contents and size durable.
  func sync() throws(StorageFileError)
}

/// An error of the operating system.
struct StorageFileError: Error, Equatable {
  let operation: String
  let code: Int32

  var isFull: Bool { code == ENOSPC || code == EDQUOT }
  var lacksDescriptor: Bool { code == EMFILE || code == ENFILE }
  var text: String { "\(operation): \(SystemError.text(code))" }

  var storeError: StoreError { isFull ? .full : .unavailable(text) }
}

/// The file system of this machine.
struct LocalFileSystem: FileSystem {
  private var lockedFolder: LocalFile?

  init() {}

  func names(in folder: String) throws(StorageFileError) -> [String] {
    do throws(FileFailure) { return try Folder.names(in: folder) } catch {
      throw StorageFileError(operation: "reading folder \(folder)", code: error.code)
    }
  }

  func makeFolder(_ path: String) throws(StorageFileError) {
    if mkdir(path, 0o700) == 0 || errno == EEXIST { return }
    throw StorageFileError(operation: "creating folder \(path)", code: errno)
  }

  func open(_ path: String, creating: Bool) throws(StorageFileError) -> any StoredFile {
    let flags = O_RDWR | O_CLOEXEC | (creating ? O_CREAT | O_TRUNC : 0)
    let descriptor = Glibc.open(path, flags, 0o600)
    guard descriptor >= 0 else { throw StorageFileError(operation: "opening \(path)", code: errno) }
    return LocalFile(descriptor: descriptor, path: path)
  }

  func rename(_ path: String, to new: String) throws(StorageFileError) {
    guard Glibc.rename(path, new) == 0 else { throw StorageFileError(operation: "renaming \(path)", code: errno) }
  }

  func remove(_ path: String) throws(StorageFileError) {
    guard unlink(path) == 0 || errno == ENOENT else {
      throw StorageFileError(operation: "removing \(path)", code: errno)
    }
  }

  func syncFolder(_ path: String) throws(StorageFileError) {
    let folder = try openFolder(path)
    let code = withExtendedLifetime(folder) { fsync(folder.descriptor) == 0 ? 0 : errno }
    guard code == 0 else { throw StorageFileError(operation: "syncing folder \(path)", code: code) }
  }

  func holding(_ folder: String) throws(StorageFileError) -> any FileSystem {
    var files = self
    files.lockedFolder = try openFolder(folder)
    return files
  }

  private func openFolder(_ path: String) throws(StorageFileError) -> LocalFile {
    if let lockedFolder, lockedFolder.path == path { return lockedFolder }
    let descriptor = Glibc.open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    guard descriptor >= 0 else { throw StorageFileError(operation: "opening folder \(path)", code: errno) }
    return LocalFile(descriptor: descriptor, path: path)
  }

  /// Returns fewer bytes than `count` only at the end of the file.
  static func read(_ descriptor: Int32, _ path: String, at offset: Int, count: Int) throws(StorageFileError) -> [UInt8]
  {
    var code: Int32 = 0
    let bytes = [UInt8](unsafeUninitializedCapacity: count) { buffer, filled in
      while filled < count, let base = buffer.baseAddress {
        let n = pread(descriptor, base + filled, count - filled, off_t(offset + filled))
        if n > 0 {
          filled += n
        } else if n == 0 {
          return
        } else if errno != EINTR {
          code = errno
          return
        }
      }
    }
    guard code == 0 else { throw StorageFileError(operation: "reading \(path)", code: code) }
    return bytes
  }
}

private final class LocalFile: StoredFile {
  let descriptor: Int32
  let path: String

  init(descriptor: Int32, path: String) {
    self.descriptor = descriptor
    self.path = path
  }

  deinit { Glibc.close(descriptor) }

  func size() throws(StorageFileError) -> Int {
    var information = stat()
    guard fstat(descriptor, &information) == 0 else { throw failure("reading the size of") }
    return Int(information.st_size)
  }

  func read(at offset: Int, count: Int) throws(StorageFileError) -> [UInt8] {
    try LocalFileSystem.read(descriptor, path, at: offset, count: count)
  }

  func write(_ bytes: [UInt8], at offset: Int) throws(StorageFileError) {
    var written = 0
    while written < bytes.count {
      let n = bytes.withUnsafeBytes { buffer -> Int in
        guard let base = buffer.baseAddress else { return 0 }
        return pwrite(descriptor, base + written, buffer.count - written, off_t(offset + written))
      }
      if n > 0 { written += n } else if n == 0 || errno != EINTR { throw failure("writing") }
    }
  }

  func sync() throws(StorageFileError) {
    while fdatasync(descriptor) != 0 {
      if errno != EINTR { throw failure("syncing") }
    }
  }

  private func failure(_ operation: String) -> StorageFileError {
    StorageFileError(operation: "\(operation) \(path)", code: errno)
  }
}
