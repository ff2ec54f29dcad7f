internal import Files
internal import Glibc
internal import Primitives

/// Replaces files in one step, so that other programs see the old content or the new one, and never a part.
struct AtomicFile {
  let path: String
  /// Nil keeps the mode and the owner of an existing file.
  var mode: UInt32?
  var owner: uid_t?
  var group: gid_t?
  var createsFolder = false
  var keepsBackup = false

  init(_ path: String, mode: UInt32? = nil) {
    self.path = path
    self.mode = mode
  }

  private static let defaultMode: UInt32 = 0o644

  /// The folder as in the path; `.` without one.
  var folder: String {
    guard let slash = path.lastIndex(of: "/") else { return "." }
    return slash == path.startIndex ? "/" : String(path[..<slash])
  }

  /// A link with the file's name is replaced, not followed.
  private func place() throws(LocalFileError) -> FilePlace {
    try FilePlace(path, followsLink: false, createsFolders: createsFolder)
  }

  /// Whether the file already has this content, mode and owner.
  func isCurrent(_ bytes: [UInt8]) -> Bool {
    guard let place = try? FilePlace(path, followsLink: true), let status = place.status, status.isRegularFile,
      Int64(status.st_size) == Int64(bytes.count)
    else { return false }
    if let mode, mode != status.st_mode & 0o7777 { return false }
    if let owner, owner != status.st_uid { return false }
    if let group, group != status.st_gid { return false }
    return (try? place.read())?.bytes == bytes
  }

  func write(_ bytes: [UInt8], random: RandomSource) throws(LocalFileError) {
    try write(bytes, at: try place(), random: random)
  }

  func write(_ bytes: [UInt8], at place: FilePlace, random: RandomSource) throws(LocalFileError) {
    // The folder must stay open.
    defer { withExtendedLifetime(place) {} }
    let (descriptor, temporary) = try createTemporary(at: place, random)
    do throws(LocalFileError) {
      defer { close(descriptor) }
      try fill(descriptor, bytes)
      if keepsBackup {
        // A second name for the old file, so that it never disappears. Without an old file, there is no backup.
        unlinkat(place.folder, place.name + ".bak", 0)
        linkat(place.folder, place.name, place.folder, place.name + ".bak", 0)
      }
      guard renameat(place.folder, temporary, place.folder, place.name) == 0 else {
        throw LocalFileError("rename", path)
      }
    } catch {
      unlinkat(place.folder, temporary, 0)
      throw error
    }
  }

  /// Writes into the existing file, for one that cannot be replaced. Readers can see a part of the content.
  func overwrite(_ bytes: [UInt8], at place: FilePlace) throws(LocalFileError) {
    let descriptor = place.open(O_WRONLY | O_NONBLOCK)
    guard descriptor >= 0 else { throw LocalFileError("open", path) }
    defer { close(descriptor) }
    var old = stat()
    // A second name can be that of any other file.
    guard fstat(descriptor, &old) == 0, old.isRegularFile, old.st_nlink <= 1 else {
      throw LocalFileError("write \(path): the file cannot be replaced, and it has a second name")
    }
    let user = owner ?? old.st_uid
    let group = group ?? old.st_gid
    let oldMode = old.st_mode & 0o7777
    let newMode = mode ?? old.st_mode & 0o777
    // Permissions are removed before the content changes, and added afterwards.
    if oldMode != newMode, fchmod(descriptor, oldMode & newMode) != 0 { throw LocalFileError("chmod", path) }
    if user != old.st_uid || group != old.st_gid, fchown(descriptor, user, group) != 0 {
      throw LocalFileError("chown", path)
    }
    try put(bytes, into: descriptor)
    guard ftruncate(descriptor, off_t(bytes.count)) == 0 else { throw LocalFileError("truncate", path) }
    if oldMode != newMode, fchmod(descriptor, newMode) != 0 { throw LocalFileError("chmod", path) }
    guard fdatasync(descriptor) == 0 || errno == EINVAL else { throw LocalFileError("sync", path) }
  }

  /// Checks that a file can be written later.
  func check(random: RandomSource) throws(LocalFileError) {
    // Scripts know the error with the temporary file's name.
    let place = try FilePlace(path + Self.suffix(random), followsLink: false)
    defer { withExtendedLifetime(place) {} }
    let (descriptor, temporary) = try createTemporary(at: place, random)
    close(descriptor)
    unlinkat(place.folder, temporary, 0)
  }

  private static func suffix(_ random: RandomSource) -> String { ".tmp.\(Hex.encode(random.bytes(8)))" }

  private func createTemporary(
    at place: FilePlace, _ random: RandomSource
  ) throws(LocalFileError) -> (descriptor: Int32, name: String) {
    let suffix = Self.suffix(random)
    let flags = O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW
    let descriptor = openat(place.folder, place.name + suffix, flags, mode_t(0o600))
    guard descriptor >= 0 else { throw LocalFileError("open", path + suffix) }
    return (descriptor, place.name + suffix)
  }

  private func put(_ bytes: [UInt8], into descriptor: Int32) throws(LocalFileError) {
    do throws(FileFailure) { try OpenFile(borrowing: descriptor).write(bytes) } catch {
      throw LocalFileError("write", path, code: error.code)
    }
  }

  private func fill(_ descriptor: Int32, _ bytes: [UInt8]) throws(LocalFileError) {
    try put(bytes, into: descriptor)
    let existing = (try? FilePlace(path, followsLink: true))?.status.flatMap { $0.isRegularFile ? $0 : nil }
    let mode = mode ?? existing.map { $0.st_mode & 0o777 } ?? Self.defaultMode
    // Only root may give files away. The files of others stay their own.
    if let existing, self.mode == nil { _ = fchown(descriptor, existing.st_uid, existing.st_gid) }
    let noChange = uid_t.max
    // Before the mode, because a change of the owner removes some of its bits.
    if owner != nil || group != nil, fchown(descriptor, owner ?? noChange, group ?? noChange) != 0 {
      throw LocalFileError("chown", path)
    }
    guard fchmod(descriptor, mode_t(mode)) == 0 else { throw LocalFileError("chmod", path) }
    // Otherwise, the file could be empty after a loss of power.
    guard fdatasync(descriptor) == 0 || errno == EINVAL || errno == EROFS else { throw LocalFileError("sync", path) }
  }
}

/// Finds the numbers of users and groups.
enum SystemAccounts {
  /// A name or a number.
  static func user(_ text: String) throws(LocalFileError) -> uid_t {
    if let number = uid_t(text) { return number }
    var entry = passwd()
    var result: UnsafeMutablePointer<passwd>?
    var buffer = [CChar](repeating: 0, count: 16 << 10)
    guard getpwnam_r(text, &entry, &buffer, buffer.count, &result) == 0, result != nil else {
      throw LocalFileError("unknown user \(text)")
    }
    return entry.pw_uid
  }

  static func group(_ text: String) throws(LocalFileError) -> gid_t {
    if let number = gid_t(text) { return number }
    var entry = Glibc.group()
    var result: UnsafeMutablePointer<Glibc.group>?
    var buffer = [CChar](repeating: 0, count: 16 << 10)
    guard getgrnam_r(text, &entry, &buffer, buffer.count, &result) == 0, result != nil else {
      throw LocalFileError("unknown group \(text)")
    }
    return entry.gr_gid
  }
}
