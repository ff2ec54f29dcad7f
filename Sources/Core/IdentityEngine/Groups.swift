internal import EngineAPI
internal import Identity
internal import JSONText
internal import Kernel
internal import Primitives

private enum Fields {
  static let type = Field.string("type", "`internal` or `external`.")
  static let entities = Field.commaStrings(
    "member_entity_ids", "The entities in the group, of this namespace or one above.")
  static let groups = Field.commaStrings("member_group_ids", "The groups in the group, of this namespace or one above.")

  static let group = [
    IdentityFields.id.description, IdentityFields.name.description, type.description,
    IdentityFields.metadata.description, IdentityFields.policies.description, entities.description,
    groups.description,
  ]
}

extension IdentityEngine {
  static let groupRoutes: [Route<IdentityEngine>] = [
    Route(
      "group", fields: Fields.group, summary: "Creates or changes a group", otherPaths: { try IdentityPaths.group($1) },
      [.update: { try writeGroup($1, named: nil) }]),
    Route("group/id/", summary: "The ids of all groups", [.list: { try listGroups($1) }]),
    Route(
      "group/id/{id}", traits: .pureReads, fields: Fields.group, summary: "A group by its id",
      otherPaths: { try IdentityPaths.group($1) },
      [
        .read: { try readGroup($1, group(byID: $1)) },
        .update: { try writeGroup($1, named: nil) }, .delete: { try deleteGroup($1, group(byID: $1)) },
      ]),
    Route("group/name/", summary: "The names of all groups", [.list: { try listGroupNames($1) }]),
    Route(
      "group/name/{name...}", names: .lowercased, traits: .pureReads, fields: Fields.group,
      summary: "A group by its name",
      otherPaths: { try IdentityPaths.group($1) },
      [
        .read: { try readGroup($1, group(byName: $1)) }, .update: { try writeGroup($1, named: $1.capture("name")) },
        .delete: { try deleteGroup($1, group(byName: $1)) },
      ]),
  ]

  private static func group(byID call: Call) throws -> Group? { try call.identity.store.group(id: call.capture("id")) }
  private static func group(byName call: Call) throws -> Group? {
    try call.identity.store.group(name: call.capture("name"))
  }

  private static func readGroup(_ call: Call, _ group: Group?) throws -> Reply {
    guard let group else { return .none }
    return .data(try call.responses.group(group))
  }

  /// - Parameter pathName: the name in the path. If present, it alone selects the group, and an id in the body is
  ///   ignored. This way, the response to a read can be written under another name to copy a group.
  private static func writeGroup(_ call: Call, named pathName: String?) throws -> Reply {
    let store = try call.identity.store
    let name = try call.spellings["name"] ?? call[IdentityFields.name] ?? ""
    let metadata = try IdentityFields.metadata(call, of: "group")
    let policies = try IdentityFields.policies(call)
    let kind = try call[Fields.type]
    let entities = try call[Fields.entities]
    let members = try call[Fields.groups]
    let id = pathName == nil ? try call[IdentityFields.id] ?? "" : ""
    if pathName == nil, call.has(IdentityFields.id) {
      guard !id.isEmpty else { throw EngineError.invalid("empty group ID") }
    } else if call.has(IdentityFields.name), name.isEmpty {
      throw EngineError.invalid("empty group name")
    }
    let namespace = try call.namespace
    let reply: Reply = try store.change { changes in
      var existing: Group?
      if !id.isEmpty {
        existing = store.group(id: id)
        if existing == nil { throw EngineError.invalid("invalid group ID") }
      }
      let named = name.isEmpty ? nil : store.group(name: name)
      if let named, let existing, named.id != existing.id { throw EngineError.invalid("group name is already in use") }
      existing = existing ?? named
      var requestedKind = existing?.kind ?? .internal
      if let kind, !kind.isEmpty {
        guard let parsed = Group.Kind(rawValue: kind) else {
          throw EngineError.invalid("invalid group type \"\(kind)\"")
        }
        if existing != nil && parsed != requestedKind { throw EngineError.invalid("group type cannot be changed") }
        requestedKind = parsed
      }
      if requestedKind == .external {
        if entities?.isEmpty == false {
          throw EngineError.invalid("member entities can't be set manually for external groups")
        }
        if members?.isEmpty == false { throw EngineError.invalid("member groups can't be set for external groups") }
      }
      let isNew = existing == nil
      var group =
        existing
        ?? Group(
          id: store.newID(), name: name.isEmpty ? store.unusedName("group_") : name, kind: requestedKind, now: call.now)
      if !name.isEmpty { group.name = name }
      if let metadata { group.metadata = metadata }
      if let policies { group.policies = policies }
      if requestedKind == .internal {
        if let entities { group.memberEntityIDs = try checked(entities: entities, namespace) }
        if let members { group.memberGroupIDs = try checked(groups: members, of: group.id, namespace) }
      }
      group.modifyIndex &+= 1
      if policies?.isEmpty == true { group.emptiedLists[.policies] = group.modifyIndex }
      if requestedKind == .internal && entities?.isEmpty == true {
        group.emptiedLists[.memberEntities] = group.modifyIndex
      }
      group.updated = call.now
      changes.groups.append(group)
      // Adding a group as a member also increases the member's own `modify_index`.
      for id in group.memberGroupIDs where !(existing?.memberGroupIDs.contains(id) ?? false) {
        guard var member = store.group(id: id) else { continue }
        member.modifyIndex &+= 1
        changes.groups.append(member)
      }
      return IdentityChanges(old: existing, new: group, store)
        .added(to: isNew ? .data(["id": .string(group.id), "name": .string(group.name)]) : .none)
    }
    try call.noteNewMembers()
    return reply
  }

  private static func checked(entities: [String], _ namespace: Namespace) throws(EngineError) -> [String] {
    let ids = entities.distinctItems
    for id in ids where namespace.memberEntityID(id) != id { throw .list(status: 400, ["invalid entity ID \"\(id)\""]) }
    return ids
  }

  private static func checked(
    groups: [String], of group: String, _ namespace: Namespace
  ) throws(EngineError) -> [String] {
    let ids = groups.distinctItems
    for id in ids {
      if id == group {
        throw .list(status: 400, ["member group ID \"\(id)\" is same as the ID of the group"])
      }
      guard namespace.acceptsMemberGroup(id) else { throw .list(status: 400, ["invalid member group ID \"\(id)\""]) }
      if namespace.identity.wouldCreateCycle(group: group, member: id) {
        throw .invalid("cyclic relationship detected for member group ID \"\(id)\"")
      }
    }
    return ids
  }

  private static func deleteGroup(_ call: Call, _ group: Group?) throws -> Reply {
    guard let group else { return .none }
    let store = try call.identity.store
    return try store.change { changes in
      guard let group = store.group(id: group.id) else { return .none }
      changes.removedGroups.append(group.id)
      for parentID in store.parentIDs(of: group.id) {
        guard var parent = store.group(id: parentID) else { continue }
        parent.memberGroupIDs.removeAll { $0 == group.id }
        parent.modifyIndex &+= 1
        parent.updated = call.now
        changes.groups.append(parent)
      }
      return IdentityChanges(old: group, new: nil, store).added(to: .none)
    }
  }

  private static func listGroups(_ call: Call) throws -> Reply {
    let responses = try call.responses
    let groups = responses.store.groups.map(responses.withCurrentMembers)
    return .keys(
      groups.map(\.id),
      info: JSONObject(
        groups.map { group in
          var info: JSONObject = [
            "name": .string(group.name), "num_member_entities": .int(group.memberEntityIDs.count),
            "num_parent_groups": .int(responses.store.parentIDs(of: group.id).count),
          ]
          if let alias = group.alias { info["alias"] = .object(responses.brief(alias)) }
          return (group.id, .object(info))
        }))
  }

  private static func listGroupNames(_ call: Call) throws -> Reply {
    .keys(try call.identity.store.groups.map(\.name).sorted())
  }
}
