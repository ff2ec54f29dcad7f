internal import Primitives
package import ServerMetrics

/// Measures the operations of the token store: `vault.token.*`.
package struct TokenTimings: Sendable {
  let create: Summary
  /// Only tokens that are not in the cache.
  let lookup: Summary
  let revokeTree: Summary

  package init(_ metrics: MetricsRegistry) {
    create = metrics.summary("vault.token.create")
    lookup = metrics.summary("vault.token.lookup")
    revokeTree = metrics.summary("vault.token.revoke-tree")
  }
}
