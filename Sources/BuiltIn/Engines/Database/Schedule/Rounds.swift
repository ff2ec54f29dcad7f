internal import EngineAPI
internal import Primitives

/// Spaces out a background task that is repeated until nothing is left of it. Other tasks make `Engine.work` run far
/// more often. The first call after a start runs the task, so it also resumes after a restart or a failover.
final class Rounds: Sendable {
  private let context: MountContext
  private let backoff: Backoff
  private let longest: TimeSpan
  private let state: Locked<(rounds: Int, next: Timestamp?)> = Locked((rounds: 0, next: nil))

  init(_ context: MountContext, shortest: TimeSpan, longest: TimeSpan) {
    self.context = context
    self.longest = longest
    backoff = Backoff(shortest: shortest, longest: longest)
  }

  func requestSoon() {
    let next = context.clock.now() + backoff.pause(afterFailures: 1)
    state.withLock { $0 = (rounds: 1, next: min($0.next ?? next, next)) }
    context.requestWork(next)
  }

  /// - Parameter task: returns whether something is left.
  /// - Returns: when the next round is due.
  func run(now: Timestamp, _ task: () throws -> Bool) rethrows -> Timestamp? {
    // A time that is further away is from a clock that was ahead.
    if let next = state.withLock({ $0.next }), now < next, next <= now + longest + longest { return next }
    let isLeft = try task()
    return state.withLock { state in
      state.rounds += 1
      state.next = isLeft ? now + backoff.pause(afterFailures: state.rounds) : nil
      return state.next
    }
  }
}
