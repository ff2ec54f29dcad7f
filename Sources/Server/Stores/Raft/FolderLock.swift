internal import Glibc
internal import Primitives
internal import StorageAPI

/// Prevents that two processes use the same folder. The kernel releases the lock when the process ends in any way.
final class FolderLock: Sendable {
  private let descriptor: Int32

  /// The error names the process that holds the lock.
  init(folder: String) throws(StoreError) {
    let path = folder + "/lock"
    let descriptor = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
    let openError = errno
    self.descriptor = descriptor
    // Throwing calls `deinit`, which changes errno, so errno was read before.
    guard descriptor >= 0 else { throw StorageFileError(operation: "opening \(path)", code: openError).storeError }
    guard flock(descriptor, LOCK_EX | LOCK_NB) == 0 else {
      let code = errno
      // `deinit` closes it, which the optimiser would do before the read.
      let holder = withExtendedLifetime(self) { Self.read(descriptor) }
      guard code == EWOULDBLOCK else { throw StorageFileError(operation: "locking \(path)", code: code).storeError }
      throw .unavailable(
        "the folder \(folder) is in use by process \(holder ?? "unknown"): stop that process, or use another folder"
      )
    }
    // Operators often run commands as root, and the server as another user.
    var owner = stat()
    if geteuid() == 0, stat(folder, &owner) == 0 { _ = fchown(descriptor, owner.st_uid, owner.st_gid) }
    let text = Array("\(getpid())\n".utf8)
    // The process number is only for the error message. The lock works without it, for example on a full disk.
    if ftruncate(descriptor, 0) == 0 { _ = pwrite(descriptor, text, text.count, 0) }
  }

  private static func read(_ descriptor: Int32) -> String? {
    let bytes = [UInt8](unsafeUninitializedCapacity: 20) { buffer, count in
      count = max(0, pread(descriptor, buffer.baseAddress, 20, 0))
    }
    return Int32(String(decoding: bytes.prefix { $0 != 10 }, as: UTF8.self)).map(String.init)
  }

  deinit { if descriptor >= 0 { close(descriptor) } }
}
