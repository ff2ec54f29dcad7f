internal import Primitives

/// Ends the attempt of an object at its deadline, or when the object is deleted.
final class WorkLimit: Sendable {
  /// After the end, the attempt can still revoke what it made and write its status.
  private static let grace = TimeSpan.seconds(5)

  private let clock: WallClock
  private let state: Locked<(end: Timestamp, reason: String)>

  init(_ span: TimeSpan, clock: WallClock) {
    self.clock = clock
    state = Locked((end: clock.now() + span, reason: "the work on the object took more than \(span.goDescription)"))
  }

  /// Returns false if the work has ended before.
  func cancel(_ reason: String) -> Bool {
    let now = clock.now()
    return state.withLock { state in
      guard now < state.end else { return false }
      state = (end: now, reason: reason)
      return true
    }
  }

  /// Why the attempt must wait for no server any more; nil if it may.
  var reached: String? { reason(after: .zero) }
  /// Why the attempt must end at once; nil if it may go on.
  var exceeded: String? { reason(after: Self.grace) }

  private func reason(after delay: TimeSpan) -> String? {
    let now = clock.now()
    return state.withLock { now >= $0.end + delay ? $0.reason : nil }
  }
}
