internal import Primitives
internal import Synchronization

/// Counts the responses of the API by their HTTP status: `vault.core.response_status_code`.
package final class StatusCounters: Sendable {
  private static let statuses = 100...599

  /// A counter is created when its status first occurs. It is read without a lock.
  private final class Slot: Sendable { let counter = AtomicLazyReference<Counter>() }

  private let registry: MetricsRegistry
  private let slots: [Slot]

  package init(_ registry: MetricsRegistry) {
    self.registry = registry
    slots = Self.statuses.map { _ in Slot() }
  }

  package func count(_ status: Int) {
    guard Self.statuses.contains(status) else { return }
    let slot = slots[status - Self.statuses.lowerBound]
    if let counter = slot.counter.load() { return counter.increment() }
    let counter = registry.counter(
      "vault.core.response_status_code", [("code", String(status)), ("type", "\(status / 100)xx")])
    slot.counter.storeIfNil(counter).increment()
  }
}
