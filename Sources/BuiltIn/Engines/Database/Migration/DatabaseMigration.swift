internal import EngineAPI
package import JSONText
internal import Primitives
internal import Schedules
internal import SecretMemory
internal import StorageAPI
package import VaultRecords

extension Database {
  /// Converts connections and roles of a Vault's mount. No database is called, and no password is changed. A static
  /// role keeps the time of its next rotation.
  /// - Parameter pluginVersion: the version with which a connection of a plugin continues.
  package static func migrate(
    _ folder: VaultFolder, into converted: ConvertedData, pluginVersion: (_ plugin: String, _ stored: String) -> String
  ) throws {
    let unfinished = try UnfinishedRotations(folder)
    try folder.folder("config/").forEachObject { name, record in
      var connection = ConnectionRecord(vault: record)
      connection.pluginVersion = pluginVersion(connection.pluginName, connection.pluginVersion)
      if !BuiltInDrivers.types.contains(where: { $0.name == connection.pluginName }) {
        converted.note("the connection \(name) needs the program of the plugin \(connection.pluginName)")
      }
      try converted.put(DatabaseMount.Folder.connections + name, connection.encoded)
      converted.count("database connections")
      guard let password = unfinished.newPassword(of: connection, named: name) else { return }
      try converted.put(DatabaseMount.Folder.rootRotations + name, password)
      converted.note("the root rotation of the connection \(name) is unfinished, and the server will finish it")
    }
    try folder.folder("role/").forEachObject { name, record in
      try converted.put(DatabaseMount.Folder.roles + name, try DatabaseRoleRecord(vault: record).encoded)
      converted.count("database roles")
    }
    try folder.folder("static-role/").forEachObject { name, record in
      guard let role = try StaticRoleRecord(vault: record) else {
        return converted.note("the static role \(name) has no schedule that can be read: write it again")
      }
      try converted.put(DatabaseMount.Folder.staticRoles + name, role.encoded)
      converted.count("static database roles")
      guard let intent = unfinished.intent(of: role, named: name) else { return }
      try converted.put(DatabaseMount.Folder.staticRotations + name, intent.encoded)
      converted.note("the rotation of the static role \(name) is unfinished, and the server will finish it")
    }
  }

  /// The kind and the data of a lease for a user that Vault has created.
  package static func lease(vault data: JSONObject) -> (kind: String, data: JSONObject)? {
    (try? LeasedUser(storedFields: data)).map { (DatabaseMount.leaseKind, $0.storedFields) }
  }
}

extension ConnectionRecord {
  fileprivate init(vault record: JSONObject) {
    self.init(pluginName: record["plugin_name"]?.stringValue ?? "")
    pluginVersion = record["plugin_version"]?.stringValue ?? ""
    for member in record["connection_details"]?.objectValue?.members ?? [] {
      if Self.secretNames.contains(member.name), let text = member.value.stringValue {
        secrets[member.name] = SecretBytes(copying: text.utf8)
      } else {
        details[member.name] = member.value
      }
    }
    allowedRoles = record["allowed_roles"]?.strings ?? []
    rootRotationStatements = record["root_credentials_rotate_statements"]?.strings ?? []
    passwordPolicy = record["password_policy"]?.stringValue ?? ""
    isVerified = record["verify_connection"]?.boolValue ?? true
    automatedRotationIsDisabled = record["disable_automated_rotation"]?.boolValue ?? false
    skipsStaticRoleImportRotation = record["skip_static_role_import_rotation"]?.boolValue ?? false
  }
}

extension GenerationSettings {
  /// Vault stores the type as a number.
  fileprivate init(vault record: JSONObject) throws {
    let types: [CredentialType] = [.password, .rsaPrivateKey, .clientCertificate]
    let number = Int(clamping: record["credential_type"]?.int64Value ?? 0)
    try self.init(
      types.indices.contains(number) ? types[number] : .password, config: record["credential_config"]?.stringMap ?? [:])
  }
}

extension DatabaseRoleRecord {
  fileprivate init(vault record: JSONObject) throws {
    self.init(connection: record["db_name"]?.stringValue ?? "")
    let statements = record["statements"]
    func list(_ name: String) -> [String] { statements?[name]?.strings ?? [] }
    creationStatements = list("creation")
    revocationStatements = list("revocation")
    rollbackStatements = list("rollback")
    renewStatements = list("renewal")
    defaultTTL = record["default_ttl"]?.vaultSpan ?? .zero
    maxTTL = record["max_ttl"]?.vaultSpan ?? .zero
    credential = try GenerationSettings(vault: record)
  }
}

extension StaticRoleRecord {
  /// Nil if the role has neither a period nor a schedule.
  fileprivate init?(vault record: JSONObject) throws {
    let account = record["static_account"]
    let period = account?["rotation_period"]?.vaultSpan ?? .zero
    let timing: RotationTiming
    if period > .zero {
      timing = .period(period)
    } else if let text = account?["rotation_schedule"]?.stringValue, let schedule = try? CronSchedule(text) {
      timing = .schedule(schedule, window: account?["rotation_window"]?.vaultSpan ?? .zero)
    } else {
      return nil
    }
    let last = account?["last_vault_rotation"]?.vaultTime
    self.init(
      connection: record["db_name"]?.stringValue ?? "", username: account?["username"]?.stringValue ?? "",
      timing: timing,
      due: account?["next_vault_rotation"]?.vaultTime ?? timing.next(after: last ?? Timestamp(seconds: 0)))
    rotationStatements = record["statements"]?["rotation"]?.strings ?? []
    credential = try GenerationSettings(vault: record)
    skipsImportRotation = record["skip_import_rotation"]?.boolValue ?? false
    lastRotation = last
    if let text = account?["password"]?.stringValue, !text.isEmpty { password = SecretBytes(copying: text.utf8) }
    if let own = account?["self_managed_password"]?.stringValue, !own.isEmpty {
      isSelfManaged = true
      password = password ?? SecretBytes(copying: own.utf8)
    }
  }
}
