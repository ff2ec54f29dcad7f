internal import Glibc
internal import Primitives

/// Receives the signals of this process on one thread, one at a time.
package struct ProcessSignals: Sendable {
  package struct Received: Sendable, Equatable {
    package let number: Int32
    /// Whether the terminal has sent it to all programs of the group, as for Ctrl-C. Its hangup reaches only the leader
    /// of the session.
    package let isForGroup: Bool
    /// Whether it comes from `sendMark`.
    package let isMark: Bool
  }

  /// Those that a wrapper passes on: all that another process sends to end or tell a program. Ctrl-Z stops both.
  package static let forwarded: [Int32] =
    [SIGTERM, SIGINT, SIGHUP, SIGQUIT, SIGUSR1, SIGUSR2, SIGWINCH, SIGALRM, SIGVTALRM, SIGPROF, SIGIO, SIGPWR, SIGURG]
    + Array(35...64)

  /// Linux delivers the highest number last.
  private static let mark: Int32 = 64

  private let set: sigset_t

  /// Blocks the signals for this thread and all threads that it starts.
  package init(_ numbers: [Int32] = [SIGTERM, SIGINT, SIGHUP, SIGQUIT, SIGUSR1, SIGUSR2, SIGWINCH]) {
    var set = sigset_t()
    sigemptyset(&set)
    for number in numbers { sigaddset(&set, number) }
    pthread_sigmask(SIG_BLOCK, &set, nil)
    signal(SIGPIPE, SIG_IGN)
    self.set = set
  }

  /// Ends this process by a signal. Returns if that has no effect, as for the first process of a container.
  package static func raise(_ number: Int32) {
    var set = sigset_t()
    sigemptyset(&set)
    sigaddset(&set, number)
    signal(number, SIG_DFL)
    pthread_sigmask(SIG_UNBLOCK, &set, nil)
    Glibc.raise(number)
  }

  /// Sends this process a signal that `next` gives after all that have arrived so far. It is one of `forwarded`.
  package static func sendMark() { kill(getpid(), mark) }

  /// Waits for the next signal.
  package func next() -> Received {
    var set = set
    var info = siginfo_t()
    while true {
      let number = sigwaitinfo(&set, &info)
      guard number > 0 else { continue }
      let isOfTerminal = [SIGINT, SIGQUIT, SIGWINCH].contains(number) || (number == SIGHUP && getsid(0) != getpid())
      let isMark = number == Self.mark && info._sifields._kill.si_pid == getpid()
      return Received(number: number, isForGroup: info.si_code > 0 && isOfTerminal, isMark: isMark)
    }
  }
}
