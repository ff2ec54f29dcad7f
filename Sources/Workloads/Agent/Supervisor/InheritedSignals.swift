internal import Glibc
internal import Primitives

/// What the caller of this process has chosen for signals, as `nohup` does. `coffer exec` passes it on to its program.
package struct InheritedSignals: Sendable {
  /// Read it before anything changes the handling of a signal.
  package static let atStart: InheritedSignals = InheritedSignals()

  let ignored: [Int32]
  private let blocked: sigset_t

  private init() {
    ignored = ProgramLaunch.allSignals.filter { number in
      var action = sigaction()
      guard sigaction(number, nil, &action) == 0 else { return false }
      return unsafeBitCast(action.__sigaction_handler.sa_handler, to: Int.self) == unsafeBitCast(SIG_IGN, to: Int.self)
    }
    var set = sigset_t()
    pthread_sigmask(SIG_BLOCK, nil, &set)
    blocked = set
  }

  /// Whether the signal would have ended the program, if it had run without `exec` and set no handler.
  package func ends(_ number: Int32) -> Bool {
    !ignored.contains(number) && !isBlocked(number) && ![SIGWINCH, SIGURG, SIGCONT].contains(number)
  }

  private func isBlocked(_ number: Int32) -> Bool {
    var set = blocked
    return sigismember(&set, number) == 1
  }

  /// Starts a program with these signals ignored and blocked, and all others at their defaults.
  func start(_ launch: ProgramLaunch) throws(ProgramLaunch.Failure) -> Int32 {
    var launch = launch
    launch.restoredSignals = ProgramLaunch.allSignals.filter { !ignored.contains($0) }
    guard ProgramLaunch.allSignals.contains(where: isBlocked) else { return try launch.start() }
    // The program gets the mask of the thread that starts it.
    launch.unblocksSignals = false
    var inherited = blocked
    var own = sigset_t()
    pthread_sigmask(SIG_SETMASK, &inherited, &own)
    defer { pthread_sigmask(SIG_SETMASK, &own, nil) }
    return try launch.start()
  }
}
