internal import EngineAPI
internal import Identity
internal import JSONText
internal import Kernel
internal import Primitives
internal import Tokens

private enum Fields {
  static let after = Field.string("after", "For a read: the `next` of the previous page.")
  static let accessors = Field.commaStrings("accessors", "For a write: the tokens that lose their entity.")
}

/// Finds and repairs the orphans to which earlier releases gave the entity of their creator.
extension TokenEndpoints {
  private static let tokensPerPage = 5000
  private static let maxAccessors = 100

  static let inheritedEntitiesRoute = Route<TokenEndpoints>(
    "inherited-entities", traits: .sudo, fields: [Fields.after.description, Fields.accessors.description],
    summary: "Find the orphans that have the entity of their creator, and remove it from them",
    help: "A read looks at \(tokensPerPage) tokens; repeat it until `next` is empty. A token's `doubt` says why "
      + "removing its entity could be wrong. A write also changes the descendants of the tokens.",
    [
      .read: { engine, call in try engine.findInheritedEntities(call) },
      .update: { engine, call in try engine.removeInheritedEntities(call) },
    ])

  private func findInheritedEntities(_ call: Call) throws -> Reply {
    let state = try call.active.state
    let page = try call.tokens.orphansWithEntity(
      after: try call[Fields.after].flatMap { $0.isEmpty ? nil : $0 }, limit: Self.tokensPerPage)
    var tokens: [JSONValue] = []
    for entry in page.found where try !isFromAlias(entry, state) {
      tokens.append([
        "accessor": .string(entry.accessor), "display_name": .string(entry.displayName), "path": .string(entry.path),
        "entity_id": .string(entry.entityID), "identity_policies": .strings(try state.identityPolicies(of: entry)),
        "doubt": .string(try uncertainty(about: entry, state)),
      ])
    }
    return .data(["tokens": .array(tokens), "next": .string(page.next ?? "")])
  }

  private func removeInheritedEntities(_ call: Call) throws -> Reply {
    let state = try call.active.state
    let accessors = try call[Fields.accessors] ?? []
    guard (1...Self.maxAccessors).contains(accessors.count) else {
      throw EngineError.invalid("\"accessors\" must name 1 to \(Self.maxAccessors) tokens")
    }
    var entries: [TokenEntry] = []
    for (index, accessor) in accessors.enumerated() {
      // A token may have ended, or lost its entity, since the caller has listed it.
      guard let entry = try call.tokens.entry(accessor: accessor, now: call.now), !entry.entityID.isEmpty else {
        continue
      }
      guard try call.tokens.mayHaveMakersEntity(entry), try !isFromAlias(entry, state) else {
        throw EngineError.invalid("accessor \(index + 1) is not that of an orphan with the entity of its creator")
      }
      entries.append(entry)
    }
    var count = 0
    for entry in entries { count += try call.tokens.removeEntity(from: entry) { try !isFromAlias($0, state) } }
    return .data(["changed": .int(Int64(count))])
  }

  /// The name by which a request with the token's role could have chosen the token's entity.
  private func alias(of entry: TokenEntry, _ state: ActiveState) -> String? {
    if entry.role.isEmpty { return nil }
    return try? state.namespace(of: entry).identity.entity(ofTokens: entry.entityID)?.aliases.first {
      $0.mountAccessor == context.accessor
    }?.name
  }

  private func isFromAlias(_ entry: TokenEntry, _ state: ActiveState) throws -> Bool {
    guard let alias = alias(of: entry, state) else { return false }
    return try role(entry.role)?.allows(entityAlias: alias) == true
  }

  /// Why removing the entity could be wrong; empty if nothing speaks against it.
  private func uncertainty(about entry: TokenEntry, _ state: ActiveState) throws -> String {
    if try state.namespace(of: entry).identity.entity(ofTokens: entry.entityID)?.isDisabled != false {
      return "its entity is disabled or deleted; without it, the token would work again"
    }
    if alias(of: entry, state) != nil { return "it may have been created with an entity_alias" }
    if entry.orphan, !entry.role.isEmpty, try role(entry.role)?.orphan == false {
      return "its role creates children, so it may have lost its parent by revoke-orphan"
    }
    return ""
  }
}
