internal import AuditAPI
internal import CFileSpace
internal import CSystem
internal import Glibc
internal import Primitives

/// An open file to which entries are appended. It closes when the last reference is gone.
final class AppendedFile: Sendable {
  private let descriptor: Int32
  private let closesDescriptor: Bool
  /// True if the last entry is incomplete. The next one then starts on a new line.
  private let isTorn = Locked(false)
  private let warn: @Sendable (String) -> Void
  private let hasSyncFailed: Locked<Bool> = .init(false)
  let syncs: BackgroundSync = .init()
  let isRegular: Bool
  /// True for a regular file on a local disk, not on a network or FUSE file system.
  let isOnLocalDisk: Bool

  init(descriptor: Int32, closesDescriptor: Bool, warn: @escaping @Sendable (String) -> Void = { _ in }) {
    self.warn = warn
    self.descriptor = descriptor
    self.closesDescriptor = closesDescriptor
    isRegular = Self.isRegular(descriptor)
    isOnLocalDisk = isRegular && !Self.isRemote(descriptor)
  }

  /// Opens the file, or creates it with its missing folders. The mode 0 does not change an existing file. A new file
  /// then gets 0600.
  convenience init(
    path: String, mode: mode_t, isReadable: Bool, warn: @escaping @Sendable (String) -> Void
  ) throws(AuditDeviceError) {
    // O_NONBLOCK, because opening a named pipe without a reader would block.
    let access = isReadable ? O_RDWR : O_WRONLY
    let flags = access | O_APPEND | O_CREAT | O_CLOEXEC | O_NOCTTY | O_NONBLOCK
    var newDescriptor = open(path, flags, mode == 0 ? 0o600 : mode)
    if newDescriptor < 0, errno == ENOENT {
      Self.createFolders(above: path)
      newDescriptor = open(path, flags, mode == 0 ? 0o600 : mode)
    }
    if newDescriptor < 0 { throw Self.cannotOpen(path, errno) }
    let current = fcntl(newDescriptor, F_GETFL)
    _ = fcntl(newDescriptor, F_SETFL, current & ~O_NONBLOCK)
    self.init(descriptor: newDescriptor, closesDescriptor: true, warn: warn)
    if mode != 0, Self.isRegular(newDescriptor), fchmod(newDescriptor, mode) != 0 { throw Self.cannotOpen(path, errno) }
  }

  /// Opens a file only for `tail`. Does not block if the path is a named pipe without a writer.
  convenience init(reading path: String) throws(AuditDeviceError) {
    let newDescriptor = open(path, O_RDONLY | O_CLOEXEC | O_NOCTTY | O_NONBLOCK)
    if newDescriptor < 0 { throw Self.cannotOpen(path, errno) }
    self.init(descriptor: newDescriptor, closesDescriptor: true)
  }

  deinit { if closesDescriptor { Glibc.close(descriptor) } }

  var status: (bytes: Int64, isUnlinked: Bool) {
    var status = stat()
    guard fstat(descriptor, &status) == 0 else { return (0, false) }
    return (Int64(status.st_size), status.st_nlink == 0)
  }

  /// False if another program has moved the file or replaced it.
  func isAt(_ path: String) -> Bool {
    var this = stat()
    var other = stat()
    return fstat(descriptor, &this) == 0 && stat(path, &other) == 0 && this.st_dev == other.st_dev
      && this.st_ino == other.st_ino
  }

  /// Nil if the file system does not know it.
  var created: Timestamp? {
    let seconds = coffer_creation_time(descriptor)
    return seconds > 0 ? Timestamp(seconds: seconds) : nil
  }

  /// The space on the file's volume that this process can use.
  var freeBytes: Int64 { knownFreeBytes ?? 0 }

  /// Nil if the file system does not tell.
  var knownFreeBytes: Int64? {
    var volume = statvfs()
    guard fstatvfs(descriptor, &volume) == 0, volume.f_blocks > 0 else { return nil }
    return Int64(clamping: UInt64(volume.f_bavail) &* UInt64(volume.f_frsize))
  }

  func append(_ entries: [UInt8]) throws(AuditDeviceError) {
    if isTorn.withLock({ $0 }) {
      try writeAll([UInt8(ascii: "\n")])
      isTorn.withLock { $0 = false }
    }
    try writeAll(entries)
    if isOnLocalDisk { syncs.didWrite(entries.count) { [self] in sync() } }
  }

  /// Only the first of several failures in a row is logged, because a busy log syncs many times a second.
  private func sync() {
    let failure = fdatasync(descriptor) == 0 ? nil : SystemError.text(errno)
    let hadFailed = hasSyncFailed.withLock { hasFailed in
      defer { hasFailed = failure != nil }
      return hasFailed
    }
    if let failure, !hadFailed { warn("cannot sync the audit log, so a power cut could lose its entries: \(failure)") }
  }

  /// Appends all entries. After a failure, removes the written part if possible.
  func appendOrUndo(_ entries: [UInt8]) -> Result<Void, FailedWrite> {
    var statusBefore = stat()
    let hasStatus = fstat(descriptor, &statusBefore) == 0
    let wasTorn = isTorn.withLock { $0 }
    do throws(AuditDeviceError) {
      return .success(try append(entries))
    } catch {
      let isUndone = hasStatus && ftruncate(descriptor, statusBefore.st_size) == 0
      if isUndone { isTorn.withLock { $0 = wasTorn } }
      return .failure(FailedWrite(cause: error, isUndone: isUndone))
    }
  }

  struct FailedWrite: Error {
    let cause: AuditDeviceError
    /// The file contains no part of the entries.
    let isUndone: Bool
  }

  /// The next entry starts on a new line.
  func endLine() { isTorn.withLock { $0 = true } }

  /// The end of the file, with at least the last complete line. The file must be readable.
  func tail() throws(AuditDeviceError) -> FileTail {
    var status = stat()
    guard fstat(descriptor, &status) == 0 else { throw AuditDeviceError("unable to read: \(SystemError.text(errno))") }
    var position = Int64(status.st_size)
    var chunks: [[UInt8]] = []
    var lineFeeds = 0
    while position > 0, lineFeeds < 2 {
      let count = Int(min(position, 64 << 10))
      if chunks.count * (64 << 10) > FileTail.maxBytes {
        throw AuditDeviceError("unable to read: the last line is too long")
      }
      position -= Int64(count)
      var chunk = [UInt8](repeating: 0, count: count)
      let n = pread(descriptor, &chunk, count, off_t(position))
      guard n == count else {
        throw AuditDeviceError("unable to read: \(n < 0 ? SystemError.text(errno) : "the file has changed")")
      }
      lineFeeds += chunk.reduce(0) { $1 == UInt8(ascii: "\n") ? $0 + 1 : $0 }
      chunks.append(chunk)
    }
    return FileTail(bytes: Array(chunks.reversed().joined()))
  }

  private func writeAll(_ bytes: [UInt8]) throws(AuditDeviceError) {
    var written = 0
    while written < bytes.count {
      let n = bytes.withUnsafeBytes { buffer in
        Glibc.write(descriptor, buffer.baseAddress.map { $0 + written }, buffer.count - written)
      }
      if n > 0 {
        written += n
      } else if n == 0 || errno != EINTR {
        let code = n == 0 ? EIO : errno
        if written > 0 { isTorn.withLock { $0 = true } }
        throw AuditDeviceError("unable to write: \(SystemError.text(code))")
      }
    }
  }

  /// Only the server's user can access the new folders. Errors show up when the file is opened.
  private static func createFolders(above path: String) {
    for end in path.utf8.indices.dropFirst() where path.utf8[end] == UInt8(ascii: "/") {
      _ = mkdir(String(path[..<end]), 0o700)
    }
  }

  private static func isRegular(_ descriptor: Int32) -> Bool {
    var status = stat()
    return fstat(descriptor, &status) == 0 && status.st_mode & S_IFMT == S_IFREG
  }

  /// Magic numbers of statfs(2) for NFS, SMB, CIFS, FUSE, 9P, Ceph and AFS.
  private static let remoteFileSystems: Set<UInt32> = [
    0x6969, 0x517B, 0xFF53_4D42, 0xFE53_4D42, 0x6573_5546, 0x0102_1997, 0x00C3_6400, 0x5346_414F,
  ]

  private static func isRemote(_ descriptor: Int32) -> Bool {
    var system = statfs()
    guard fstatfs(descriptor, &system) == 0 else { return true }
    return remoteFileSystems.contains(UInt32(truncatingIfNeeded: system.f_type))
  }

  private static func cannotOpen(_ path: String, _ code: Int32) -> AuditDeviceError {
    let hint = code == EROFS ? " (under systemd, add its folder to ReadWritePaths of the unit)" : ""
    return .configuration("unable to open \"\(path)\" for writing: \(SystemError.text(code))\(hint)")
  }
}
