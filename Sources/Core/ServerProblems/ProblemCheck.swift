internal import Primitives

/// Each problem is found by one of these. The raw values are stored.
package enum ProblemCheck: String, Sendable, CaseIterable {
  case storage, clock, role, audit, volume, certificates, configuration, notifications, migration, progress
  case sealTokens = "seal_tokens"
  case members, keys, snapshots, leases, census, engines, watchers

  /// Only the leader runs it, and the next leader takes its problems over.
  package var isOfCluster: Bool {
    switch self {
    case .members, .keys, .snapshots, .leases, .census, .engines, .watchers: true
    default: false
    }
  }
}
