internal import Primitives

/// The thread that takes regular snapshots while the node is active.
final class SnapshotTimer: Sendable {
  private struct State {
    var isStopping = false
    var isRunning = false
    /// Counts changes of the schedules.
    var changes = 0
  }

  /// Metrics show the age of the last snapshot, so the thread runs at least this often.
  private static let maxPause = TimeSpan.minutes(1)

  private let clock: WallClock
  private let state = ConditionLocked(State())
  /// Only one snapshot is taken at a time.
  let mutex = FiberMutex(())
  /// When the newest good snapshot of all schedules was taken.
  let lastSuccess = Locked<Timestamp?>(nil)

  init(clock: WallClock) { self.clock = clock }

  var isStopping: Bool { state.withLock { $0.isStopping } }

  /// The schedules have changed.
  func wake() { state.update { $0.changes += 1 } }

  /// - Parameter body: takes all snapshots that are due, and returns when to call it again.
  /// - Returns: false if the system cannot create a thread.
  func start(_ body: @escaping @Sendable () -> Timestamp?) -> Bool {
    state.update { $0.isRunning = true }
    let thread = BackgroundThread { [self] in
      while true {
        let seen = state.withLock { $0.changes }
        if isStopping { break }
        let next = body()
        let pause = next.map { min(max(.seconds(1), $0 - clock.now()), Self.maxPause) } ?? Self.maxPause
        _ = state.wait(atMost: pause) { $0.isStopping || $0.changes != seen ? true : nil }
      }
      state.update { $0.isRunning = false }
    }
    if let thread { thread.detach() } else { state.update { $0.isRunning = false } }
    return thread != nil
  }

  /// Returns when the thread has ended, or after 10 seconds if a storage hangs.
  func stop() {
    state.update { $0.isStopping = true }
    _ = state.wait(atMost: .seconds(10)) { $0.isRunning ? nil : true }
  }
}
