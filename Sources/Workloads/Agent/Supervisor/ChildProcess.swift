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
    /// Nil to start the program with all signals at their defaults.
    package var signals: InheritedSignals?

    /// - Parameter words: one word with spaces or special characters is a script for the shell.
    package init(_ words: [String], variables: StringMap<String>) {
      self.words = words
      self.variables = variables
      if words.count == 1, !words[0].utf8.allSatisfy(Self.isPlain) { self.words = ["/bin/sh", "-c", words[0]] }
    }

    private static func isPlain(_ byte: UInt8) -> Bool { byte.isASCIIAlphanumeric || "/._-+".utf8.contains(byte) }
  }

  private let id: pid_t
  private let hasOwnGroup: Bool
  private let isRunning = Locked(true)

  package init(_ command: Command) throws(ChildProcessError) {
    guard let program = command.words.first, !program.isEmpty else { throw ChildProcessError("there is no command") }
    var launch = ProgramLaunch(command.words, variables: command.variables)
    // The agent blocks and ignores signals that the program needs.
    launch.unblocksSignals = true
    launch.restoredSignals = ProgramLaunch.allSignals
    launch.hasOwnGroup = command.hasOwnGroup
    if !command.hasInput { launch.redirections.append(.file(0, path: "/dev/null", flags: O_RDONLY)) }
    if let output = command.standardOutput { launch.redirections.append(.copy(1, of: output)) }
    if let output = command.standardError { launch.redirections.append(.copy(2, of: output)) }
    do throws(ProgramLaunch.Failure) {
      id = if let signals = command.signals { try signals.start(launch) } else { try launch.start() }
    } catch {
      throw ChildProcessError("\(program): \(SystemError.goText(error.code))", status: error.code == ENOENT ? 127 : 126)
    }
    hasOwnGroup = command.hasOwnGroup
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
    let end = Deadline(after: timeout)
    var backoff = Backoff(shortest: .milliseconds(1), longest: .milliseconds(50))
    while !end.hasPassed {
      if let status = reap(options: WNOHANG) { return status }
      WallClock.blockThread(for: backoff.next())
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
  /// What a shell exits with if it cannot start the program: 127 if there is none, otherwise 126. Nil for other errors.
  package let status: Int32?

  init(_ description: String, status: Int32? = nil) {
    self.description = description
    self.status = status
  }
}
