internal import Kernel
internal import Primitives

/// A thread that repeats one job of a schedule while the node is active.
final class SnapshotTimer: Sendable {
  private struct State {
    var isStopping = false
    var isRunning = false
    /// Counts the calls of `wake`.
    var changes = 0
  }

  /// Metrics show the age of the last snapshot, so the thread runs at least this often.
  private static let maxPause = TimeSpan.minutes(1)

  private let state = ConditionLocked(State())

  /// Something has changed that the job depends on.
  func wake() { state.update { $0.changes += 1 } }

  /// - Parameter body: does the job, and returns the time until it is due again.
  /// - Returns: false if the system cannot create a thread.
  func start(_ body: @escaping @Sendable () -> TimeSpan?) -> Bool {
    state.update { $0.isRunning = true }
    let thread = BackgroundThread { [self] in
      while let seen = state.withLock({ $0.isStopping ? nil : $0.changes }) {
        let pause = body().map { min(max(.seconds(1), $0), Self.maxPause) } ?? Self.maxPause
        _ = state.wait(atMost: pause) { $0.isStopping || $0.changes != seen ? true : nil }
      }
      state.update { $0.isRunning = false }
    }
    if let thread { thread.detach() } else { state.update { $0.isRunning = false } }
    return thread != nil
  }

  /// The thread ends after its current job.
  func stop() { state.update { $0.isStopping = true } }

  func awaitEnd(until deadline: Deadline) { _ = state.wait(atMost: deadline.remaining) { $0.isRunning ? nil : true } }
}
