internal import EngineAPI
internal import Primitives
internal import StorageAPI

extension DatabaseMount {
  var roles: StoredCollection<RoleRecord> { StoredCollection(storage, Folder.roles) }

  static let roleRoutes: [Route<DatabaseMount>] = [
    Route("roles/", summary: "The names of all roles").listing(\.roles),
    Route(
      "roles/{name}", fields: [Fields.name.description],
      summary: "A role: how the engine creates users for clients that request credentials",
      [
        .update: { mount, call in try mount.writeRole(call) },
        .delete: { mount, call in
          let name = call.capture("name")
          try mount.roles[name].delete()
          return .none.reporting(event("role-delete", "roles/", name))
        },
      ]
    ).storing(\.roles),
  ]

  private static let roleStatements = [
    StatementsField(field: Fields.creationStatements, placeholders: [.name, .username, .password, .expiration]),
    StatementsField(field: Fields.revocationStatements, placeholders: [.name, .username]),
    StatementsField(field: Fields.rollbackStatements, placeholders: [.name, .username]),
    StatementsField(field: Fields.renewStatements, placeholders: [.name, .username, .expiration]),
  ]

  private func writeRole(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    try storage.transaction { transaction in
      let existing: RoleRecord? = try roles[name].get(in: &transaction)
      if try existing == nil && transaction.get(Folder.staticRoles + name) != nil {
        throw EngineError.invalid("Role and Static Role names must be unique")
      }
      var role: RoleRecord = existing ?? RoleRecord()
      try role.update(from: call)
      roles[name].put(role, in: &transaction)
    }
    return try .written(Self.roleStatements, call)
      .reporting(Self.event(call.operation == .create ? "role-create" : "role-update", "roles/", name))
  }
}
