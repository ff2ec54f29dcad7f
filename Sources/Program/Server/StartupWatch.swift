internal import Glibc
internal import Primitives
internal import ServerLogging

/// Accompanies a start that takes long, such as a restore or a repair. It shows the progress, keeps systemd waiting,
/// and ends the process at a signal. All such work survives a crash, so it needs no clean end.
final class StartupWatch: Sendable {
  private struct State {
    var step: String = "opening the storage"
    var endsAtSignal: Bool = true
    var isOver: Bool = false
  }

  private static let tick: TimeSpan = .milliseconds(500)
  private static let ticksBetweenReports: Int = 10

  private let state: ConditionLocked<State> = ConditionLocked(State())

  init(log: Logger) {
    BackgroundThread { [state] in
      var ticks = 0
      while state.wait(atMost: Self.tick, until: { $0.isOver ? true : nil }) == nil {
        let now = state.withLock { $0 }
        if now.endsAtSignal, let signal = Self.pendingSignal() {
          log.warn("stopped by a signal before the start was complete", [("step", now.step)])
          Self.end(by: signal)
        }
        ticks += 1
        if ticks % Self.ticksBetweenReports == 1 { SystemdNotifier().stillStarting(now.step) }
        if ticks % Self.ticksBetweenReports == 0 { log.info("still starting", [("step", now.step)]) }
      }
    }?.detach()
  }

  func report(_ step: String) { state.withLock { $0.step = step } }

  /// From here on, a signal leads to a regular shutdown.
  func storageIsReady() {
    state.withLock {
      $0.step = "unsealing"
      $0.endsAtSignal = false
    }
  }

  func finish() { state.update { $0.isOver = true } }

  /// It stays pending, so the server's own loop gets it if the start ends meanwhile.
  private static func pendingSignal() -> Int32? {
    var set = sigset_t()
    sigpending(&set)
    return [SIGTERM, SIGINT].first { sigismember(&set, $0) == 1 }
  }

  private static func end(by number: Int32) -> Never {
    var set = sigset_t()
    sigemptyset(&set)
    sigaddset(&set, number)
    pthread_sigmask(SIG_UNBLOCK, &set, nil)
    // The first process of a container ignores signals without a handler.
    _exit(128 + number)
  }
}
