internal import Primitives

/// The metrics that have a label `cluster` in Vault. Dashboards select by it.
enum ClusterLabel {
  private static let names: StringSet = [
    "vault.core.active", "vault.core.in_flight_requests", "vault.core.unsealed", "vault.policy.configured.count",
    "vault.secret.kv.count", "vault.secret.lease.creation", "vault.token.creation",
  ]
  private static let prefixes = [
    "vault.core.mount_table.", "vault.identity.entity.", "vault.raft_storage.stats.", "vault.token.count",
  ]

  static func isPart(of name: String) -> Bool { names.contains(name) || prefixes.contains { name.hasPrefix($0) } }
}
