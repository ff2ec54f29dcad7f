package import Primitives
internal import Synchronization

/// Counts the calls inside. After `close`, no new calls can enter, and `close` waits for the ones inside. Entering and
/// leaving cost one atomic operation each and no lock.
package final class Gate: Sendable {
  private static let closed = 1
  private static let one = 2
  /// Signalled when a call leaves any closed gate. All gates share it, because each mount has two and few ever close.
  private static let left: ConditionLocked<Void> = ConditionLocked(())

  /// The lowest bit is set if the gate is closed. The other bits are the count.
  private let state = Atomic<Int>(0)

  package init() {}

  package var isClosed: Bool { state.load(ordering: .acquiring) & Self.closed != 0 }

  /// - Returns: false if the gate is closed. If this returns true, call `leave` once.
  package func enter() -> Bool {
    let before = state.wrappingAdd(Self.one, ordering: .acquiringAndReleasing).oldValue
    if before & Self.closed == 0 { return true }
    leave()
    return false
  }

  package func leave() {
    let after = state.wrappingSubtract(Self.one, ordering: .acquiringAndReleasing).newValue
    if after & Self.closed != 0 { Self.left.update { _ in } }
  }

  /// Refuses new calls and waits until at most `remaining` are inside.
  /// - Parameter limit: the timeout; nil for none.
  /// - Returns: false if more calls are still inside after the timeout.
  @discardableResult
  package func close(leaving remaining: Int = 0, atMost limit: TimeSpan? = nil) -> Bool {
    refuse()
    return Self.left.wait(atMost: limit) { _ in
      state.load(ordering: .acquiring) / Self.one <= remaining ? true : nil
    } ?? false
  }

  /// Refuses new calls, and does not wait.
  func refuse() { state.bitwiseOr(Self.closed, ordering: .acquiringAndReleasing) }

  package func open() { state.bitwiseAnd(~Self.closed, ordering: .acquiringAndReleasing) }
}
