internal import Synchronization

/// Limits the number of fibers that wait for other systems, which may respond late or never. The capacity for fast
/// requests stays free.
package final class OutboundLimit: Sendable {
  private let limit: Int
  private let waiting = Atomic(0)

  package init(limit: Int) { self.limit = limit }

  /// False if the limit is reached. Otherwise, call `leave` afterwards.
  func enter() -> Bool {
    if waiting.wrappingAdd(1, ordering: .relaxed).newValue <= limit { return true }
    leave()
    return false
  }

  func leave() { waiting.wrappingSubtract(1, ordering: .relaxed) }
}
