internal import Primitives

/// Measures how long some work has waited without any progress.
struct StallTimer {
  private(set) var waited: Milliseconds = 0
  private var done: UInt64 = 0
  /// The last call, if work was waiting then.
  private var last: Milliseconds?

  /// - Parameter done: any change of it counts as progress.
  mutating func note(done: UInt64, isWaiting: Bool, at now: Milliseconds) {
    if isWaiting, done == self.done, let last {
      // If the whole process has stood still, the work has had no chance yet.
      waited += min(max(now, last) - last, 1000)
    } else {
      waited = 0
    }
    self.done = done
    last = isWaiting ? now : nil
  }
}
