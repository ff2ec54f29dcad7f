internal import EngineAPI
internal import Leases
internal import Primitives
internal import ServerMetrics
internal import Tokens

/// The buckets of Vault's metrics for the TTL at creation.
enum TTLBucket {
  private static let limits: [(TimeSpan, String)] = [
    (.minutes(1), "1m"), (.minutes(10), "10m"), (.minutes(20), "20m"), (.hours(1), "1h"), (.hours(2), "2h"),
    (.hours(24), "1d"), (.hours(48), "2d"), (.hours(7 * 24), "7d"), (.hours(30 * 24), "30d"),
  ]

  /// - Parameter ttl: zero for a token that does not expire.
  static func name(_ ttl: TimeSpan) -> String {
    if ttl <= .zero { return "+Inf" }
    return limits.first { ttl <= $0.0 }?.1 ?? "+Inf"
  }
}

extension Exchange {
  /// Counts new tokens and entities: `vault.token.creation` and `vault.identity.entity.creation`.
  func countCreations(_ outcome: Outcome) {
    // The response to a renewal contains an older token.
    guard let entry = outcome.issued?.entry, entry.creationTime == request.received else { return }
    let metrics = node.composition.metrics
    let issuer = namespace.mounts.resolve(entry.path)?.mount.snapshot
    let origin: NamespaceLabels.Labels =
      [("auth_method", issuer?.entry.type ?? "")] + labels(ofMount: issuer?.requestPath ?? "")
    let details: NamespaceLabels.Labels =
      origin + [("creation_ttl", TTLBucket.name(entry.creationTTL)), ("token_type", entry.type.rawValue)]
    metrics.counter("vault.token.creation", details).increment()
    if outcome.hasNewEntity { metrics.counter("vault.identity.entity.creation", origin).increment() }
  }

  /// `vault.secret.lease.creation`.
  func count(_ lease: Lease, of mount: MountEntry) {
    node.composition.metrics.counter(
      "vault.secret.lease.creation",
      [("creation_ttl", TTLBucket.name(lease.ttl))] + labels(ofMount: mount.requestPath) + [
        ("secret_engine", mount.type)
      ]
    ).increment()
  }

  private func labels(ofMount path: String) -> NamespaceLabels.Labels {
    node.gauges.collection.namespaces.labels(namespace.path, mount: path)
  }
}
