internal import EngineAPI
internal import JSONText
internal import ManagedAccounts
internal import Primitives
internal import SecretMemory
internal import StorageAPI

extension LDAPMount {
  static let skipsImportRotation: Field<Bool> = .bool(
    "skip_import_rotation", "Whether the account keeps its current password when the role is created.")

  static let staticRoleRoutes: [Route<LDAPMount>] = [
    Route(
      "static-role/", summary: "The names of all static roles",
      [.list: { mount, call in try mount.list(Folder.staticRoles, call) }]),
    Route(
      "static-role/{name...}", outbound: [.update, .create],
      fields: [name.description, skipsImportRotation.description] + ManagedAccount.fields,
      summary: "A static role: an existing account whose password is rotated",
      help: """
        The password is rotated when the role is created, unless skip_import_rotation is set, and then after each \
        rotation_period. Deleting the role leaves the account as it is.
        """,
      exists: { mount, call in try mount.storage.get(Folder.staticRoles + nameInPath(call)) != nil },
      [
        .list: { mount, call in try mount.list(Folder.staticRoles, call) },
        .read: { mount, call in try mount.staticRole(nameInPath(call)).map { .data($0.responseFields) } ?? .none },
        .create: { mount, call in try mount.createStaticRole(nameInPath(call), call) },
        .update: { mount, call in try mount.updateStaticRole(nameInPath(call), call) },
        .delete: { mount, call in try mount.deleteStaticRole(nameInPath(call)) },
      ]),
    Route(
      "static-cred/{name...}", fields: [name.description], summary: "The current password of a static role",
      [
        .read: { mount, call in
          let name = nameInPath(call)
          if let id = try mount.staticRole(name)?.id { try mount.restored.requireWorking(id, of: mount) }
          guard let account = try mount.staticRole(name) else { throw EngineError.invalid("unknown role: \(name)") }
          return .data(account.credentials(now: call.now))
        }
      ]),
    Route(
      "rotate-role/{name...}", traits: .changesData, outbound: [.update], fields: [name.description],
      summary: "Rotate the password of a static role now",
      [
        .update: { mount, call in
          let name = nameInPath(call)
          guard let account = try mount.staticRole(name) else {
            throw EngineError.invalid("role doesn't exist: \(name)")
          }
          do { return .warnings(try mount.exclusively(account.id) { try mount.rotate(account.id) }) } catch let error
            as AccountError
          {
            throw error.response
          }
        }
      ]),
  ]

  /// The account of a static role.
  func staticRole(_ name: String) throws -> ManagedAccount? {
    guard let id = try storage.get(Folder.staticRoles + name) else { return nil }
    return try account(String(decoding: id.bytes, as: UTF8.self))
  }

  private func deleteStaticRole(_ name: String) throws -> Reply {
    guard let id = try staticRole(name)?.id else { return .none }
    try exclusively(id) {
      try storage.transaction { transaction in
        transaction.delete(Folder.staticRoles + name)
        try delete(account: id, in: &transaction)
      }
      rotations.conflicts.invalidate()
      schedule(id, at: nil)
    }
    return .none
  }
}

// MARK: Responses

extension ManagedAccount {
  fileprivate func credentials(now: Timestamp) -> JSONObject {
    func text(_ password: SecretBytes?) -> JSONValue {
      .string(password?.withBytes { String(decoding: $0, as: UTF8.self) } ?? "")
    }
    var object = responseFields
    object["password"] = text(password)
    object["last_password"] = text(previousPassword)
    object["ttl"] = .int(max(0, due.map { ($0 - now).seconds } ?? 0))
    // Clients expect a valid time, even if the password was never rotated.
    if lastRotation == nil { object["last_vault_rotation"] = "0001-01-01T00:00:00Z" }
    return object
  }
}
