internal import EngineAPI
internal import Identity
internal import Kernel
internal import Primitives
internal import Tokens

extension RoleHolders {
  /// The role, and those of its entities and tokens that have more than it gives.
  func drawn(gaps: inout [String], _ call: Call) throws -> [PolicyHolder] {
    let home = try call.namespace
    let given = StringSet(role.policies + ["default"])
    var samples = TokenSamples()
    var alone: [[ByteKey]: PolicyHolder] = [:]
    var hasMoreBelow = false
    let known = entities(areCertain: true)
    let ids = StringSet(known.map(\.id))
    gaps += try forEachToken { holder, _, there in
      guard try there.namespace.id == home.id else {
        hasMoreBelow = true
        return
      }
      let isOfKnownEntity = ids.contains(holder.entity?.id ?? "")
      let names = holder.policies + (isOfKnownEntity ? [] : holder.identityPolicies)
      if given.isSuperset(of: names) { return }
      if isOfKnownEntity { samples.add(holder) } else { alone[names.map(ByteKey.init)] = holder }
    }
    func hasMore(_ entity: PolicyHolder) -> Bool {
      !entity.tokens.isEmpty || !given.isSuperset(of: combinations(of: entity).flatMap(\.sources).flatMap(\.policies))
    }
    if entities(areCertain: false).contains(where: { hasMore(PolicyHolder($0)) }) {
      gaps.append("Further entities of the auth method have policies. Only their provider knows if they use this role.")
    }
    let state = try call.active.state
    let below = try known.flatMap { try state.membershipsBelow(ofEntity: $0.id, from: home) }
    if hasMoreBelow || below.contains(where: { !$0.policies.isEmpty }) { gaps.append(AccessMap.moreBelow) }
    return [role] + known.map { PolicyHolder($0, tokens: samples[$0.id]) }.filter(hasMore)
      + alone.values.sorted { $0.id < $1.id }
  }
}
