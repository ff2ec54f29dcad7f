internal import AccessPolicy
internal import AuditTrail
internal import EngineAPI
internal import Primitives
internal import Tokens

/// Caches the audit data of a token together with the token: one value for each recent policy decision.
struct TokenAuditCache: Sendable {
  struct Decision: Sendable, Equatable {
    let isAllowed: Bool
    /// The policies that allowed the request.
    let granting: [PolicyName]
    /// The policies that the token's entity added.
    let identity: [String]
    /// That of the request. A later namespace can have the same path.
    let namespace: NamespaceID
    /// The policies that namespaces below the token's added.
    let below: [PolicyName]
  }

  private static let capacity = 4
  private var entries: [(decision: Decision, memory: AuditCallerCache)] = []

  static func memory(of token: CachedToken, after decision: Decision) -> AuditCallerCache {
    token.derivedData.withLock { derivedData in
      var cache = derivedData as? TokenAuditCache ?? TokenAuditCache()
      for entry in cache.entries where entry.decision == decision { return entry.memory }
      let memory = AuditCallerCache()
      if cache.entries.count >= capacity { cache.entries.removeFirst() }
      cache.entries.append((decision, memory))
      derivedData = cache
      return memory
    }
  }
}
