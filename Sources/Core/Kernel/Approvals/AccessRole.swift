package import EngineAPI
internal import Identity
internal import Primitives
internal import Tokens

/// Policies that some people can get for a while.
package struct AccessRole: Record {
  var policies: [String] = []
  var requesterGroups: [String] = []
  var approverGroups: [String] = []
  var approvals: Int64 = 1
  var ttl: TimeSpan = .hours(1)
  var maxTTL: TimeSpan = .zero

  package init() {}

  var longestTTL: TimeSpan { max(ttl, maxTTL) }

  private static let maximumNames: Int = 64

  package static let schema: RecordSchema<AccessRole> = RecordSchema("an access role") { role in
    role.field(\.policies, "policies", "The policies of the token, but not root. Required.")
      .adjusted { PolicyNames.normalized($0, addingDefault: false) }.required()
    role.field(\.requesterGroups, "requester_groups", "The names of the groups whose members may ask. Required.")
      .withoutEmptyItems().required()
    role.field(
      \.approverGroups, "approver_groups",
      "The names of the groups whose members approve. Required unless approvals is 0."
    )
    .withoutEmptyItems()
    role.field(
      \.approvals, "approvals",
      """
      How many people must approve: 1 by default. With 0, a request can be unwrapped at once. Its reason and its \
      events remain.
      """
    ).atLeast(0)
    role.field(\.ttl, "ttl", "The lifetime of the token if a request names none. One hour by default.")
      .checked("ttl must be more than 0") { $0 > .zero }
    role.field(\.maxTTL, "max_ttl", "The longest lifetime that a request can name. 0 means `ttl`.")
    role.rule { role, _ in try role.check() }
  }

  /// Unknown names are not an error, because their objects can be created later.
  package func warnings(in namespace: Namespace) -> [String] {
    let groups = StringSet(requesterGroups + approverGroups).sorted()
    return policies.filter { (try? namespace.policies.exists($0)) == false }.map { "Policy \"\($0)\" does not exist" }
      + groups.filter { namespace.identity.group(name: $0) == nil }.map { "Group \"\($0)\" does not exist" }
  }

  private func check() throws(EngineError) {
    try PolicyNames.refuseControlCharacters(in: policies)
    for name in policies where PolicyStore.immutable.contains(name) {
      throw EngineError.invalid("an access role cannot have the policy \(name)").concerning("policies")
    }
    if approvals > 0, approverGroups.isEmpty {
      throw EngineError.invalid("missing approver_groups").concerning("approver_groups")
    }
    if maxTTL != .zero, ttl > maxTTL { throw EngineError.invalid("ttl must not exceed max_ttl").concerning("ttl") }
    if max(policies.count, requesterGroups.count, approverGroups.count) > Self.maximumNames {
      throw .invalid("each list can have at most \(Self.maximumNames) names")
    }
  }
}
