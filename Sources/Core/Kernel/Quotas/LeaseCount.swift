package import EngineAPI
package import JSONText
internal import Primitives

/// A quota for the number of leases. Tokens count as leases of the path that created them.
package struct LeaseCount: ScopedRule {
  package var name: String
  package var path: String
  package var namespace: NamespacePath = .root
  package var mount = ""
  package var suffix = ""
  package var role = ""
  package var isInheritable = false
  package var maxLeases: Int64

  package init(name: String, path: String, maxLeases: Int64) {
    self.name = name
    self.path = path
    self.maxLeases = maxLeases
  }

  package init() { self.init(name: "", path: "", maxLeases: 0) }

  package static let schema: RecordSchema<LeaseCount> = RecordSchema("a lease-count quota") { quota in
    quota.scope(type: "lease-count")
    quota.field(
      \.maxLeases, "max_leases",
      """
      The maximum number of leases and tokens at the same time. Batch tokens, wrapping tokens and tokens that \
      never expire do not count.
      """
    )
    .atLeast(1, "'max_leases' is invalid").required("'max_leases' is invalid").essential()
  }

  /// The response of `sys/quotas/lease-count/NAME`.
  package func shown(counter: Int) -> JSONObject {
    var shown = responseFields
    shown["counter"] = .int(counter)
    return shown
  }
}
