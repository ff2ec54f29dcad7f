internal import Files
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
      let end: Deadline = Deadline(after: limit)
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
    var launch: ProgramLaunch = ProgramLaunch([command] + arguments, variables: variables)
    launch.redirections = [.file(0, path: "/dev/null", flags: O_RDONLY), .file(1, path: output, flags: O_WRONLY)]
    launch.restoredSignals = [SIGPIPE]
    launch.unblocksSignals = true
    launch.hasOwnGroup = true
    do throws(ProgramLaunch.Failure) { return try launch.start() } catch {
      throw error.code == ENOENT ? .missing : .notStarted(error.code)
    }
  }

  /// - Returns: the status of waitpid(2).
  private func wait(for child: pid_t, _ output: String, until end: Deadline) throws(Failure) -> Int32 {
    var status: Int32 = 0
    while waitpid(child, &status, WNOHANG) == 0 {
      if end.hasPassed { throw .timeout }
      if let file: stat = File.status(output), file.st_size > Self.maximumBytes { throw .tooLong }
      poll(nil, 0, 5)
    }
    return status
  }
}
