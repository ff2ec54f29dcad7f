internal import Files
internal import Glibc
internal import Primitives

/// Runs a program and returns what it prints.
enum CapturedCommand {
  private static let maxBytes = 4 << 20

  static func run(
    _ words: [String], variables: StringMap<String>, timeout: TimeSpan
  ) throws(ChildProcessError) -> [UInt8] {
    var ends: [Int32] = [0, 0]
    guard pipe(&ends) == 0 else { throw ChildProcessError("no pipe: error \(errno)") }
    for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
    defer { close(ends[0]) }
    let child: ChildProcess
    do {
      defer { close(ends[1]) }
      var command = ChildProcess.Command(["/bin/true"], variables: variables)
      // One word is a program here, never a script.
      command.words = words
      command.standardOutput = ends[1]
      command.hasInput = false
      child = try ChildProcess(command)
    }
    let deadline = Deadline(after: timeout)
    let output = read(ends[0], until: deadline)
    guard let output, let status = child.wait(atMost: max(deadline.remaining, .milliseconds(10))) else {
      child.signal(SIGKILL)
      _ = child.wait()
      throw ChildProcessError("did not end within \(timeout.goDescription), or printed too much")
    }
    guard status == 0 else { throw ChildProcessError("exit status \(status)") }
    return output
  }

  /// Nil if the program does not close its output in time, or if it prints too much.
  private static func read(_ descriptor: Int32, until deadline: Deadline) -> [UInt8]? {
    var output: [UInt8] = []
    let pipe = OpenFile(borrowing: descriptor)
    while output.count <= maxBytes, deadline.wait(for: POLLIN, on: descriptor) {
      do {
        guard let piece = try pipe.nextPiece(upTo: 16 << 10) else { return output }
        output += piece
      } catch { return nil }
    }
    return nil
  }
}
