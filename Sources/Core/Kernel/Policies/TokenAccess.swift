internal import AccessPolicy
internal import Identity
internal import Primitives
internal import Tokens

/// What the policies and identities of a token's own namespace mean for the token. It is cached with the token, and
/// replaced after any change of either. Whether the token itself is still valid is no part of it.
final class TokenAccess: Sendable {
  /// The policies that the token's entity and its groups add.
  let identityPolicies: [String]
  /// False if the token's entity was deleted or is disabled.
  let hasUsableEntity: Bool
  /// Empty without an entity.
  let person: String
  private let policyGeneration: UInt64
  private let identityGeneration: UInt64
  private let compiled: Locked<CompiledACL?> = Locked(nil)

  /// - Parameter home: the token's own namespace.
  static func of(_ token: CachedToken, home: Namespace) -> TokenAccess {
    let entityID = token.principal.entityID
    // The generations are read first, so that a change in the meantime makes the result outdated.
    let policies = home.policies.generation
    let identity = entityID.isEmpty ? 0 : home.identity.generation
    if let known = token.derivedData.withLock({ $0.access }) as? TokenAccess, known.policyGeneration == policies,
      known.identityGeneration == identity
    {
      return known
    }
    let access = TokenAccess(token.entry, in: home.identity, generations: (policies, identity))
    token.derivedData.withLock { $0.access = access }
    return access
  }

  private init(_ token: TokenEntry, in identity: IdentityStore, generations: (policies: UInt64, identity: UInt64)) {
    let entityID = token.entityID
    policyGeneration = generations.policies
    identityGeneration = generations.identity
    identityPolicies = entityID.isEmpty ? [] : token.usablePolicies(ofIdentity: identity.policies(of: entityID))
    hasUsableEntity = identity.admitsTokens(of: entityID)
    person = entityID.isEmpty ? "" : identity.personName(of: entityID)
  }

  /// The token's policies for requests in its own namespace.
  func acl(compile: () throws -> CompiledACL) rethrows -> CompiledACL {
    if let acl = compiled.withLock({ $0 }) { return acl }
    let acl = try compile()
    compiled.withLock { $0 = acl }
    return acl
  }
}

extension IdentityStore {
  /// False if the entity was deleted or is disabled. Tokens without an entity have an empty ID.
  func admitsTokens(of entityID: String) -> Bool { entityID.isEmpty || entity(ofTokens: entityID)?.isDisabled == false }
}
