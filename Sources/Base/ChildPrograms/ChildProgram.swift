internal import Files
internal import Glibc
internal import MemoryFiles
package import Primitives
internal import SecretMemory

/// Runs a child program to its end, and returns its standard output. The calling thread blocks meanwhile.
///
/// Input and output are files in memory, so secrets in them never reach a disk. Unlike with pipes, it does not matter
/// in which order the program reads and writes, and whether another process keeps them open.
package struct ChildProgram: Sendable {
  package enum Failure: Error, Equatable, CustomStringConvertible {
    /// The program could not be started. The associated value is the `errno`.
    case notStarted(Int32)
    case timeout
    case tooLong
    /// The program failed with this exit status and standard error. A negative status is the number of the signal that
    /// ended the program.
    case exit(Int32, errors: [UInt8])

    package var description: String {
      switch self {
      case .notStarted(ENOENT): "the program is not installed"
      case .notStarted(let code): "the program cannot be started: \(SystemError.goText(code))"
      case .timeout: "the program did not end in time"
      case .tooLong: "the program printed too much"
      case .exit(let status, _) where status < 0: "the program was ended by signal \(-status)"
      case .exit(let status, _): "the program ended with status \(status)"
      }
    }
  }

  package let words: [String]
  private let variables: StringMap<String>?
  package var input: [UInt8] = []
  /// Whether the program writes to the standard error of this process, instead of into `Failure.exit`.
  package var showsErrors: Bool = false
  /// Whether the program leads its own process group, so that the timeout also kills the processes it has started. Such
  /// a program cannot read from the terminal.
  package var hasOwnGroup: Bool = false
  package var maximumBytes: Int = .max

  /// Describes a program to run, without starting it.
  /// - Parameter words: the program's name, which is looked up in `PATH`, and its arguments.
  package init(_ words: [String], variables: StringMap<String>? = nil) {
    self.words = words
    self.variables = variables
  }

  package func run(atMost limit: TimeSpan?) throws(Failure) -> [UInt8] {
    guard let source = MemoryFile(SecretBytes(copying: input)), let output = MemoryFile(SecretBytes(copying: [])),
      let errors = MemoryFile(SecretBytes(copying: []))
    else { throw .notStarted(errno) }
    // The memory files for input and output must exist until the child program has opened them.
    defer { withExtendedLifetime((source, output, errors)) {} }
    var launch = ProgramLaunch(words, variables: variables)
    launch.redirections = [
      .file(0, path: source.path, flags: O_RDONLY), .file(1, path: output.path, flags: O_WRONLY | O_APPEND),
    ]
    if !showsErrors { launch.redirections.append(.file(2, path: errors.path, flags: O_WRONLY | O_APPEND)) }
    launch.restoredSignals = hasOwnGroup ? ProgramLaunch.allSignals : [SIGPIPE]
    launch.unblocksSignals = hasOwnGroup
    launch.hasOwnGroup = hasOwnGroup
    let child: pid_t
    do throws(ProgramLaunch.Failure) { child = try launch.start() } catch { throw .notStarted(error.code) }
    let status: Int32
    do throws(Failure) { status = try wait(for: child, output.path, atMost: limit) } catch {
      kill(hasOwnGroup ? -child : child, SIGKILL)
      while waitpid(child, nil, 0) < 0 && errno == EINTR {}
      throw error
    }
    if isTooLong(output.path) { throw .tooLong }
    if status != 0 {
      throw .exit(status & 0x7F == 0 ? status >> 8 & 0xFF : -(status & 0x7F), errors: Self.contents(errors))
    }
    return Self.contents(output)
  }

  /// Waits until the child ends. Throws if the child is still running and has exceeded the timeout or the output limit.
  /// - Returns: the raw status from waitpid(2).
  private func wait(for child: pid_t, _ output: String, atMost limit: TimeSpan?) throws(Failure) -> Int32 {
    let end = limit.map { Deadline(after: $0) }
    let options = end == nil && maximumBytes == .max ? 0 : WNOHANG
    var status: Int32 = 0
    while true {
      let ended = waitpid(child, &status, options)
      if ended > 0 || (ended < 0 && errno != EINTR) { return status }
      if end?.hasPassed == true { throw .timeout }
      if isTooLong(output) { throw .tooLong }
      poll(nil, 0, 5)
    }
  }

  private func isTooLong(_ output: String) -> Bool { File.status(output).map { $0.st_size > maximumBytes } ?? false }

  private static func contents(_ file: MemoryFile) -> [UInt8] { (try? File.read(file.path, upTo: 1 << 30)) ?? [] }
}
