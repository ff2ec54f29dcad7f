internal import EngineAPI
internal import Identity
internal import JSONText
internal import Kernel
internal import Primitives

/// The entities, groups and aliases in responses.
struct IdentityResponses {
  let namespace: Namespace

  var store: IdentityStore { namespace.identity }
  private var mounts: MountTable { namespace.mounts }
  private var namespaceID: JSONValue { namespace.id.shown }

  /// Adds the fields that name the namespace of an MFA method or enforcement.
  func withNamespace(_ fields: JSONObject) -> JSONObject {
    var object = fields
    object["namespace_id"] = namespaceID
    object["namespace_path"] = namespace.path.shown
    return object
  }

  /// Members from above can have been deleted or merged since the group was stored.
  func withCurrentMembers(_ group: Group) -> Group {
    if namespace.id.isRoot { return group }
    var current = group
    current.memberEntityIDs = group.memberEntityIDs.compactMap(namespace.memberEntityID).distinctItems
    current.memberGroupIDs = group.memberGroupIDs.filter(namespace.acceptsMemberGroup)
    return current
  }

  /// - Parameter isWhole: whether to include the fields that only a read of the alias itself returns.
  func alias(_ alias: Alias, isWhole: Bool = false) -> JSONObject {
    let mount = mounts.mount(accessor: alias.mountAccessor)?.entry
    var object: JSONObject = [
      "canonical_id": .string(alias.canonicalID), "creation_time": .string(alias.created.rfc3339),
      "custom_metadata": alias.customMetadata.shown, "id": .string(alias.id),
      "last_update_time": .string(alias.updated.rfc3339), "local": .bool(alias.local),
      "merged_from_canonical_ids": alias.mergedFrom.shown,
      "metadata": alias.metadata.shown, "mount_accessor": .string(alias.mountAccessor),
      "mount_path": .string(mount?.requestPath ?? ""), "mount_type": .string(mount?.type ?? ""),
      "name": .string(alias.name),
    ]
    if isWhole {
      object["external_id"] = .string(alias.externalID)
      object["issuer"] = .string(alias.issuer)
      object["namespace_id"] = namespaceID
    }
    return object
  }

  /// An alias that conflicts with another one in a merge.
  func conflict(_ alias: Alias, of entity: Entity) -> JSONObject {
    let mount = mounts.mount(accessor: alias.mountAccessor)?.entry
    return [
      "alias": .string(alias.name), "entity": .string(entity.name), "entity_id": .string(entity.id),
      "mount": .string(mount?.type ?? ""), "mount_path": .string(mount?.requestPath ?? ""),
    ]
  }

  func entity(_ entity: Entity) -> JSONObject {
    let direct = store.directGroupIDs(of: entity.id)
    let inherited = store.inheritedGroupIDs(of: entity.id)
    return [
      "aliases": .array(entity.aliases.map { .object(alias($0)) }), "creation_time": .string(entity.created.rfc3339),
      "direct_group_ids": .strings(direct), "disabled": .bool(entity.isDisabled),
      "group_ids": .strings(direct + inherited), "id": .string(entity.id), "inherited_group_ids": .strings(inherited),
      "last_update_time": .string(entity.updated.rfc3339),
      "merged_entity_ids": entity.mergedIDs.shown, "metadata": entity.metadata.shown,
      "name": .string(entity.name), "namespace_id": namespaceID, "policies": .strings(entity.policies),
    ]
  }

  func group(_ stored: Group) -> JSONObject {
    let group = withCurrentMembers(stored)
    func list(_ values: [String], _ name: Group.ListName? = nil) -> JSONValue {
      let isEmptied = name.map(group.isEmptied) ?? false
      return values.isEmpty && !isEmptied ? .null : .strings(values)
    }
    var alias = group.alias.map { self.alias($0) } ?? [:]
    // These fields do not exist for the alias of a group.
    for name in ["custom_metadata", "local"] { alias[name] = nil }
    return [
      "alias": .object(alias), "creation_time": .string(group.created.rfc3339),
      "id": .string(group.id), "last_update_time": .string(group.updated.rfc3339),
      "member_entity_ids": list(group.memberEntityIDs.sorted(), .memberEntities),
      "member_group_ids": list(group.memberGroupIDs),
      "metadata": group.metadata.shown, "modify_index": .int(group.modifyIndex), "name": .string(group.name),
      "namespace_id": namespaceID, "parent_group_ids": list(store.parentIDs(of: group.id)),
      "policies": list(group.policies, .policies), "type": .string(group.kind.rawValue),
    ]
  }

  /// The `key_info` of a list of aliases.
  func keyInfo(_ aliases: [Alias]) -> JSONObject {
    JSONObject(
      aliases.map { alias in
        var info = brief(alias)
        info["id"] = nil
        info["canonical_id"] = .string(alias.canonicalID)
        info["metadata"] = alias.metadata.shown
        info["custom_metadata"] = alias.customMetadata.shown
        info["local"] = .bool(alias.local)
        return (alias.id, .object(info))
      })
  }

  /// The fields of an alias in lists.
  func brief(_ alias: Alias) -> JSONObject {
    let mount = mounts.mount(accessor: alias.mountAccessor)?.entry
    return [
      "id": .string(alias.id), "mount_accessor": .string(alias.mountAccessor),
      "mount_path": .string(mount?.requestPath ?? ""), "mount_type": .string(mount?.type ?? ""),
      "name": .string(alias.name),
    ]
  }
}

extension Call {
  var responses: IdentityResponses {
    get throws { IdentityResponses(namespace: try namespace) }
  }
}
