internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI
internal import TokenParameters

extension AppRoleMethod {
  static func name(_ call: Call) -> String { call.capture("role_name") }

  static func roleNotFound(_ call: Call, status: Int = 404) -> EngineError {
    EngineError(status: status, messages: ["role \"\(call.spellings["role_name"] ?? "")\" does not exist"])
  }

  func requiredRole(_ call: Call, status: Int = 404) throws -> AppRoleRecord {
    guard let role = try roles[Self.name(call)].get() else { throw Self.roleNotFound(call, status: status) }
    return role
  }

  /// The role of a request that looks up a SecretID.
  ///
  /// If the role does not exist, the status is 500. From this status and the message, Terraform's provider recognises
  /// that the SecretID was deleted together with its role, and continues.
  func roleOfSecretID(_ call: Call) throws -> AppRoleRecord {
    guard let role = try roles[Self.name(call)].get() else {
      throw EngineError.list(status: 500, ["role \"\(call.spellings["role_name"] ?? "")\" does not exist"])
    }
    return role
  }

  /// Reads the role in a transaction. The transaction fails if the role changes before the commit.
  func role(
    _ call: Call, _ transaction: inout Transaction, orThrow missing: EngineError? = nil
  ) throws -> AppRoleRecord {
    guard let role = try roles[Self.name(call)].get(in: &transaction) else {
      throw missing ?? Self.roleNotFound(call)
    }
    return role
  }

  func writeRole(_ call: Call) throws -> Reply {
    let name = Self.name(call)
    guard name.utf8.count <= 4096 else {
      throw EngineError.invalid("role_name is longer than maximum of 4096 bytes")
    }
    let newRole = AppRoleRecord(name: name, folder: context.random.uuid(), roleID: context.random.uuid())
    return try storage.transaction { transaction in
      let stored = try roles[name].get(in: &transaction)
      var role = stored ?? newRole
      try role.update(from: call, isNew: stored == nil)
      if call.has(TokenFields.legacyPeriod) { try checkPeriod(role) }
      try role.checkConstraints()
      try save(role, replacing: stored, &transaction)
      return try reply(to: role, call)
    }
  }

  private func reply(to role: AppRoleRecord, _ call: Call) throws -> Reply {
    var warnings: [String] = []
    if let kind = try call[TokenFields.kind], let adjusted = TokenParameters.adjusted(kind) {
      warnings.append("\(kind) has no useful meaning; adjusting to \(adjusted.rawValue)")
    }
    if role.token.maxTTL > context.settings().maxTTL {
      warnings.append(
        "token_max_ttl is greater than the backend mount's maximum TTL value; issued tokens' max TTL value will be "
          + "truncated")
    }
    return .warnings(warnings)
  }

  func checkPeriod(_ role: AppRoleRecord) throws(EngineError) {
    let maxTTL = context.settings().maxTTL
    guard role.token.period > maxTTL else { return }
    throw .invalid(
      "period of \"\(role.token.period.goDescription)\" is greater than the backend's maximum lease TTL of "
        + "\"\(maxTTL.goDescription)\"")
  }

  /// Writes the role and the index entry that maps its RoleID to its name.
  func save(_ role: AppRoleRecord, replacing stored: AppRoleRecord?, _ transaction: inout Transaction) throws {
    let idKey = Self.roleIDKey(try digest(role.roleID))
    if let owner = try transaction.get(idKey) {
      if !owner.elementsEqual(role.name.utf8) { throw EngineError.list(status: 400, ["role_id already in use"]) }
    } else {
      transaction.put(idKey, Array(role.name.utf8))
    }
    if let stored, stored.roleID != role.roleID {
      transaction.delete(Self.roleIDKey(try digest(stored.roleID)))
    }
    roles[role.name].put(role, in: &transaction)
  }

  func deleteRole(_ call: Call) throws -> Reply {
    let name = Self.name(call)
    try storage.transaction { transaction in
      guard let role = try roles[name].get(in: &transaction) else { return }
      transaction.delete(roles[name].key)
      transaction.delete(Self.roleIDKey(try digest(role.roleID)))
      transaction.deletePrefix(Self.secretIDs(role))
      transaction.deletePrefix(Self.accessors(role))
    }
    return .none
  }

  static func validatedUses(_ uses: Int64) throws(EngineError) -> Int64 {
    if uses < 0 { throw .invalid("secret_id_num_uses cannot be negative") }
    return uses
  }

  /// Changes an existing role in a transaction, for the endpoints of single fields.
  func change(_ call: Call, _ body: (inout AppRoleRecord) throws -> Void) throws -> Reply {
    try storage.transaction { (transaction: inout Transaction) in
      let stored = try role(call, &transaction, orThrow: .unsupportedPath)
      var role = stored
      try body(&role)
      try role.token.check()
      try role.checkConstraints()
      try save(role, replacing: stored, &transaction)
    }
    return .none
  }
}
