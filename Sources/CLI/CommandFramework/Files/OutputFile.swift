internal import Files
internal import Glibc
internal import Primitives

/// A path that a command writes to. Nothing replaces an existing file before `finish`.
package protocol OutputFile {
  func write(_ bytes: ArraySlice<UInt8>) throws(FileError)

  /// Makes the written bytes the content of the path. Without this call, an existing file stays as it was.
  func finish() throws(FileError)
}

/// Writes to a user's path, whatever it leads to.
///
/// A regular file is replaced in one step, by renaming `PATH.partial`. Links stay, and their target is replaced. Pipes,
/// devices and the program's own standard output get the bytes directly.
final class SystemOutputFile: OutputFile {
  private let file: OpenFile
  /// The path that `file` gets when it is finished. Nil for direct output, and once it is finished.
  private var target: String?
  /// Whether `target` is an empty file that opening a dangling link has created.
  private var hasCreatedTarget: Bool = false

  /// - Parameter mode: the permissions of a regular file.
  init(_ path: String, mode: UInt32) throws(FileError) {
    do throws(FileFailure) {
      var own = stat()
      var target = path
      if lstat(path, &own) == 0, !own.isRegularFile {
        let existing = File.status(path)
        if let descriptor = existing.flatMap(Self.ownDescriptor) {
          file = OpenFile(borrowing: descriptor, path: path)
          return
        }
        // The kernel follows the link, and so refuses one that another user has planted in a shared folder.
        let opened = try OpenFile(path, flags: O_WRONLY | O_CREAT | O_NOCTTY, mode: mode)
        guard try opened.status().isRegularFile else {
          file = opened
          return
        }
        guard let resolved = File.resolved(path), Self.names(resolved, opened) else {
          throw FileFailure(.open, path, code: ESTALE)
        }
        target = resolved
        hasCreatedTarget = existing == nil
      }
      unlink(target + ".partial")
      file = try OpenFile(target + ".partial", flags: O_WRONLY | O_CREAT | O_EXCL, mode: mode)
      self.target = target
    } catch { throw FileError(error, path) }
  }

  deinit {
    guard let target else { return }
    if Self.names(file.path, file) { unlink(file.path) }
    if hasCreatedTarget, File.status(target)?.st_size == 0 { unlink(target) }
  }

  func write(_ bytes: ArraySlice<UInt8>) throws(FileError) {
    do throws(FileFailure) { try file.write(bytes) } catch { throw FileError(error, target ?? file.path) }
  }

  func finish() throws(FileError) {
    guard let target else { return }
    do throws(FileFailure) { try file.sync() } catch { throw FileError(error, target) }
    guard Self.names(file.path, file) else { throw FileError("another program is writing \(target)") }
    guard rename(file.path, target) == 0 else { throw FileError(FileFailure(.rename, target), target) }
    self.target = nil
  }

  /// Returns standard output or standard error if it is this file. Opening `/dev/stdout` anew fails for a socket, and
  /// loses the position in a file.
  private static func ownDescriptor(of status: stat) -> Int32? {
    [STDOUT_FILENO, STDERR_FILENO].first { (try? OpenFile(borrowing: $0).status())?.isSameFile(as: status) == true }
  }

  private static func names(_ path: String, _ file: OpenFile) -> Bool {
    File.status(path).map { (try? file.status())?.isSameFile(as: $0) == true } ?? false
  }
}

extension stat {
  fileprivate func isSameFile(as other: stat) -> Bool { st_dev == other.st_dev && st_ino == other.st_ino }
}

extension FileError {
  /// The failure in the form of Go's errors.
  init(_ cause: FileFailure, _ path: String) {
    let action = cause.action == .create ? "open" : cause.action.rawValue
    self.init("\(action) \(path): \(SystemError.goText(cause.code))", isNotFound: cause.code == ENOENT)
  }
}
