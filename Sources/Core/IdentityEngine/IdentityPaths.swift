internal import EngineAPI
internal import Identity
internal import Kernel
internal import Primitives

/// The paths of the objects that a request selects, by its path or its body. Entities and groups have two each.
enum IdentityPaths {
  static func of(_ entity: Entity?) -> [String] {
    entity.map { ["entity/id/" + $0.id, "entity/name/" + $0.name] } ?? []
  }
  static func of(_ group: Group?) -> [String] { group.map { ["group/id/" + $0.id, "group/name/" + $0.name] } ?? [] }

  /// With an ID, the name is a new name, which must not be a denied one either.
  static func entity(_ call: Call) throws -> [String] {
    let store = try call.identity.store
    let id = try call[IdentityFields.id] ?? ""
    let name = try call[IdentityFields.name] ?? ""
    return of(store.entity(id: id)) + of(store.entity(name: name)) + (name.isEmpty ? [] : ["entity/name/" + name])
  }

  static func group(_ call: Call) throws -> [String] {
    let store = try call.identity.store
    let id = try call[IdentityFields.id] ?? ""
    let name = try call[IdentityFields.name] ?? ""
    return of(store.group(id: id)) + of(store.group(name: name)) + (name.isEmpty ? [] : ["group/name/" + name])
  }

  static func entities(_ ids: [String], _ call: Call) throws -> [String] {
    let store = try call.identity.store
    return ids.flatMap { of(store.entity(id: $0)) }
  }

  static let aliasRouteNames = ["entity-alias", "alias", "persona"]

  /// An alias is a part of its entity: whoever adds one can log in as that entity.
  static func entityAlias(_ call: Call) throws -> [String] {
    let store = try call.identity.store
    let id = try call[IdentityFields.id] ?? ""
    let name = try call[IdentityFields.name] ?? ""
    let accessor = try call[IdentityFields.mountAccessor] ?? ""
    let owner = id.isEmpty ? store.entity(mountAccessor: accessor, alias: name) : store.entity(aliasID: id)
    let alias = owner?.aliases.first { id.isEmpty ? $0.isFor(mountAccessor: accessor, name: name) : $0.id == id }
    let targets = [try call[IdentityFields.canonicalID] ?? "", try call[IdentityFields.entityID] ?? ""]
    return try (alias.map { alias in aliasRouteNames.map { "\($0)/id/\(alias.id)" } } ?? []) + of(owner)
      + entities(targets, call)
  }

  static func groupAlias(_ call: Call) throws -> [String] {
    let store = try call.identity.store
    let id = try call[IdentityFields.id] ?? ""
    let target = store.group(id: try call[IdentityFields.canonicalID] ?? "")
    // The write replaces the alias that the group has.
    let aliases = [id, target?.alias?.id ?? ""].filter { !$0.isEmpty }.map { "group-alias/id/" + $0 }
    return aliases + of(store.group(aliasID: id)) + of(target)
  }
}
