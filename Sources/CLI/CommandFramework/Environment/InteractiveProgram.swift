internal import Glibc
internal import Primitives

/// A child program that uses the terminal until it ends.
enum InteractiveProgram {
  /// Runs the program with the standard input, output and error of this process. Returns its exit status, or 128 plus
  /// the number of the signal that ended it.
  static func run(
    _ path: String, _ arguments: [String], variables: StringMap<String>
  ) -> Result<Int32, FileError> {
    // Ctrl-C and Ctrl-\ are meant for the child program. They must not end this process, which still has to clean up.
    let before = [SIGINT, SIGQUIT].map { ($0, signal($0, SIG_IGN)) }
    defer { for (number, handler) in before { signal(number, handler) } }

    var launch = ProgramLaunch([path] + arguments, variables: variables)
    launch.restoredSignals = [SIGINT, SIGQUIT, SIGPIPE]
    let child: pid_t
    do throws(ProgramLaunch.Failure) { child = try launch.start() } catch {
      return .failure(FileError("\(path): \(SystemError.text(error.code))", isNotFound: error.code == ENOENT))
    }
    var status: Int32 = 0
    while waitpid(child, &status, 0) < 0 && errno == EINTR {}
    return .success(status & 0x7F == 0 ? status >> 8 & 0xFF : 128 + status & 0x7F)
  }
}
