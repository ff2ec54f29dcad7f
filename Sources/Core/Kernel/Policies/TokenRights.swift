package import AccessPolicy
internal import EngineAPI
internal import Identity
internal import Primitives
package import Tokens

/// What a token may do. Its entity and the names of its policies belong to its own namespace.
extension ActiveState {
  /// True if the token is valid for more than unwrapping, and this address may use it. This counts no use.
  package func isValid(token: String, from address: String) -> Bool {
    guard let entry = try? tokens.identify(token, now: clock.now(), remoteAddress: address) else {
      return false
    }
    return !entry.isWrapping && hasUsableEntity(entry)
  }

  /// A token is invalid if its entity was deleted, is disabled or cannot be read.
  package func hasUsableEntity(_ token: TokenEntry) -> Bool {
    token.entityID.isEmpty || (try? namespace(of: token))?.identity.admitsTokens(of: token.entityID) == true
  }

  /// The policies that the token's entity and its groups currently add.
  package func identityPolicies(of token: TokenEntry) throws -> [String] {
    if token.entityID.isEmpty { return [] }
    return token.usablePolicies(ofIdentity: try namespace(of: token).identity.policies(of: token.entityID))
  }

  /// The names of all policies of a token, including those of its entity.
  package func policyNames(of token: TokenEntry) throws -> [String] {
    token.entityID.isEmpty ? token.policies : try StringSet(token.policies + identityPolicies(of: token)).sorted()
  }

  /// The compiled policies of a token, for paths that are relative to `target`. They allow nothing unless the token's
  /// namespace contains the target.
  package func acl(for token: TokenEntry, in target: Namespace) throws -> CompiledACL {
    guard let home = target.enclosing(token.namespaceID) else { return .empty }
    var version = PolicyCache.ACLVersion(policies: home.policies.generation)
    if !token.entityID.isEmpty { version.identity = home.identity.generation }
    if !token.entityID.isEmpty, target !== home {
      version.below = target.lineage.prefix { $0 !== home }.map {
        PolicyCache.ACLVersion(policies: $0.policies.generation, identity: $0.identity.generation)
      }
    }
    let key = PolicyCache.ACLKey(
      home: home.id, target: target.id, names: PolicyCache.Names(token.policies), entityID: ByteKey(token.entityID),
      namedIdentityPolicies: token.namedIdentityPolicies.map(PolicyCache.Names.init),
      approvalID: token.purpose == nil ? nil : ByteKey(token.approvalID))
    return try home.policies.cache.compiled.value(for: key, version: version) {
      let levels = try levels(of: token, from: home, downTo: target)
      func compile() -> CompiledACL { CompiledACL(levels, target: target.path.description) }
      let bytes = levels.widened.flatMap(\.policies).reduce(0) { $0 + $1.text.utf8.count }
      return bytes > Exchange.largeBytes ? Blocking.run(compile) : compile()
    }
  }

  /// The same policies with the source of each rule, for explanations.
  package func policySet(for token: TokenEntry, in target: Namespace) throws -> PolicySet {
    let levels =
      token.isRoot
      ? [PolicyLevel([.root], subject: nil)] : try levels(of: token, from: namespace(of: token), downTo: target)
    return PolicySet(levels, target: target.path.description)
  }

  package func levels(of token: TokenEntry, from home: Namespace, downTo target: Namespace) throws -> [PolicyLevel] {
    let names =
      token.entityID.isEmpty
      ? token.policies : StringSet(token.policies + home.identity.policies(of: token.entityID)).sorted()
    // Only the token itself can make a root token. No entity or group can.
    var levels = try home.levels(
      names.filter { $0 != Policy.rootName }, subject: home.templateSubject(token.entityID), downTo: target)
    if let named = token.namedIdentityPolicies { levels = levels.granting(only: StringSet(token.policies + named)) }
    if let (id, added) = token.accessBelow, let below = target.enclosing(id),
      let index = levels.firstIndex(where: { $0.namespace == below.path.description })
    {
      let granted = StringSet(levels[index].policies.map(\.name))
      levels[index].policies += try added.filter { !granted.contains($0) }.compactMap { try below.policies.policy($0) }
    }
    return levels
  }
}
