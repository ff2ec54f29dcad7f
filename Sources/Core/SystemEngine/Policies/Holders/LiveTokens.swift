internal import EngineAPI
internal import Identity
internal import Kernel
internal import Primitives
internal import StorageAPI
internal import Tokens

/// Reads the valid tokens of a namespace one at a time, so that a report keeps only those that it shows.
struct LiveTokens {
  /// What a token has to do with one entity.
  enum Relation {
    case own
    /// The entity has created it, but it does not have the entity's identity.
    case created
    /// An orphan from before tokens recorded their creator. It could be the entity's.
    case unknown
  }

  private static let timeLimit: TimeSpan = .seconds(15)
  private static let gapBelow: String =
    "A namespace below has tokens that the entity may have created. It is locked, or you may not ask there."

  private let call: Call
  private let identity: IdentityStore
  private let ownTokens: NamespaceTokens
  private let maxCount: Int
  private let deadline: Deadline = Deadline(after: timeLimit)

  /// - Parameter maxCount: how many stored tokens are read.
  init(_ call: Call, maxCount: Int = .max) throws {
    self.call = call
    self.maxCount = maxCount
    identity = try call.namespace.identity
    ownTokens = try call.tokens
  }

  /// - Returns: what could not be read.
  func forEach(_ body: (PolicyHolder) throws -> Void) throws -> [String] {
    try forEachUnexpired(ownTokens) { token, entity in
      if try ownTokens.hasValidAncestors(token, now: call.now) { try body(holder(token, entity)) }
    }
  }

  /// - Returns: what could not be read.
  func forEach(of wanted: Entity, _ body: (PolicyHolder, Relation) throws -> Void) throws -> [String] {
    try forEachUnexpired(ownTokens) { token, entity in
      if let relation = entity?.id == wanted.id ? .own : relation(of: token, to: wanted),
        try ownTokens.hasValidAncestors(token, now: call.now)
      {
        try body(holder(token, entity), relation)
      }
    }
  }

  /// The tokens that the entity has created in the namespaces below, or may have.
  /// - Parameter body: gets the question as it would be asked in the token's namespace.
  /// - Returns: what could not be read, or is not for the caller.
  func forEachBelow(of wanted: Entity, _ body: (TokenEntry, Relation, _ there: Call) throws -> Void) throws -> [String]
  {
    try forEachBelow(relation: { token, _ in relation(of: token, to: wanted) }, body)
  }

  /// The same for all tokens that have a relation.
  func forEachBelow<R>(
    relation: (TokenEntry, NamespaceTokens) throws -> R?, _ body: (TokenEntry, R, _ there: Call) throws -> Void
  ) throws -> [String] {
    var gaps: [String] = []
    for (id, tokens) in try call.subtree.tokensOfDescendants() {
      let unread = try forEachAlive(tokens) { token in
        guard let found = try relation(token, tokens), try tokens.hasValidAncestors(token, now: call.now) else {
          return
        }
        if let there = try call.repeated(in: id) { return try body(token, found, there) }
        gaps = (gaps + [Self.gapBelow]).withoutDuplicates()
      }
      gaps += unread
    }
    return gaps.withoutDuplicates()
  }

  private func holder(_ token: TokenEntry, _ entity: Entity?) throws -> PolicyHolder {
    PolicyHolder(token, entity: entity, identityPolicies: try call.active.state.identityPolicies(of: token))
  }

  /// For a token without the entity's identity.
  private func relation(of token: TokenEntry, to wanted: Entity) -> Relation? {
    guard let creator = token.creatorID else { return token.orphan ? .unknown : nil }
    return identity.entity(ofTokens: creator)?.id == wanted.id ? .created : nil
  }

  private func forEachUnexpired(_ tokens: NamespaceTokens, _ body: (TokenEntry, Entity?) throws -> Void) throws
    -> [String]
  {
    try forEachAlive(tokens) { token in
      if token.entityID.isEmpty { return try body(token, nil) }
      if let entity = identity.entity(ofTokens: token.entityID) { try body(token, entity) }
    }
  }

  private func forEachAlive(_ tokens: NamespaceTokens, _ body: (TokenEntry) throws -> Void) throws -> [String] {
    struct LimitReached: Error {}
    var count = 0
    do {
      try tokens.forEachStored { token in
        if count == maxCount || deadline.hasPassed { throw LimitReached() }
        count += 1
        if !token.isWrapping, token.isAlive(call.now), token.numberOfUses >= 0 { try body(token) }
      }
      return []
    } catch is LimitReached {
      return ["There are too many tokens to examine them all."]
    } catch StoreError.damaged {
      return ["The record of a token is damaged, so not all tokens were examined."]
    }
  }
}
