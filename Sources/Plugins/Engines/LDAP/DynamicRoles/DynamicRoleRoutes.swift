internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

extension LDAPMount {
  fileprivate enum Fields {
    static let creation = Field.string(
      "creation_ldif", "LDIF that creates the account, with {{.Username}} and {{.Password}}. Can be in base64.",
      required: true
    ).asFreeText
    static let deletion = Field.string(
      "deletion_ldif", "LDIF that deletes the account at the end of its lease.", required: true
    ).asFreeText
    static let rollback = Field.string(
      "rollback_ldif", "LDIF that cleans up after a failed creation. Default: deletion_ldif."
    ).asFreeText
    static let usernameTemplate = Field.string(
      "username_template", "The names of new accounts, with {{.DisplayName}} and {{.RoleName}}."
    ).asFreeText
    static let defaultTTL = Field.duration("default_ttl", "The initial duration of a lease.")
    static let maxTTL = Field.duration("max_ttl", "The maximum duration of a lease, including renewals.")
  }

  static let dynamicRoleRoutes: [Route<LDAPMount>] = [
    Route(
      "role/", summary: "The names of all roles", [.list: { mount, call in try mount.list(Folder.dynamicRoles, call) }]),
    Route(
      "role/{name...}",
      fields: [
        name.description, Fields.creation.description, Fields.deletion.description, Fields.rollback.description,
        Fields.usernameTemplate.description, Fields.defaultTTL.description, Fields.maxTTL.description,
      ], summary: "A role: how accounts are created on demand",
      exists: { mount, call in try mount.storage.get(Folder.dynamicRoles + nameInPath(call)) != nil },
      [
        .list: { mount, call in try mount.list(Folder.dynamicRoles, call) },
        .read: { mount, call in try mount.dynamicRole(nameInPath(call)).map { .data($0.object) } ?? .none },
        .update: { mount, call in
          let key = Folder.dynamicRoles + nameInPath(call)
          try mount.storage.transaction { transaction in
            var role = try transaction.get(key).map { try DynamicRole($0) } ?? DynamicRole()
            try role.update(from: call)
            transaction.put(key, JSONText(role.object).bytes)
          }
          return .none
        },
        .delete: { mount, call in
          try mount.storage.delete(Folder.dynamicRoles + nameInPath(call))
          return .none
        },
      ]),
    Route(
      "creds/{name...}", outbound: [.read], fields: [name.description],
      summary: "Create an account and return its credentials, with a lease",
      [.read: { mount, call in try mount.createAccount(call) }]),
  ]

  /// Nil if it does not exist.
  func dynamicRole(_ name: String) throws -> DynamicRole? {
    try storage.get(Folder.dynamicRoles + name).map { try DynamicRole($0.bytes) }
  }
}

extension DynamicRole {
  fileprivate mutating func update(from call: Call) throws(EngineError) {
    typealias Fields = LDAPMount.Fields
    if let value = try call[Fields.creation] { creation = LDIFTemplate.decoded(value) }
    if let value = try call[Fields.deletion] { deletion = LDIFTemplate.decoded(value) }
    if let value = try call[Fields.rollback] { rollback = LDIFTemplate.decoded(value) }
    if let value = try call[Fields.usernameTemplate] { usernameTemplate = value }
    if let value = try call[Fields.defaultTTL] { defaultTTL = value }
    if let value = try call[Fields.maxTTL] { maxTTL = value }
    if creation.isEmpty { throw .invalid("missing creation_ldif") }
    if deletion.isEmpty { throw .invalid("missing deletion_ldif") }
    let templates = [("creation_ldif", creation), ("deletion_ldif", deletion), ("rollback_ldif", rollback)]
    for (name, template) in templates where !template.isEmpty {
      do throws(LDIFTemplate.Invalid) { try LDIFTemplate.check(template) } catch {
        throw .invalid("invalid \(name): \(error.reason)")
      }
    }
    // Errors in fields and arguments appear only when the template is rendered.
    if try username(displayName: "token", role: "role", now: call.now, random: .seeded(1)).isEmpty {
      throw .invalid("invalid username_template: it generates empty names")
    }
  }
}
