package import Primitives

/// A clock that stands still until it is started. A test starts it when the other party is blocked, so a timeout cannot
/// end an exchange that is only slow.
package final class Stopwatch: Sendable {
  private struct State {
    /// Not zero, which often means "never".
    var stoppedAt: UInt64 = 1_000_000_000
    var runningSince: UInt64?

    var now: UInt64 { stoppedAt + (runningSince.map { WallClock.monotonicNanoseconds() - $0 } ?? 0) }
  }

  private let state: Locked<State> = Locked(State())

  package init() {}

  package var clock: MonotonicClock { MonotonicClock { self.state.withLock { $0.now } } }

  package func start() { state.withLock { $0.runningSince = $0.runningSince ?? WallClock.monotonicNanoseconds() } }

  /// Lets the time pass during `body` only.
  package func running<Result>(_ body: () throws -> Result) rethrows -> Result {
    start()
    defer { state.withLock { $0 = State(stoppedAt: $0.now) } }
    return try body()
  }
}
