package import AccessPolicy
internal import Identity
internal import Primitives
package import Tokens

/// What a token may do. Its policies and its entity are those of its own namespace, whatever a request addresses.
extension ActiveState {
  /// True if the token is valid for more than unwrapping, and this address may use it. This counts no use.
  package func isValid(token: String, from address: String) -> Bool {
    guard let entry = try? tokens.identify(token, now: clock.now(), remoteAddress: address) else {
      return false
    }
    return !entry.isWrapping && hasUsableEntity(entry)
  }

  /// A token is invalid if its entity was deleted or is disabled.
  package func hasUsableEntity(_ token: TokenEntry) -> Bool {
    token.entityID.isEmpty
      || (try? namespace(of: token))?.identity.entity(ofTokens: token.entityID)?.isDisabled == false
  }

  /// The policies that the token's entity and its groups currently add.
  package func identityPolicies(of token: TokenEntry) -> [String] {
    token.entityID.isEmpty ? [] : (try? namespace(of: token))?.identity.policies(of: token.entityID) ?? []
  }

  /// The names of all policies of a token, including those of its entity.
  package func policyNames(of token: TokenEntry) -> [String] {
    token.entityID.isEmpty ? token.policies : StringSet(token.policies + identityPolicies(of: token)).sorted()
  }

  /// The compiled policies of a token, for paths that are relative to `target`.
  package func acl(for token: TokenEntry, in target: Namespace) throws -> CompiledACL {
    let namespace: Namespace = try namespace(of: token)
    if token.entityID.isEmpty { return try namespace.policies.acl(token.policies) }
    let subject = PolicyStore.Subject(
      id: token.entityID, generation: namespace.identity.generation, allPolicies: { self.policyNames(of: token) },
      fields: { namespace.templateSubject(token.entityID) })
    return try namespace.policies.acl(token.policies, for: subject)
  }

  /// True if the token has `sudo` on the path. Root tokens have it everywhere.
  package func hasSudo(_ token: TokenEntry, path: String, in target: Namespace) throws -> Bool {
    try token.isRoot || acl(for: token, in: target).capabilities(path).contains("sudo")
  }
}
