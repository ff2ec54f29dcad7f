internal import EngineAPI
internal import Primitives
internal import StorageAPI

extension DatabaseMount {
  var roles: StoredCollection<DatabaseRoleRecord> { StoredCollection(storage, Folder.roles) }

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
    ).storing(\.roles).reporting(in: { try $0.roles.names() }) { try $0.contradictions(of: $0.roles[$1].get()) },
  ]

  private static let roleStatements = [
    StatementsField(field: Fields.creationStatements, placeholders: [.name, .username, .password, .expiration]),
    StatementsField(field: Fields.revocationStatements, placeholders: [.name, .username]),
    StatementsField(field: Fields.rollbackStatements, placeholders: [.name, .username]),
    StatementsField(field: Fields.renewStatements, placeholders: [.name, .username, .expiration]),
  ]

  /// A further statement may be meant to take rights away.
  func contradictions(of role: DatabaseRoleRecord?, on connection: ConnectionRecord?) -> [Contradiction] {
    guard let role, role.creationStatements.count > 1, let plugin = connection?.builtInType, plugin.usesOneStatement
    else { return [] }
    return [
      Contradiction(
        "creation_statements", "after the first, with the plugin_name \(plugin.name)", cure: "write one statement",
        values: [.strings(role.creationStatements)])
    ]
  }

  private func contradictions(of role: DatabaseRoleRecord?) throws -> [Contradiction] {
    contradictions(of: role, on: try role.flatMap { try connections[$0.connection].get() })
  }

  private func writeRole(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    let written = try storage.transaction { (transaction: inout Transaction) -> DatabaseRoleRecord in
      let existing: DatabaseRoleRecord? = try roles[name].get(in: &transaction)
      if try existing == nil && transaction.get(Folder.staticRoles + name) != nil {
        throw EngineError.invalid("Role and Static Role names must be unique")
      }
      var role: DatabaseRoleRecord = existing ?? DatabaseRoleRecord()
      try role.update(from: call)
      try call.refuse(contradictions(of: role), unlessAmong: contradictions(of: existing))
      roles[name].put(role, in: &transaction)
      return role
    }
    // A registered plugin has placeholders of its own.
    let statements = try isExternal(written.connection) ? [] : Self.roleStatements
    return try .written(statements, call)
      .reporting(Self.event(call.operation == .create ? "role-create" : "role-update", "roles/", name))
  }
}
