package import EngineAPI
internal import Identity
package import JSONText
internal import Primitives
internal import StorageAPI
package import Tokens

/// Which namespaces have an entity or group from above as a member. It finds the memberships of a token without loading
/// all namespaces. No decision about a request depends on it.
final class ForeignMembers: Sendable {
  private struct Index {
    var isComplete: Bool = false
    var members: [NamespaceID: StringSet] = [:]
    var namespaces: StringMap<Set<NamespaceID>> = [:]

    mutating func replace(_ namespace: NamespaceID, by new: StringSet) {
      for id in members[namespace] ?? [] {
        namespaces[id]?.remove(namespace)
        if namespaces[id]?.isEmpty == true { namespaces[id] = nil }
      }
      for id in new { namespaces[id, default: []].insert(namespace) }
      members[namespace] = new.isEmpty ? nil : new
    }
  }

  private let index: FiberMutex<Index> = FiberMutex(Index())
  private let outdated: Locked<Set<NamespaceID>> = Locked([])

  /// Call it after a group of the namespace was stored.
  func invalidate(_ namespace: NamespaceID) { outdated.withLock { _ = $0.insert(namespace) } }

  /// The first call reads the groups of all namespaces.
  fileprivate func namespaces(withAnyOf ids: [String], _ state: ActiveState) throws -> [NamespaceID] {
    try index.withLock { (index) throws -> [NamespaceID] in
      let changed = outdated.withLock { outdated in
        defer { outdated = [] }
        return outdated
      }
      let due = index.isComplete ? Array(changed) : state.namespaces.ids
      index.isComplete = false
      for id in due where !id.isRoot {
        let store = PrefixedStore(state.barrier, prefix: id.storagePrefix)
        index.replace(id, by: try IdentityStore.foreignMemberIDs(in: store))
      }
      index.isComplete = true
      return ids.flatMap { index.namespaces[$0] ?? [] }
    }
  }
}

extension ActiveState {
  /// For each child with its descendants. A tenant adds members without their consent, and must not be able to make the
  /// lookups of their tokens too large for clients.
  private static let externalPolicyBytes: Int = 128 << 10

  /// The groups of an entity in all descendants of its namespace, sorted by their paths.
  package func membershipsBelow(ofEntity entityID: String, from home: Namespace) throws -> [Membership] {
    guard namespaces.isInUse, let entity = home.identity.entity(ofTokens: entityID) else { return [] }
    var found: [Membership] = []
    var visited: Set<NamespaceID> = [home.id]
    var members = entity.allIDs + home.identity.groups(of: entity.id).map(\.id)
    while !members.isEmpty {
      let candidates = try foreignMembers.namespaces(withAnyOf: members, self)
      members = []
      for id in candidates where visited.insert(id).inserted {
        guard !namespaces.index({ $0.tainted.contains(id) }), let namespace = try namespaces.namespace(id)
        else { continue }
        let groups = namespace.groups(ofEntity: entity.id, from: home.id)
        if !groups.isEmpty { found.append(Membership(namespace: namespace, groups: groups)) }
        members += groups.map(\.id)
      }
    }
    return found.sorted { $0.namespace.path.description < $1.namespace.path.description }
  }

  /// The field `external_namespace_policies`: what groups in descendants add, by the ID of their namespace.
  package func externalPolicies(of token: TokenEntry) throws -> JSONObject {
    if token.entityID.isEmpty || token.namedIdentityPolicies != nil || !namespaces.isInUse { return [:] }
    let home = try namespace(of: token)
    var members: [JSONObject.Member] = []
    var bytesByChild: StringMap<Int> = [:]
    for membership in try membershipsBelow(ofEntity: token.entityID, from: home) {
      let policies = membership.policies
      let child = membership.namespace.path.relative(to: home.path)?.names.first ?? ""
      let member: JSONObject.Member = .init(name: membership.namespace.id.description, value: .strings(policies))
      let bytes = (bytesByChild[child] ?? 0) + JSONText(JSONObject(members: [member])).bytes.count
      if policies.isEmpty || bytes > Self.externalPolicyBytes { continue }
      bytesByChild[child] = bytes
      members.append(member)
    }
    return JSONObject(members: members)
  }
}

extension Call {
  /// Call it after a group of the request's namespace has got members.
  package func noteNewMembers() throws { try active.state.foreignMembers.invalidate(namespace.id) }
}
