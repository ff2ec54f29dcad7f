internal import EngineAPI
internal import Identity
internal import JSONText
internal import Kernel
internal import Primitives

private let groupAliasFields = [
  IdentityFields.id.description, IdentityFields.name.description, IdentityFields.canonicalID.description,
  IdentityFields.mountAccessor.description,
]

extension IdentityEngine {
  static let groupAliasRoutes: [Route<IdentityEngine>] = [
    Route(
      "group-alias", fields: groupAliasFields, summary: "Creates or changes the alias of an external group",
      help: """
        A group has one alias. A write that replaces it, or moves it to another auth method or group, returns a \
        warning. Members who came from another auth method stay until their next login or token renewal at any method.
        """,
      otherPaths: { try IdentityPaths.groupAlias($1) },
      [.update: { try writeGroupAlias($1, id: nil) }]),
    Route("group-alias/id/", summary: "The ids of all aliases of groups", [.list: { try listGroupAliases($1) }]),
    Route(
      "group-alias/id/{id}", traits: .replacesObject, fields: groupAliasFields, summary: "An alias of a group",
      otherPaths: { try IdentityPaths.groupAlias($1) },
      [
        .read: { try readGroupAlias($1) }, .update: { try writeGroupAlias($1, id: $1.capture("id")) },
        .delete: { try deleteGroupAlias($1) },
      ]),
  ]

  private static func readGroupAlias(_ call: Call) throws -> Reply {
    let responses = try call.responses
    guard let alias = responses.store.group(aliasID: call.capture("id"))?.alias else { return .none }
    return .data(responses.alias(alias, isWhole: true))
  }

  private static func listGroupAliases(_ call: Call) throws -> Reply {
    let responses = try call.responses
    let aliases = responses.store.groups.compactMap(\.alias).sorted { $0.id < $1.id }
    return .keys(aliases.map(\.id), info: responses.keyInfo(aliases))
  }

  private static func deleteGroupAlias(_ call: Call) throws -> Reply {
    let store = try call.identity.store
    let id = call.capture("id")
    try store.change { changes in
      guard var group = store.group(aliasID: id) else { return }
      group.alias = nil
      group.updated = call.now
      group.modifyIndex &+= 1
      changes.groups.append(group)
    }
    return .none
  }

  private static func writeGroupAlias(_ call: Call, id pathID: String?) throws -> Reply {
    let (store, mounts) = try call.identity
    let name = try call[IdentityFields.name] ?? ""
    let accessor = try call[IdentityFields.mountAccessor] ?? ""
    let canonicalID = try call[IdentityFields.canonicalID] ?? ""
    let id = try pathID ?? call[IdentityFields.id]
    return try store.change { changes in
      var existing: Group?
      if let id {
        guard !id.isEmpty else { throw EngineError.invalid("empty group alias ID") }
        existing = store.group(aliasID: id)
        if existing == nil { throw EngineError.invalid("invalid group alias ID") }
      }
      guard !name.isEmpty else { throw EngineError.invalid("missing alias name") }
      guard !accessor.isEmpty else { throw EngineError.invalid("missing mount_accessor") }
      if let existing, let alias = existing.alias, alias.name == name, alias.mountAccessor == accessor,
        canonicalID.isEmpty || canonicalID == existing.id
      {
        return .none
      }
      // An alias without a group gets a new one.
      let target =
        canonicalID.isEmpty
        ? existing ?? Group(id: store.newID(), name: store.unusedName("group_"), kind: .external, now: call.now)
        : store.group(id: canonicalID)
      guard var group = target else { throw EngineError.invalid("invalid group ID given in 'canonical_id'") }
      guard group.kind == .external else { throw EngineError.invalid("alias can't be set on an internal group") }
      guard let mount = mounts.mount(accessor: accessor), mount.entry.mountClass == .auth else {
        throw EngineError.invalid("invalid mount accessor \"\(accessor)\"")
      }
      if mount.entry.local { throw EngineError.invalid("mount accessor \"\(accessor)\" is a local mount") }
      var alias =
        existing?.alias
        ?? Alias(id: store.newID(), canonicalID: group.id, mountAccessor: accessor, name: name, now: call.now)
      alias.name = name
      alias.mountAccessor = accessor
      alias.canonicalID = group.id
      alias.updated = call.now
      if let other = store.group(mountAccessor: alias.mountAccessor, alias: alias.name), other.alias?.id != alias.id {
        throw EngineError.invalid("combination of mount and group alias name is already in use")
      }
      var warnings: [String] = []
      if let replaced = group.alias, replaced.id != alias.id || replaced.mountAccessor != accessor {
        warnings.append(lossWarning(group, replaced, keepsMethod: replaced.mountAccessor == accessor, mounts))
      }
      if var old = existing, let moved = old.alias, old.id != group.id {
        warnings.append(lossWarning(old, moved, keepsMethod: false, mounts))
        old.alias = nil
        old.modifyIndex &+= 1
        changes.groups.append(old)
      }
      group.link(to: alias)
      group.updated = call.now
      group.modifyIndex &+= 1
      changes.groups.append(group)
      return .data(["canonical_id": .string(group.id), "id": .string(alias.id)], warnings: warnings)
    }
  }

  private static func lossWarning(_ group: Group, _ lost: Alias, keepsMethod: Bool, _ mounts: MountTable) -> String {
    let method = mounts.mount(accessor: lost.mountAccessor)?.entry.requestPath ?? lost.mountAccessor
    return "The group \"\(group.name)\" no longer has the alias \"\(lost.name)\" at \(method): a group has one alias, "
      + "and an alias has one group. Its members stay until their next login "
      + (keepsMethod ? "there." : "or token renewal at any auth method.")
  }
}
