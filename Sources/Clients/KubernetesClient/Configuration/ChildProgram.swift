internal import Glibc
internal import MemoryFiles
internal import Primitives
internal import SecretMemory

/// Runs a program and reads its standard output, for a limited time.
///
/// Its standard error is this program's, because credential plugins tell people there how to log in.
struct ChildProgram: Sendable {
  enum Failure: Error, Equatable, CustomStringConvertible {
    case missing
    case notStarted(Int32)
    case timeout
    case tooLong
    case exit(Int32)

    var description: String {
      switch self {
      case .missing: "the program is not installed"
      case .notStarted(let code): "the program cannot be started (error \(code))"
      case .timeout: "the program did not end in time"
      case .tooLong: "the program printed too much"
      case .exit(let status): "the program ended with status \(status)"
      }
    }
  }

  private static let maximumBytes = 1 << 20

  let command: String
  let arguments: [String]
  let variables: StringMap<String>

  func run(atMost limit: TimeSpan) throws(Failure) -> [UInt8] {
    try Blocking.run { () throws(Failure) in
      let end = WallClock.monotonicNanoseconds() &+ UInt64(max(0, limit.nanoseconds))
      // Not a pipe, because other threads can start programs that would keep it open.
      guard let output = MemoryFile(SecretBytes(copying: [])) else { throw .notStarted(errno) }
      let child = try start(output.path)
      let status: Int32
      do throws(Failure) { status = try wait(for: child, output.path, until: end) } catch {
        // The program leads a process group, so this also ends what it started.
        kill(-child, SIGKILL)
        while waitpid(child, nil, 0) < 0 && errno == EINTR {}
        throw error
      }
      if status != 0 { throw .exit(status & 0x7F == 0 ? status >> 8 & 0xFF : -(status & 0x7F)) }
      return LocalFile.read(output.path) ?? []
    }
  }

  private func start(_ output: String) throws(Failure) -> pid_t {
    var actions = posix_spawn_file_actions_t()
    posix_spawn_file_actions_init(&actions)
    posix_spawn_file_actions_addopen(&actions, 0, "/dev/null", O_RDONLY, 0)
    posix_spawn_file_actions_addopen(&actions, 1, output, O_WRONLY, 0)
    var attributes = posix_spawnattr_t()
    posix_spawnattr_init(&attributes)
    var signals = sigset_t()
    sigemptyset(&signals)
    posix_spawnattr_setsigmask(&attributes, &signals)
    sigaddset(&signals, SIGPIPE)
    posix_spawnattr_setsigdefault(&attributes, &signals)
    posix_spawnattr_setflags(
      &attributes, Int16(POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETPGROUP))
    var words = ([command] + arguments).map { strdup($0) } + [nil]
    var environment = variables.map { strdup("\($0.key)=\($0.value)") } + [nil]
    defer {
      posix_spawn_file_actions_destroy(&actions)
      posix_spawnattr_destroy(&attributes)
      for text in words + environment { free(text) }
    }
    var child: pid_t = 0
    let code = posix_spawnp(&child, command, &actions, &attributes, &words, &environment)
    if code != 0 { throw code == ENOENT ? .missing : .notStarted(code) }
    return child
  }

  /// - Returns: the status of waitpid(2).
  private func wait(for child: pid_t, _ output: String, until end: UInt64) throws(Failure) -> Int32 {
    var status: Int32 = 0
    while waitpid(child, &status, WNOHANG) == 0 {
      if WallClock.monotonicNanoseconds() >= end { throw .timeout }
      var file = stat()
      if stat(output, &file) == 0 && file.st_size > Self.maximumBytes { throw .tooLong }
      poll(nil, 0, 5)
    }
    return status
  }
}
