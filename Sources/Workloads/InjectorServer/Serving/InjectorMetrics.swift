internal import Injector
internal import Primitives
internal import ServerMetrics

/// The metrics of vault-k8s, with the same names.
package final class InjectorMetrics: Sendable {
  private static let prefix = "vault_agent_injector_"

  private let registry = MetricsRegistry()
  private let durations = DurationHistogram(prefix + "request_processing_duration_ms")
  private let queue: Gauge

  package init() { queue = registry.gauge(Self.prefix + "request_queue_length") }

  func measure(_ review: () -> ReviewResult) -> ReviewResult {
    queue.add(1)
    let start = WallClock.monotonicNanoseconds()
    let result = review()
    durations.observe(milliseconds: Double(WallClock.monotonicNanoseconds() &- start) / 1_000_000)
    queue.add(-1)
    switch result.outcome {
    case .unchanged: break
    case .injected(let type):
      registry.counter(
        Self.prefix + "injections_by_namespace_total", [("namespace", result.namespace), ("injection_type", type)]
      ).increment()
    case .refused:
      registry.counter(Self.prefix + "failed_injections_by_namespace_total", [("namespace", result.namespace)])
        .increment()
    }
    return result
  }

  var text: String { registry.prometheus() + durations.text }
}
