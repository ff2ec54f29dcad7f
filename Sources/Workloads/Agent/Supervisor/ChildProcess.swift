internal import Glibc
package import Primitives

/// A program that the agent has started.
package final class ChildProcess: Sendable {
  package struct Command: Sendable {
    /// The program and its arguments.
    package var words: [String]
    package var variables: StringMap<String>
    /// Descriptors for its output. Nil for the agent's own.
    package var standardOutput: Int32?
    package var standardError: Int32?
    /// A group of its own gets signals together with all programs that it starts, and none from the terminal.
    package var hasOwnGroup = true
    package var hasInput = true

    /// - Parameter words: one word with spaces or special characters is a script for the shell.
    package init(_ words: [String], variables: StringMap<String>) {
      self.words = words
      self.variables = variables
      if words.count == 1, !words[0].utf8.allSatisfy(Self.isPlain) { self.words = ["/bin/sh", "-c", words[0]] }
    }

    private static func isPlain(_ byte: UInt8) -> Bool {
      (0x30...0x39).contains(byte) || (0x41...0x5A).contains(byte) || (0x61...0x7A).contains(byte)
        || "/._-+".utf8.contains(byte)
    }
  }

  private let id: pid_t
  private let hasOwnGroup: Bool
  private let isRunning = Locked(true)

  package init(_ command: Command) throws(ChildProcessError) {
    guard let program = command.words.first, !program.isEmpty else { throw ChildProcessError("there is no command") }
    var attributes = posix_spawnattr_t()
    posix_spawnattr_init(&attributes)
    defer { posix_spawnattr_destroy(&attributes) }
    // The agent blocks and ignores signals that the program needs.
    var none = sigset_t()
    sigemptyset(&none)
    var all = sigset_t()
    sigfillset(&all)
    posix_spawnattr_setsigmask(&attributes, &none)
    posix_spawnattr_setsigdefault(&attributes, &all)
    var flags = POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF
    if command.hasOwnGroup { flags |= POSIX_SPAWN_SETPGROUP }
    posix_spawnattr_setflags(&attributes, Int16(flags))

    var actions = posix_spawn_file_actions_t()
    posix_spawn_file_actions_init(&actions)
    defer { posix_spawn_file_actions_destroy(&actions) }
    if !command.hasInput { posix_spawn_file_actions_addopen(&actions, 0, "/dev/null", O_RDONLY, 0) }
    if let output = command.standardOutput { posix_spawn_file_actions_adddup2(&actions, output, 1) }
    if let output = command.standardError { posix_spawn_file_actions_adddup2(&actions, output, 2) }

    var words = command.words.map { strdup($0) } + [nil]
    var variables = command.variables.map { Self.line(name: $0.key, value: $0.value) } + [nil]
    defer { (words + variables).forEach { free($0) } }
    var id: pid_t = 0
    let code = posix_spawnp(&id, program, &actions, &attributes, &words, &variables)
    guard code == 0 else {
      let reason = strerror(code).map { String(cString: $0) } ?? "error \(code)"
      throw ChildProcessError(
        "\(program): \(reason.prefix(1).lowercased())\(reason.dropFirst())", isMissing: code == ENOENT)
    }
    self.id = id
    hasOwnGroup = command.hasOwnGroup
  }

  /// An inherited variable keeps its bytes, also if they are not UTF-8 and `value` has replacement characters for them.
  private static func line(name: String, value: String) -> UnsafeMutablePointer<CChar>? {
    guard let own = getenv(name), String(cString: own) == value else { return strdup("\(name)=\(value)") }
    var line = Array((name + "=").utf8CString.dropLast())
    line.append(contentsOf: UnsafeBufferPointer(start: own, count: strlen(own) + 1))
    return strdup(line)
  }

  /// Does nothing after the program has ended.
  package func signal(_ number: Int32) {
    isRunning.withLock { isRunning in
      if isRunning { kill(hasOwnGroup ? -id : id, number) }
    }
  }

  /// Waits for the end of the program. Call it once.
  /// - Returns: the exit status, or 128 plus the number of the signal that ended the program.
  package func wait() -> Int32 {
    // The process stays a zombie until the lock is held, so its number cannot belong to another one.
    var info = siginfo_t()
    while waitid(P_PID, id_t(id), &info, WEXITED | WNOWAIT) != 0 && errno == EINTR {}
    return reap(options: 0) ?? 0
  }

  /// The exit status, if the program has ended. After that, do not call `wait`.
  package func statusIfEnded() -> Int32? { reap(options: WNOHANG) }

  /// Waits for a limited time and then kills the program. Returns nil if that was necessary.
  package func wait(atMost timeout: TimeSpan) -> Int32? {
    let end = WallClock.monotonicNanoseconds() &+ UInt64(clamping: timeout.nanoseconds)
    var pause = TimeSpan.milliseconds(1)
    while WallClock.monotonicNanoseconds() < end {
      if let status = reap(options: WNOHANG) { return status }
      Pause.sleep(pause)
      pause = min(TimeSpan(nanoseconds: pause.nanoseconds * 2), .milliseconds(50))
    }
    signal(SIGKILL)
    _ = wait()
    return nil
  }

  private func reap(options: Int32) -> Int32? {
    isRunning.withLock { isRunning in
      var status: Int32 = 0
      var result = waitpid(id, &status, options)
      while result < 0 && errno == EINTR { result = waitpid(id, &status, options) }
      if result == 0 { return nil }
      isRunning = false
      return status & 0x7F == 0 ? status >> 8 & 0xFF : 128 + status & 0x7F
    }
  }
}

package struct ChildProcessError: Error, Sendable, Equatable, CustomStringConvertible {
  package let description: String
  /// Whether there is no such program.
  package let isMissing: Bool

  init(_ description: String, isMissing: Bool = false) {
    self.description = description
    self.isMissing = isMissing
  }
}
