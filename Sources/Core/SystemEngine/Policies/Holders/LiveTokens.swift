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

  private let call: Call
  private let identity: IdentityStore
  private let maxCount: Int

  /// - Parameter maxCount: how many stored tokens are read.
  init(_ call: Call, maxCount: Int = .max) throws {
    self.call = call
    self.maxCount = maxCount
    identity = try call.namespace.identity
  }

  /// - Returns: what could not be read.
  func forEach(_ body: (PolicyHolder) throws -> Void) throws -> [String] {
    try forEachUnexpired { token, entity in
      if try call.tokens.hasValidAncestors(token, now: call.now) { try body(PolicyHolder(token, entity: entity)) }
    }
  }

  /// - Returns: what could not be read.
  func forEach(of wanted: Entity, _ body: (PolicyHolder, Relation) throws -> Void) throws -> [String] {
    try forEachUnexpired { token, entity in
      let relation: Relation? =
        if entity?.id == wanted.id {
          .own
        } else if let creator = token.creatorID {
          identity.entity(ofTokens: creator)?.id == wanted.id ? .created : nil
        } else {
          token.orphan ? .unknown : nil
        }
      if let relation, try call.tokens.hasValidAncestors(token, now: call.now) {
        try body(PolicyHolder(token, entity: entity), relation)
      }
    }
  }

  private func forEachUnexpired(_ body: (TokenEntry, Entity?) throws -> Void) throws -> [String] {
    struct LimitReached: Error {}
    let deadline = Deadline(after: Self.timeLimit)
    var count = 0
    do {
      try call.tokens.forEachStored { token in
        if count == maxCount || deadline.hasPassed { throw LimitReached() }
        count += 1
        guard !token.isWrapping, token.isAlive(call.now), token.numberOfUses >= 0 else { return }
        let entity = identity.entity(ofTokens: token.entityID)
        if token.entityID.isEmpty || entity != nil { try body(token, entity) }
      }
      return []
    } catch is LimitReached {
      return ["There are too many tokens to examine them all."]
    } catch StoreError.damaged {
      return ["The record of a token is damaged, so not all tokens were examined."]
    }
  }
}
