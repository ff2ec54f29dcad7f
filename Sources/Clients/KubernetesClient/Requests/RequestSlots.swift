internal import Primitives

/// Limits how many requests run at the same time.
final class RequestSlots: Sendable {
  private let free: ConditionLocked<Int>

  init(_ count: Int) { free = ConditionLocked(count) }

  /// Runs the body when there is a free slot.
  /// - Returns: nil if there was none in time.
  func use<R>(atMost wait: TimeSpan, _ body: () throws(KubernetesError) -> R) throws(KubernetesError) -> R? {
    let isTaken = free.wait(atMost: wait) { free -> Bool? in
      guard free > 0 else { return nil }
      free -= 1
      return true
    }
    guard isTaken != nil else { return nil }
    defer { free.update { $0 += 1 } }
    return try body()
  }
}
