internal import Files
internal import Glibc
internal import Primitives

/// An open folder and a name in it, for a file that the agent reads or writes.
///
/// Whoever can write to a folder on the way could lead the agent to other files. So a symbolic link is followed only if
/// the agent's user or root owns it. Each step starts from an open folder, so nothing can be swapped after its check.
final class FilePlace {
  /// Opens without the right to read. Swift does not import Linux's `O_PATH`.
  private static let onlyPath: Int32 = 0o10000000
  private static let maxLinks = 40

  private(set) var folder: Int32
  private(set) var name = "."
  /// Whether the path itself names a link, which was followed.
  private(set) var isBehindLink = false
  /// The name is a link in `/proc`, as behind `/dev/stdout`. Only the system can follow it to a pipe or a terminal.
  private var isDescriptor = false
  private let path: String

  /// - Parameter followsLink: for the last part of the path. Otherwise, a link is itself the file.
  init(_ path: String, followsLink: Bool, createsFolders: Bool = false) throws(LocalFileError) {
    self.path = path
    folder = AT_FDCWD
    if path.utf8.contains(0) { throw LocalFileError("open", path, code: EINVAL) }
    var rest = Self.steps(path)
    var links = 0
    while let step = rest.popLast() {
      if rest.isEmpty {
        name = step
        if !followsLink { return }
      } else if createsFolders, mkdirat(folder, step, 0o755) != 0, errno != EEXIST {
        let error = LocalFileError("mkdir", path)
        if faccessat(folder, step, F_OK, 0) != 0 { throw error }
      }
      let next = openat(folder, step, Self.onlyPath | O_NOFOLLOW | O_CLOEXEC)
      guard next >= 0 else {
        if rest.isEmpty, errno == ENOENT { return }
        throw LocalFileError("open", path)
      }
      var unused = next
      defer { if unused >= 0 { close(unused) } }
      var status = stat()
      guard fstat(next, &status) == 0 else { throw LocalFileError("stat", path) }
      guard status.st_mode & S_IFMT == S_IFLNK else {
        if !rest.isEmpty { swap(&folder, &unused) }
        continue
      }
      guard status.st_uid == 0 || status.st_uid == geteuid() else {
        throw LocalFileError("open \(path): the symbolic link \(step) belongs to another user")
      }
      var processes = stat()
      if rest.isEmpty, stat("/proc/self", &processes) == 0, processes.st_dev == status.st_dev {
        isDescriptor = true
        isBehindLink = true
        return
      }
      links += 1
      var target = [CChar](repeating: 0, count: 4096)
      let count = readlinkat(next, "", &target, 4096)
      guard count > 0, links <= Self.maxLinks else { throw LocalFileError("open", path, code: ELOOP) }
      if rest.isEmpty { isBehindLink = true }
      rest += Self.steps(String(decoding: target.prefix(count).map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self))
    }
  }

  deinit { if folder >= 0 { close(folder) } }

  /// The last one first.
  private static func steps(_ path: String) -> [String] {
    let slash = UInt8(ascii: "/")
    let names = path.utf8.split(separator: slash).map { String(decoding: $0, as: UTF8.self) }
    return Array(((path.utf8.first == slash ? ["/"] : []) + names).reversed())
  }

  /// Nil if there is no such file. A link is not followed.
  var status: stat? {
    var status = stat()
    return fstatat(folder, name, &status, AT_SYMLINK_NOFOLLOW) == 0 ? status : nil
  }

  /// Whether anybody could have created this file in order to get its later content: it is another user's file in a
  /// folder such as `/tmp`. Linux has the same rule with `fs.protected_regular`.
  func mayBePlanted(_ file: stat) -> Bool {
    var parent = stat()
    guard fstatat(folder, ".", &parent, 0) == 0 else { return true }
    let isShared = parent.st_mode & 0o1002 == 0o1002
    return isShared && file.st_uid != geteuid() && file.st_uid != parent.st_uid
  }

  /// Negative, with `errno`, if the file cannot be opened.
  func open(_ flags: Int32, mode: mode_t = 0) -> Int32 {
    openat(folder, name, flags | O_CLOEXEC | (isDescriptor ? 0 : O_NOFOLLOW), mode)
  }

  /// The content, and the status of the same file.
  func read(maxBytes: Int = AgentFile.maxBytes) throws(LocalFileError) -> (bytes: [UInt8], status: stat) {
    let descriptor = open(O_RDONLY | O_NONBLOCK)
    guard descriptor >= 0 else { throw LocalFileError("open", path) }
    defer { close(descriptor) }
    var status = stat()
    guard fstat(descriptor, &status) == 0 else { throw LocalFileError("stat", path) }
    let bytes: [UInt8]
    do throws(FileFailure) { bytes = try OpenFile(borrowing: descriptor).read(upTo: maxBytes + 1) } catch {
      throw LocalFileError("read", path, code: error.code)
    }
    if bytes.count > maxBytes { throw LocalFileError("read \(path): the file is longer than \(maxBytes) bytes") }
    return (bytes, status)
  }
}

/// Opens the files that the agent writes in place: its log, its PID file, and the output of its program.
package enum AgentOutput {
  /// Like `open(2)`, but refuses the links of other users and files with a second name.
  package static func open(_ path: String, _ flags: Int32, _ mode: UInt32) -> Int32 {
    let place: FilePlace
    do throws(LocalFileError) { place = try FilePlace(path, followsLink: true) } catch {
      errno = error.code == 0 ? EPERM : error.code
      return -1
    }
    let descriptor = place.open(flags & ~O_TRUNC, mode: mode)
    var status = stat()
    guard descriptor >= 0, fstat(descriptor, &status) == 0, status.isRegularFile else { return descriptor }
    if status.st_nlink <= 1, flags & O_TRUNC == 0 || ftruncate(descriptor, 0) == 0 { return descriptor }
    close(descriptor)
    errno = EMLINK
    return -1
  }
}
