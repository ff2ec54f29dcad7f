internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

extension DatabaseMount {
  static let roleRoutes: [Route<DatabaseMount>] = [
    Route(
      "roles/", summary: "The names of all roles",
      [.list: { mount, _ in .keys(try mount.storage.list(Folder.roles)) }]),
    Route(
      "roles/{name}",
      fields: [
        Fields.name.description, Fields.connection.description, Fields.creationStatements.description,
        Fields.revocationStatements.description, Fields.rollbackStatements.description,
        Fields.renewStatements.description, Fields.defaultTTL.description, Fields.maxTTL.description,
        Fields.credentialType.description, Fields.credentialConfig.description,
      ], summary: "A role: how the engine creates users for clients that request credentials",
      exists: { mount, call in try mount.storage.get(Folder.roles + call.capture("name")) != nil },
      [
        .read: { mount, call in
          guard let role = try mount.role(call.capture("name")) else { return .none }
          return .data(role.responseData)
        },
        .update: { mount, call in try mount.writeRole(call) },
        .delete: { mount, call in
          let name = call.capture("name")
          try mount.storage.delete(Folder.roles + name)
          return .none.reporting(event("role-delete", "roles/", name))
        },
      ]),
  ]

  func role(_ name: String) throws -> RoleRecord? {
    try storage.get(Folder.roles + name).map { try Self.role(name, $0.bytes) }
  }

  private static func role(_ name: String, _ bytes: [UInt8]) throws -> RoleRecord {
    guard let role = RoleRecord(bytes: bytes) else {
      throw StoreError.damaged("the database role \(name) cannot be read; restore a snapshot")
    }
    return role
  }

  private static let roleStatements = [
    StatementsField(field: Fields.creationStatements, placeholders: [.name, .username, .password, .expiration]),
    StatementsField(field: Fields.revocationStatements, placeholders: [.name, .username]),
    StatementsField(field: Fields.rollbackStatements, placeholders: [.name, .username]),
    StatementsField(field: Fields.renewStatements, placeholders: [.name, .username, .expiration]),
  ]

  private func writeRole(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    try storage.transaction { transaction in
      let existing = try transaction.get(Folder.roles + name).map { try Self.role(name, $0) }
      if try existing == nil && transaction.get(Folder.staticRoles + name) != nil {
        throw EngineError.invalid("Role and Static Role names must be unique")
      }
      let connection = try call.value(Fields.connection) ?? existing?.connection ?? ""
      if connection.isEmpty { throw EngineError.invalid("database name is required") }
      var role = existing ?? RoleRecord(connection: connection)
      role.connection = connection
      try role.apply(call)
      transaction.put(Folder.roles + name, role.bytes)
    }
    return try .written(Self.roleStatements, call)
      .reporting(Self.event(call.operation == .create ? "role-create" : "role-update", "roles/", name))
  }
}

extension RoleRecord {
  /// Applies the fields that the request contains. Other settings keep their values.
  fileprivate mutating func apply(_ call: Call) throws {
    typealias Fields = DatabaseMount.Fields
    if let value = try call.value(Fields.creationStatements) { creationStatements = value }
    if let value = try call.value(Fields.revocationStatements) { revocationStatements = value }
    if let value = try call.value(Fields.rollbackStatements) { rollbackStatements = value }
    if let value = try call.value(Fields.renewStatements) { renewStatements = value }
    if let value = try call.value(Fields.defaultTTL) { defaultTTL = value }
    if let value = try call.value(Fields.maxTTL) { maxTTL = value }
    let type = try call.value(Fields.credentialType).map { (text) throws(EngineError) in
      try CredentialType(field: text.isEmpty ? "password" : text)
    }
    let config = try call.value(Fields.credentialConfig)
    guard type != nil || config != nil else { return }
    let chosen = type ?? credential.type
    let previousConfig = chosen == credential.type ? (try? Coercion.keyValues(.object(credential.config))) ?? [:] : [:]
    credential = try CredentialSettings(chosen, config: config ?? previousConfig)
    if case .clientCertificate(let settings) = credential { try settings.check() }
  }
}
