internal import EngineAPI
internal import Identity
internal import JSONText
internal import Kernel
internal import Primitives

private enum Fields {
  static let disabled = Field.bool("disabled", "Whether the entity's tokens and logins are refused.")
  static let ids = Field.commaStrings("entity_ids", "The ids of the entities.", required: true)

  static let entity = [
    IdentityFields.id.description, IdentityFields.name.description, IdentityFields.metadata.description,
    IdentityFields.policies.description, disabled.description,
  ]
}

extension IdentityEngine {
  static let entityRoutes: [Route<IdentityEngine>] = [
    Route(
      "entity", fields: Fields.entity, summary: "Creates or changes an entity",
      otherPaths: { try IdentityPaths.entity($1) },
      [.update: { try write($1) }]),
    Route(
      "entity/id/", fields: [detailed.description], summary: "The ids of all entities", [.list: { try listByID($1) }]),
    Route(
      "entity/id/{id}", traits: .pureReads, fields: Fields.entity, summary: "An entity by its id",
      otherPaths: { try IdentityPaths.entity($1) },
      [
        .read: { try read($1, entity(byID: $1)) },
        .update: { try write($1) }, .delete: { try delete($1, entity(byID: $1)) },
      ]),
    Route("entity/name/", summary: "The names of all entities", [.list: { try listByName($1) }]),
    Route(
      "entity/name/{name...}", names: .lowercased, traits: .pureReads, fields: Fields.entity,
      summary: "An entity by its name",
      otherPaths: { try IdentityPaths.entity($1) },
      [
        .read: { try read($1, entity(byName: $1)) }, .update: { try write($1) },
        .delete: { try delete($1, entity(byName: $1)) },
      ]),
    Route(
      "entity/batch-delete", fields: [Fields.ids.description], summary: "Deletes several entities",
      otherPaths: { try IdentityPaths.entities(try $1[Fields.ids] ?? [], $1) },
      [.update: { try deleteMany($1) }]),
    EntityMerge.route,
    EntityTidy.route,
  ]

  private static func entity(byID call: Call) throws -> Entity? {
    try call.identity.store.entity(id: call.capture("id"))
  }
  private static func entity(byName call: Call) throws -> Entity? {
    try call.identity.store.entity(name: call.capture("name"))
  }

  private static func read(_ call: Call, _ entity: Entity?) throws -> Reply {
    guard let entity else { return .none }
    return .data(try call.responses.entity(entity))
  }

  /// With an id, `name` is the entity's new name. Without one, it selects the entity.
  private static func write(_ call: Call) throws -> Reply {
    let store = try call.identity.store
    let name = try call.spellings["name"] ?? call[IdentityFields.name] ?? ""
    let metadata = try IdentityFields.metadata(call, of: "entity")
    let policies = try IdentityFields.policies(call)
    let disabled = try call[Fields.disabled]
    let id = try call[IdentityFields.id] ?? ""
    return try store.change { changes in
      var existing: Entity?
      if !id.isEmpty {
        existing = store.entity(id: id)
        if existing == nil { throw EngineError.invalid("entity not found from id: \(id)") }
      }
      if existing == nil && !name.isEmpty { existing = store.entity(name: name) }
      if let named = name.isEmpty ? nil : store.entity(name: name), let existing, named.id != existing.id {
        throw EngineError.invalid("entity name '\(name)' is already in use")
      }
      // Policies have seen only the path.
      if call.captures["name"] != nil, let existing, store.entity(name: name)?.id != existing.id {
        throw EngineError.invalid("the id belongs to another entity than '\(name)': rename it at identity/entity/id")
      }
      let isNew = existing == nil
      var entity =
        existing ?? Entity(id: store.newID(), name: name.isEmpty ? store.unusedName("entity_") : name, now: call.now)
      if !name.isEmpty { entity.name = name }
      // Store an empty map only if the entity exists already. A new entity has no map then.
      if let metadata, !isNew || !metadata.isEmpty { entity.metadata = metadata }
      if let policies { entity.policies = policies }
      if let disabled { entity.isDisabled = disabled }
      entity.updated = call.now
      changes.entities.append(entity)
      let created: JSONObject = ["aliases": .null, "id": .string(entity.id), "name": .string(entity.name)]
      return IdentityChanges(old: existing, new: entity, store).added(to: isNew ? .data(created) : Reply(.data(.null)))
    }
  }

  private static func delete(_ call: Call, _ entity: Entity?) throws -> Reply {
    guard let entity else { return .none }
    let store = try call.identity.store
    let reply: Reply = try store.change { changes in
      guard let entity = store.entity(id: entity.id) else { return .none }
      remove(entity.id, store, call.now, &changes)
      return IdentityChanges(old: entity, new: nil, store).added(to: .none)
    }
    try call.mfa.forget(entityIDs: [entity.id])
    return reply
  }

  private static func deleteMany(_ call: Call) throws -> Reply {
    let ids = try call[Fields.ids] ?? []
    guard !ids.isEmpty else { throw EngineError.invalid("missing entity ids to delete") }
    let store = try call.identity.store
    try store.change { changes in for id in StringSet(ids) { remove(id, store, call.now, &changes) } }
    try call.mfa.forget(entityIDs: ids)
    return .none
  }

  /// Removes the entity, also from its groups.
  private static func remove(
    _ id: String, _ store: IdentityStore, _ now: Timestamp, _ changes: inout IdentityStore.Changes
  ) {
    guard store.entity(id: id) != nil else { return }
    changes.removedEntities.append(id)
    for groupID in store.directGroupIDs(of: id) {
      changes.edit(group: groupID, of: store) { group in
        group.removeMember(id)
        group.updated = now
      }
    }
  }

  // MARK: Lists

  private static let detailed: Field<Bool> = .bool(
    "detailed",
    """
    Adds `person`, the name to show, `disabled`, `direct_group_ids`, `used_by` and `last_login`. `used_by` is \
    `programs`, `people` or `unknown`. A login is recorded only once a week, so the last one can be up to seven days \
    later.
    """)

  private static func listByID(_ call: Call) throws -> Reply {
    let isDetailed = try call[detailed] == true
    let responses = try call.responses
    let entities = responses.store.entities
    var audiences = try EntityAudiences(call)
    return .keys(
      entities.map(\.id),
      info: JSONObject(
        entities.map { entity in
          var info: JSONObject = ["name": .string(entity.name)]
          if !entity.aliases.isEmpty { info["aliases"] = .array(entity.aliases.map { .object(responses.brief($0)) }) }
          if isDetailed {
            info["person"] = .string(responses.store.personName(of: entity.id))
            info["disabled"] = .bool(entity.isDisabled)
            info["direct_group_ids"] = .strings(responses.store.directGroupIDs(of: entity.id))
            info["used_by"] = .string(audiences.audience(of: entity).rawValue)
            info["last_login"] = entity.lastLogin.map { .string($0.rfc3339) } ?? .null
          }
          return (entity.id, .object(info))
        }))
  }

  private static func listByName(_ call: Call) throws -> Reply {
    .keys(try call.identity.store.entities.map(\.name).sorted())
  }
}
