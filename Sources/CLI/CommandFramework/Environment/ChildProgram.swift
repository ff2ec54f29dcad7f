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
    var child: pid_t = 0
    // The file must exist until the program has opened it.
    let code = withExtendedLifetime(source) { start(command, source.path, output.path, errors.path, &child) }
    if code != 0 {
      let reason = strerror(code).map { String(cString: $0) } ?? "error \(code)"
      return .failure(FileError("fork/exec \(path): \(reason)", isNotFound: code == ENOENT))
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

  /// Returns an error number, or 0.
  private static func start(
    _ command: [String], _ input: String, _ output: String, _ errors: String, _ child: inout pid_t
  ) -> Int32 {
    var actions = posix_spawn_file_actions_t()
    posix_spawn_file_actions_init(&actions)
    posix_spawn_file_actions_addopen(&actions, 0, input, O_RDONLY, 0)
    posix_spawn_file_actions_addopen(&actions, 1, output, O_WRONLY | O_APPEND, 0)
    posix_spawn_file_actions_addopen(&actions, 2, errors, O_WRONLY | O_APPEND, 0)
    var attributes = posix_spawnattr_t()
    posix_spawnattr_init(&attributes)
    var signals = sigset_t()
    sigemptyset(&signals)
    sigaddset(&signals, SIGPIPE)
    posix_spawnattr_setsigdefault(&attributes, &signals)
    posix_spawnattr_setflags(&attributes, Int16(POSIX_SPAWN_SETSIGDEF))
    var words: [UnsafeMutablePointer<CChar>?] = command.map { strdup($0) } + [nil]
    defer {
      posix_spawn_file_actions_destroy(&actions)
      posix_spawnattr_destroy(&attributes)
      words.forEach { free($0) }
    }
    return posix_spawnp(&child, command.first ?? "", &actions, &attributes, &words, environ)
  }

  /// The status of waitpid(2). Nil if the time was over, and the program was ended.
  private static func wait(for child: pid_t, _ limit: TimeSpan?) -> Int32? {
    var status: Int32 = 0
    guard let limit else {
      while waitpid(child, &status, 0) < 0 && errno == EINTR {}
      return status
    }
    let end = WallClock.monotonicNanoseconds() &+ UInt64(max(0, limit.nanoseconds))
    while waitpid(child, &status, WNOHANG) == 0 {
      if WallClock.monotonicNanoseconds() >= end {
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
