internal import Glibc
internal import MemoryFiles
package import Primitives
internal import SecretMemory

/// Runs a program with standard input, and returns its standard output.
///
/// Both are files in memory, so secrets in them never reach a disk. Unlike with pipes, it does not matter in which
/// order the program reads and writes, and whether a process that it leaves behind keeps them open.
package enum ChildProgram {
  package static func run(_ command: [String], input: [UInt8], limit: TimeSpan? = nil) -> Result<[UInt8], FileError> {
    let path = command.first ?? ""
    guard let source = MemoryFile(SecretBytes(copying: input)), let output = MemoryFile(SecretBytes(copying: [])),
      let errors = MemoryFile(SecretBytes(copying: []))
    else { return .failure(FileError("\(path): error \(errno)")) }
    var launch: ProgramLaunch = ProgramLaunch(command)
    launch.redirections = [
      .file(0, path: source.path, flags: O_RDONLY),
      .file(1, path: output.path, flags: O_WRONLY | O_APPEND),
      .file(2, path: errors.path, flags: O_WRONLY | O_APPEND),
    ]
    launch.restoredSignals = [SIGPIPE]
    // The file must exist until the program has opened it.
    defer { withExtendedLifetime(source) {} }
    let child: pid_t
    do throws(ProgramLaunch.Failure) { child = try launch.start() } catch {
      return .failure(FileError("fork/exec \(path): \(SystemError.text(error.code))", isNotFound: error.code == ENOENT))
    }
    guard let status = wait(for: child, limit) else {
      return .failure(FileError("\(path) did not end within \(limit?.goDescription ?? "")"))
    }
    if status != 0 {
      var reason = "exit status \(status & 0x7F == 0 ? status >> 8 & 0xFF : -1)"
      let text = String(decoding: contents(errors.path), as: UTF8.self).trimmingWhitespace()
      if !text.isEmpty { reason += ": \(text)" }
      return .failure(FileError("\(command.joined(separator: " ")): \(reason)"))
    }
    return .success(contents(output.path))
  }

  /// The status of waitpid(2). Nil if the time was over, and the program was ended.
  private static func wait(for child: pid_t, _ limit: TimeSpan?) -> Int32? {
    var status: Int32 = 0
    guard let limit else {
      while waitpid(child, &status, 0) < 0 && errno == EINTR {}
      return status
    }
    let end: Deadline = Deadline(after: limit)
    while waitpid(child, &status, WNOHANG) == 0 {
      if end.hasPassed {
        kill(child, SIGKILL)
        while waitpid(child, nil, 0) < 0 && errno == EINTR {}
        return nil
      }
      poll(nil, 0, 5)
    }
    return status
  }

  private static func contents(_ path: String) -> [UInt8] { (try? FileAccess.system.read(path).get()) ?? [] }
}
