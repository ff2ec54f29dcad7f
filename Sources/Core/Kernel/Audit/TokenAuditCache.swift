internal import AccessPolicy
internal import AuditTrail
internal import EngineAPI
internal import Primitives
internal import Tokens

/// Caches the audit data of a token together with the token: one value for each recent policy decision.
final class TokenAuditCache: Sendable {
  struct Decision: Sendable, Equatable {
    let isAllowed: Bool
    /// The policies that allowed the request.
    let granting: [PolicyName]
    /// The policies that the token's entity added.
    let identity: [String]
    /// An entity can be renamed while its tokens are in use.
    let person: String
    /// That of the request. A later namespace can have the same path.
    let namespace: NamespaceID
    /// The policies that namespaces below the token's added.
    let below: [PolicyName]
  }

  private typealias Entry = (decision: Decision, memory: AuditCallerCache)

  private static let capacity = 4
  private let entries: [Entry]

  private init(_ entries: [Entry]) { self.entries = entries }

  static func memory(of token: CachedToken, after decision: Decision) -> AuditCallerCache {
    token.derivedData.withLock { derivedData in
      let entries = (derivedData.audit as? TokenAuditCache)?.entries ?? []
      for index in entries.indices where entries[index].decision == decision { return entries[index].memory }
      let memory = AuditCallerCache()
      derivedData.audit = TokenAuditCache(Array(entries.suffix(capacity - 1)) + [(decision, memory)])
      return memory
    }
  }
}
