internal import Glibc
internal import Primitives
internal import ServerLogging

/// Watches over a server start that takes long, such as one with a restore or a repair. It logs the progress, keeps
/// systemd waiting, and ends the process at SIGTERM or SIGINT. All such work survives a crash, so it needs no clean
/// shutdown.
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

  /// Notes that the starting server has opened its storage. From then on, SIGTERM or SIGINT leads to a regular shutdown
  /// instead of an immediate exit.
  func storageIsReady() {
    state.withLock {
      $0.step = "unsealing"
      $0.endsAtSignal = false
    }
  }

  func finish() { state.update { $0.isOver = true } }

  /// Returns a pending SIGTERM or SIGINT without consuming it, so that the server's own signal loop still gets it if
  /// the start finishes meanwhile.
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
    // Exit explicitly, because the first process of a container ignores signals for which it has no handler.
    _exit(128 + number)
  }
}
