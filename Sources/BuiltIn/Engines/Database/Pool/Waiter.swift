internal import Primitives

/// A thread that waits in a queue. Each one is woken individually. Waking all of them each time would cost more than
/// the work that they wait for.
final class Waiter: Sendable {
  private let isSignalled = ConditionLocked(false)

  func signal() { isSignalled.update { $0 = true } }

  /// Returns false after a timeout.
  func wait(atMost time: TimeSpan) -> Bool { isSignalled.wait(atMost: time) { $0 ? true : nil } ?? false }
}
