internal import Glibc
internal import Primitives

/// Receives the signals of this process on one thread, one at a time.
package struct ProcessSignals: Sendable {
  package struct Received: Sendable, Equatable {
    package let number: Int32
    /// Whether it came from a key such as Ctrl-C. The terminal then also signals all other programs of the group.
    package let isFromTerminal: Bool
  }

  private let set: sigset_t

  /// Blocks the signals for this thread and all threads that it starts.
  package init() {
    var set = sigset_t()
    sigemptyset(&set)
    for number in [SIGTERM, SIGINT, SIGHUP, SIGQUIT, SIGUSR1, SIGUSR2, SIGWINCH] { sigaddset(&set, number) }
    pthread_sigmask(SIG_BLOCK, &set, nil)
    signal(SIGPIPE, SIG_IGN)
    self.set = set
  }

  /// Waits for the next signal.
  package func next() -> Received {
    var set = set
    var info = siginfo_t()
    while true {
      let number = sigwaitinfo(&set, &info)
      if number > 0 { return Received(number: number, isFromTerminal: info.si_code > 0) }
    }
  }
}
