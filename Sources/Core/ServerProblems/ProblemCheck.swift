internal import Primitives

/// The checks that look for server problems. Each problem belongs to the check that found it. The raw values are
/// stored, so they must not change.
package enum ProblemCheck: String, Sendable, CaseIterable {
  case storage, clock, role, audit, volume, certificates, configuration, notifications, migration, progress, sandbox
  case plugins, repair
  case sealTokens = "seal_tokens"
  case members, keys, snapshots, leases, census, engines, watchers, restore, delivery
  case frozenSecrets = "held_secrets"

  /// Whether the check concerns the whole cluster. Only the leader runs such a check, and the next leader takes over
  /// its problems.
  package var isOfCluster: Bool {
    switch self {
    case .members, .keys, .snapshots, .leases, .census, .engines, .watchers, .restore, .frozenSecrets, .delivery: true
    default: false
    }
  }

  /// Whether the check runs so seldom that its last finding may no longer be true.
  package var isSampled: Bool { self == .census || self == .delivery }
}
