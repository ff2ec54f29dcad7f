internal import EngineAPI
internal import Primitives

/// Which policies a new token gets: no more than were asked for, and than its maker or its role can give.
extension TokenRequest {
  /// - Parameter sharesEntity: whether the new token has the entity of its parent.
  /// - Returns: the token's own policies, and its `namedIdentityPolicies`.
  func choosePolicies(
    parent: TokenEntry, role: TokenRole?, sharesEntity: Bool, _ context: TokenIssueContext
  ) throws(EngineError) -> (own: [String], ofIdentity: [String]?) {
    try PolicyNames.refuseControlCharacters(in: policies)
    // `token_policies` only narrows: a token gets them as if the request had named them, and no others.
    let limit = role?.tokenPolicies ?? []
    let requested = policies.isEmpty ? limit : policies
    let parentPolicies = StringSet(parent.policies.map(PolicyNames.normalized))
    let mayGrant = context.hasSudo || role?.hasAllowedPolicies == true
    let mayHaveDefault = mayGrant || parentPolicies.contains("default")
    let omitsDefault = noDefaultPolicy || role?.noDefaultPolicy == true
    var all: [String]
    if let role, role.hasPolicyLists {
      all = try role.policies(
        requested: requested, withoutDefault: omitsDefault || !mayHaveDefault, parent: parent.policies)
    } else if requested.isEmpty {
      all = PolicyNames.normalized(parent.policies, addingDefault: false)
    } else {
      all = PolicyNames.normalized(requested, addingDefault: mayHaveDefault)
    }
    // A request or a role without `default` wins over all other sources of this policy.
    if omitsDefault { all.removeAll { $0 == "default" } }
    let borrowed = mayGrant ? [] : all.filter { !parentPolicies.contains($0) }
    try check(borrowed: borrowed, from: context.identityPolicies, sharesEntity: sharesEntity)
    for name in all where !limit.isEmpty && name != "default" && !limit.contains(name) {
      throw .invalid("token policy \"\(name)\" is not among the role's token_policies")
    }
    if all.contains("root") && !parentPolicies.contains("root") {
      throw .invalid("root tokens may not be created without parent token being root")
    }
    for name in all where PolicyNames.unassignable.contains(name) { throw .invalid("cannot assign policy \"\(name)\"") }

    guard sharesEntity else { return (all, nil) }
    if !requested.isEmpty || role?.hasAllowedPolicies == true {
      return (all.filter { !borrowed.contains($0) }, borrowed)
    }
    // The identity must not bring back what the role disallows, now or later.
    guard let role, role.disallowsMoreThanDefault else { return (all, parent.namedIdentityPolicies) }
    return (all, context.identityPolicies.filter { !role.disallows($0) })
  }

  /// A policy of the maker's identity applies only through the entity, so that it ends with the membership.
  private func check(borrowed: [String], from identity: [String], sharesEntity: Bool) throws(EngineError) {
    guard borrowed.allSatisfy(identity.contains) else { throw .invalid("child policies must be subset of parent") }
    guard let name = borrowed.first, !sharesEntity else { return }
    throw .invalid(
      "child policies must be subset of parent: the policy \"\(name)\" belongs to your entity, "
        + "which an orphan or a token with entity_alias does not have")
  }
}
