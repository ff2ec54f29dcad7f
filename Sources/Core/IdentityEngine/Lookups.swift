internal import EngineAPI
internal import Identity
internal import JSONText
internal import Kernel
internal import Primitives

private enum Fields {
  static let aliasID = Field.string("alias_id", "The id of an alias.")
  static let aliasName = Field.string("alias_name", "The name of an alias. Requires `alias_mount_accessor`.")
  static let aliasAccessor = Field.string(
    "alias_mount_accessor", "The accessor of the alias's auth method. Requires `alias_name`.")

  static let all = [
    IdentityFields.id.description, IdentityFields.name.description, aliasID.description, aliasName.description,
    aliasAccessor.description,
  ]
}

extension IdentityEngine {
  static let lookupRoutes: [Route<IdentityEngine>] = [
    Route(
      "lookup/entity", fields: Fields.all, summary: "Finds an entity by its id, name or alias",
      otherPaths: { IdentityPaths.of(try entity($1)) },
      [.update: { try lookUpEntity($1) }]),
    Route(
      "lookup/group", fields: Fields.all, summary: "Finds a group by its id, name or alias",
      otherPaths: { IdentityPaths.of(try group($1)) },
      [.update: { try lookUpGroup($1) }]),
  ]

  private enum Query {
    case id(String)
    case name(String)
    case aliasID(String)
    case alias(accessor: String, name: String)
  }

  private static func query(_ call: Call) throws -> Query {
    var queries: [Query] = []
    if let id = try call[IdentityFields.id], !id.isEmpty { queries.append(.id(id)) }
    if let name = try call[IdentityFields.name], !name.isEmpty { queries.append(.name(name)) }
    if let id = try call[Fields.aliasID], !id.isEmpty { queries.append(.aliasID(id)) }
    let name = try call[Fields.aliasName] ?? ""
    let accessor = try call[Fields.aliasAccessor] ?? ""
    if !name.isEmpty || !accessor.isEmpty { queries.append(.alias(accessor: accessor, name: name)) }
    guard let query = queries.first else { throw EngineError.invalid("query parameter not supplied") }
    guard queries.count == 1 else {
      throw EngineError.invalid("query parameter conflict; please supply distinct set of query parameters")
    }
    if case .alias = query, name.isEmpty || accessor.isEmpty {
      throw EngineError.invalid("both 'alias_name' and 'alias_mount_accessor' needs to be set")
    }
    return query
  }

  private static func entity(_ call: Call) throws -> Entity? {
    let store = try call.identity.store
    switch try query(call) {
    case .id(let id): return store.entity(id: id)
    case .name(let name): return store.entity(name: name)
    case .aliasID(let id): return store.entity(aliasID: id)
    case .alias(let accessor, let name): return store.entity(mountAccessor: accessor, alias: name)
    }
  }

  private static func lookUpEntity(_ call: Call) throws -> Reply {
    try entity(call).map { .data(try call.responses.entity($0)) } ?? .none
  }

  private static func group(_ call: Call) throws -> Group? {
    let store = try call.identity.store
    switch try query(call) {
    case .id(let id): return store.group(id: id)
    case .name(let name): return store.group(name: name)
    case .aliasID(let id): return store.group(aliasID: id)
    case .alias(let accessor, let name): return store.group(mountAccessor: accessor, alias: name)
    }
  }

  private static func lookUpGroup(_ call: Call) throws -> Reply {
    try group(call).map { .data(try call.responses.group($0)) } ?? .none
  }

}
