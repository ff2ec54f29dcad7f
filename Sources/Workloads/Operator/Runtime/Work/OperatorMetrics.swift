internal import Primitives
internal import Reconciliation
internal import ServerMetrics

/// What the operator tells Prometheus. `Deploy/Helm/coffer/monitoring/operator-alerts.yaml` has rules for these
/// metrics.
final class OperatorMetrics: Sendable {
  /// A metric with the name of each object could otherwise become huge, when a server with thousands of secrets is
  /// away.
  private static let maxNamedObjects = 50
  private static let outOfSyncTime = "vault.operator.out_of_sync_seconds"

  let syncs: Counter
  let failures: Counter
  /// Secrets that somebody else changed or deleted, and that were restored.
  let repairs: Counter
  let unavailableServers: Gauge
  let downWatches: Gauge
  private let outOfSync: Gauge
  private let registry: MetricsRegistry
  private let named = Locked<[ObjectKey]>([])

  init(_ registry: MetricsRegistry) {
    self.registry = registry
    syncs = registry.counter("vault.operator.sync")
    failures = registry.counter("vault.operator.sync.failure")
    repairs = registry.counter("vault.operator.drift.repaired")
    unavailableServers = registry.gauge("vault.operator.servers.unavailable")
    downWatches = registry.gauge("vault.operator.watches.down")
    outOfSync = registry.gauge("vault.operator.out_of_sync")
  }

  func update(_ objects: OutOfSync, now: Timestamp) {
    outOfSync.set(Double(objects.count))
    let longest = objects.longest(Self.maxNamedObjects)
    let gone = named.withLock { named in
      defer { named = longest.map(\.key) }
      return named.filter { old in !longest.contains { $0.key == old } }
    }
    for key in gone { registry.removeGauge(Self.outOfSyncTime, Self.labels(key)) }
    for (key, since) in longest {
      registry.gauge(Self.outOfSyncTime, Self.labels(key)).set(Double((now - since).seconds))
    }
  }

  private static func labels(_ key: ObjectKey) -> [(String, String)] {
    // Prometheus sets "namespace" to that of the operator's pod.
    [("kind", key.type.kind), ("object_namespace", key.name.namespace), ("name", key.name.name)]
  }
}
