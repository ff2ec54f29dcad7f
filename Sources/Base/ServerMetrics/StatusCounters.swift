internal import Primitives
internal import Synchronization

/// Counts the responses of the API by their HTTP status: `vault.core.response_status_code`.
package final class StatusCounters: Sendable {
  private static let statuses = 100...599

  /// A counter is created when its status first occurs. It is read without a lock.
  private final class Slot: Sendable { let counter = AtomicLazyReference<Counter>() }

  private let registry: MetricsRegistry
  private let slots: [Slot]
  /// Nearly every response has this status, and reading a slot looks up a type at run time.
  private let ok: Counter

  package init(_ registry: MetricsRegistry) {
    self.registry = registry
    slots = Self.statuses.map { _ in Slot() }
    ok = Self.counter(of: 200, in: registry)
  }

  package func count(_ status: Int) {
    if status == 200 { return ok.increment() }
    guard Self.statuses.contains(status) else { return }
    let slot = slots[status - Self.statuses.lowerBound]
    (slot.counter.load() ?? slot.counter.storeIfNil(Self.counter(of: status, in: registry))).increment()
  }

  private static func counter(of status: Int, in registry: MetricsRegistry) -> Counter {
    registry.counter("vault.core.response_status_code", [("code", String(status)), ("type", "\(status / 100)xx")])
  }
}
