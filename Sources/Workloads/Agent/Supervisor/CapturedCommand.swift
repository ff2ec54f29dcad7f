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
    let deadline = WallClock.monotonicNanoseconds() &+ UInt64(clamping: timeout.nanoseconds)
    let output = read(ends[0], until: deadline)
    let left = TimeSpan(nanoseconds: Int64(clamping: deadline) &- Int64(clamping: WallClock.monotonicNanoseconds()))
    guard let output, let status = child.wait(atMost: max(left, .milliseconds(10))) else {
      child.signal(SIGKILL)
      _ = child.wait()
      throw ChildProcessError("did not end within \(timeout.goDescription), or printed too much")
    }
    guard status == 0 else { throw ChildProcessError("exit status \(status)") }
    return output
  }

  /// Nil if the program does not close its output in time, or if it prints too much.
  private static func read(_ descriptor: Int32, until deadline: UInt64) -> [UInt8]? {
    var output: [UInt8] = []
    var buffer = [UInt8](repeating: 0, count: 16 << 10)
    while output.count <= maxBytes {
      let now = WallClock.monotonicNanoseconds()
      guard now < deadline else { return nil }
      var poll = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
      let ready = Glibc.poll(&poll, 1, Int32(clamping: (deadline - now) / 1_000_000 + 1))
      if ready < 0 && errno != EINTR { return nil }
      if ready <= 0 { continue }
      let count = Glibc.read(descriptor, &buffer, buffer.count)
      if count == 0 { return output }
      if count > 0 { output += buffer.prefix(count) } else if errno != EINTR { return nil }
    }
    return nil
  }
}
