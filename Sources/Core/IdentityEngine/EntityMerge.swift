internal import EngineAPI
internal import Identity
internal import JSONText
internal import Kernel
internal import LoginMFA
internal import Primitives

/// Merges entities into one, which gets their aliases, groups, second factors and login enforcements, but not
/// their policies.
enum EntityMerge {
  private static let from = Field.commaStrings(
    "from_entity_ids", "The entities to merge. They are deleted.", required: true)
  private static let to = Field.string("to_entity_id", "The entity that remains.", required: true)
  private static let force = Field.bool(
    "force", "If several entities are enrolled in the same MFA method, keep the enrolment of the remaining entity.")
  private static let keptAliasIDs = Field.commaStrings(
    "conflicting_alias_ids_to_keep",
    "The aliases to keep if both entities have one for the same mount. Only for one entity at a time.")

  static let route = Route<IdentityEngine>(
    "entity/merge", fields: [from.description, to.description, force.description, keptAliasIDs.description],
    summary: "Merges entities into one",
    help: """
      The remaining entity gets the others' aliases, groups, MFA enrolments and login enforcements, but not their \
      policies. The merge is refused if an alias that is not kept needs MFA through its entity or groups, because \
      its next login would create an entity that needs none.
      """,
    otherPaths: { try IdentityPaths.entities((try $1[from] ?? []) + [try $1[to] ?? ""], $1) },
    [.update: { try merge($1) }])

  private static func merge(_ call: Call) throws -> Reply {
    var fromIDs: [String] = []
    for id in try call[from] ?? [] where !fromIDs.contains(id) { fromIDs.append(id) }
    let toID = try call[to] ?? ""
    let keptAliasIDs = try call[keptAliasIDs] ?? []
    guard !toID.isEmpty else { throw EngineError.invalid("missing entity id to merge to") }
    guard !fromIDs.isEmpty else { throw EngineError.invalid("missing entity ids to merge from") }
    let responses = try call.responses
    let store = responses.store
    try store.change { changes in
      guard var target = store.entity(id: toID) else {
        throw EngineError.invalid("entity id to merge to is invalid")
      }
      if fromIDs.count > 1 && keptAliasIDs.count > 1 {
        throw EngineError.invalid(
          "aliases conflicts cannot be resolved with multiple from entity ids - merge one entity at a time")
      }
      let sources = try fromIDs.map { id in
        if id == toID { throw EngineError.invalid("to_entity_id should not be present in from_entity_ids") }
        guard let source = store.entity(id: id) else {
          throw EngineError.invalid("entity id to merge from is invalid")
        }
        if source.isDisabled && !target.isDisabled {
          throw EngineError.invalid("the entity \(id) is disabled, and a merge would let its tokens work again")
        }
        return source
      }
      if keptAliasIDs.isEmpty { try refuseConflicts(of: target, with: sources, responses) }
      let before = sources + [target]
      for source in sources { try target.merge(source, keeping: keptAliasIDs) }
      try keepEnforcements(of: before, mergedInto: target, call)
      // Do this first, because it can fail. If a later step fails, the request can be repeated.
      try transferSecondFactors(of: fromIDs, to: toID, call)
      target.updated = call.now
      changes.entities.append(target)
      for source in sources {
        changes.removedEntities.append(source.id)
        for groupID in store.directGroupIDs(of: source.id) {
          changes.edit(group: groupID, of: store) { $0.replaceMember(source.id, by: toID) }
        }
      }
    }
    // Logins do not depend on this step, because they look at the merged entities, too.
    try call.mfa.configuration.replace(entityIDs: fromIDs, by: toID)
    try call.mfa.forget(entityIDs: fromIDs)
    return .none
  }

  /// - Throws: 400 with all conflicting aliases. Two aliases conflict if they belong to the same mount.
  private static func refuseConflicts(
    of target: Entity, with sources: [Entity], _ responses: IdentityResponses
  ) throws(EngineError) {
    var messages: [String] = []
    var aliases: [JSONValue] = []
    var ownerOfMount: StringMap<String> = [:]
    for source in sources {
      for alias in source.aliases {
        if let owner = ownerOfMount.updateValue(source.id, forKey: alias.mountAccessor), owner != source.id {
          throw .invalid(
            "mount accessor \(alias.mountAccessor) found in multiple fromEntities, merge should be done with one fromEntity at a time"
          )
        }
        for existing in target.aliases where existing.mountAccessor == alias.mountAccessor {
          messages.append(
            "mountAccessor: \(existing.mountAccessor), toEntity ID: \(target.id), fromEntity ID: \(source.id), "
              + "conflicting toEntity alias ID: \(existing.id), conflicting fromEntity alias ID: \(alias.id)")
          aliases.append(.object(responses.conflict(existing, of: target)))
          aliases.append(.object(responses.conflict(alias, of: source)))
        }
      }
    }
    if messages.isEmpty { return }
    let advice =
      "toEntity and at least one fromEntity have aliases with the same mount accessor, repeat the merge request "
      + "specifying exactly one fromEntity, clashes: "
    var error = EngineError.list(status: 400, [advice] + messages)
    error.data = JSONText(.array(aliases))
    throw error
  }

  /// The next login with a dropped alias creates a new entity, for which the password would be enough.
  private static func keepEnforcements(of entities: [Entity], mergedInto target: Entity, _ call: Call) throws {
    for entity in entities {
      for alias in entity.aliases where !target.aliases.contains(where: { $0.id == alias.id }) {
        guard let name = try call.mfa.enforcementByIdentity(entityID: entity.id, mountAccessor: alias.mountAccessor)
        else { continue }
        throw EngineError.invalid(
          "the merge would drop the alias \(alias.id), which would end the login enforcement \"\(name)\" for its user: "
            + "remove this user from the auth method, and delete the alias first")
      }
    }
  }

  private static func transferSecondFactors(of fromIDs: [String], to toID: String, _ call: Call) throws {
    let conflict = try call.mfa.transferEnrolments(from: fromIDs, to: toID, keepsExisting: try call[force] ?? false)
    guard let conflict else { return }
    throw EngineError.invalid(
      "conflicting MFA config ID \"\(conflict.methodID)\" in entity ID \"\(conflict.entityID)\"")
  }
}

extension Entity {
  /// - Throws: 400 if both have an alias for the same mount and the request does not select one of them.
  fileprivate mutating func merge(_ source: Entity, keeping keptAliasIDs: [String]) throws(EngineError) {
    for var alias in source.aliases {
      if let existing = aliases.first(where: { $0.mountAccessor == alias.mountAccessor }) {
        if keptAliasIDs.contains(existing.id) { continue }
        guard keptAliasIDs.contains(alias.id) else {
          throw .invalid(
            "conflicting mount accessors in following alias IDs and neither were present in conflicting_alias_ids_to_keep: "
              + "\(alias.id), \(existing.id)")
        }
        aliases.removeAll { $0.id == existing.id }
      }
      alias.mergedFrom = (alias.mergedFrom ?? []) + [source.id]
      alias.canonicalID = id
      aliases.append(alias)
    }
    mergedIDs = (mergedIDs ?? []) + (source.mergedIDs ?? []) + [source.id]
  }
}
