package import Primitives

extension TimeSpan {
  /// Ends the wait of a test that hangs. It says nothing about speed, so it is long enough for a busy machine.
  package static let hangLimit: TimeSpan = .seconds(120)
}

/// Polls until the condition is true. False after `hangLimit`.
package func eventually(_ condition: () throws -> Bool) rethrows -> Bool {
  let end = Deadline(after: .hangLimit)
  while try !condition() {
    if end.hasPassed { return false }
    WallClock.blockThread(for: .milliseconds(2))
  }
  return true
}
