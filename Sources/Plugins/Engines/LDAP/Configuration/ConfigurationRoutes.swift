internal import DirectoryAccess
internal import EngineAPI
internal import LDAPClient
internal import ManagedAccounts
internal import Primitives
internal import SecretMemory
internal import StorageAPI

private enum SecretsFields {
  static let credentialType = Field.string("credential_type", "password (default), or phrase for RACF.")
  static let skipsImportRotation = Field.bool(
    "skip_static_role_import_rotation", "Whether new static roles keep the account's current password.")
  static let length = Field.int(
    "length", "The length of passwords. Use password_policy instead.", deprecated: true)
  static let ttl = Field.duration("ttl", "Has no effect.", deprecated: true)
  static let maxTTL = Field.duration("max_ttl", "Has no effect.", deprecated: true)
}

extension LDAPMount {
  static let configurationRoutes: [Route<LDAPMount>] = [
    Route(
      "config",
      fields: ConfigurationFields.all + [
        SecretsFields.credentialType.description, SecretsFields.skipsImportRotation.description,
        SecretsFields.length.description,
        SecretsFields.ttl.description, SecretsFields.maxTTL.description,
      ], summary: "The directory, and the account that changes it",
      help: "A write changes only the fields that it contains. The connection is not tested.",
      exists: { mount, _ in try mount.storage.get(Configuration.key) != nil },
      [
        .read: { mount, _ in try mount.configuration().map { .data($0.responseFields) } ?? .none },
        .update: { mount, call in try mount.configure(call) },
        .delete: { mount, _ in
          try mount.storage.transaction { transaction in
            transaction.delete(Configuration.key)
            transaction.delete(BindAccount.pendingPasswordKey)
          }
          return .none
        },
      ]),
    Route(
      "rotate-root", outbound: [.update], summary: "Set a new password for binddn, which only the server knows",
      [.update: { mount, _ in try mount.rotateBindPassword() }]),
  ]

  /// Nil if none is stored.
  func configuration() throws -> Configuration? {
    try storage.get(Configuration.key).map { try Configuration($0.bytes) }
  }

  private func configure(_ call: Call) throws -> Reply {
    try storage.transaction { transaction in
      let stored = try transaction.get(Configuration.key).map { try Configuration($0) }
      var configuration = stored ?? Configuration()
      try configuration.update(from: call)
      configuration.setUserAttribute(try call[ConfigurationFields.userAttribute], before: stored)
      transaction.put(Configuration.key, configuration.bytes)
      // It belongs to the password before.
      if call.has(ConfigurationFields.bindPassword) { transaction.delete(BindAccount.pendingPasswordKey) }
    }
    return .none
  }

  private func rotateBindPassword() throws -> Reply {
    let missing = "the config is currently unset"
    do {
      try bindAccount.rotate {
        let directory = try requiredConfiguration(missing).directory
        return try connect(try directory.connectionSettings(urls: directory.rotationURL))
      } prepare: {
        let configuration = try requiredConfiguration(missing)
        guard let account = configuration.directory.account else { throw EngineError.invalid(missing) }
        let password: SecretBytes
        do { password = try newPassword(configuration) } catch let error as EngineError {
          throw EngineError.invalid("unable to generate password: " + error.messages.joined(separator: "; "))
        }
        return BindAccount.NewPassword(
          account: account, password: password, changes: try configuration.passwordChanges(to: password))
      }
    } catch let error as LDAPError {
      throw AccountError(error).response
    }
    return .none
  }

  /// - Parameter message: the error that clients expect if none is stored.
  func requiredConfiguration(_ message: String = "missing LDAP configuration") throws -> Configuration {
    guard let configuration = try configuration() else { throw EngineError.invalid(message) }
    return configuration
  }

  static let notConfigured = AccountError("the directory is not configured: write config", isUnavailable: true)

  func newPassword(_ configuration: Configuration) throws -> SecretBytes {
    let policy = configuration.directory.passwordPolicy
    if !policy.isEmpty { return try context.password(policy) }
    let length = configuration.passwordLength > 0 ? Int(clamping: configuration.passwordLength) : 64
    return SecretBytes(copying: context.random.base62(length).utf8)
  }
}

extension Configuration {
  private static let lengths: ClosedRange<Int64> = 8...512

  fileprivate mutating func update(from call: Call) throws(EngineError) {
    try directory.update(from: call, rotationPath: "rotate-root")
    if directory.schema.isEmpty { throw .invalid("schema is required") }
    if PasswordSchema(rawValue: directory.schema) == nil {
      let names = PasswordSchema.allCases.map(\.rawValue).joined(separator: " ")
      throw .invalid("unsupported schema type \"\(directory.schema)\": must be one of [\(names)]")
    }
    if let text = try call[SecretsFields.credentialType] {
      guard let type = CredentialType(rawValue: text.isEmpty ? "password" : text) else {
        throw .invalid("invalid credential_type \"\(text)\"")
      }
      credentialType = type
    }
    if let value = try call[SecretsFields.skipsImportRotation] { skipsImportRotation = value }
    if let value = try call[SecretsFields.length] {
      if value > 0, !directory.passwordPolicy.isEmpty {
        throw .invalid("cannot set both 'password_policy' and 'length'")
      }
      if value != 0, !Self.lengths.contains(value) {
        throw .invalid("length must be between \(Self.lengths.lowerBound) and \(Self.lengths.upperBound)")
      }
      passwordLength = value
    }
    _ = try directory.connectionSettings()
    if directory.bindName.isEmpty { throw .invalid("binddn is required: the name of the account that sets passwords") }
    if directory.account == nil { throw .invalid("bindpass is required: the password of binddn") }
  }

  /// Unlike the auth method, the engine keeps the spelling, and the default depends on the schema.
  fileprivate mutating func setUserAttribute(_ written: String?, before stored: Configuration?) {
    let usual =
      switch PasswordSchema(rawValue: directory.schema) {
      case .activeDirectory: "userPrincipalName"
      case .racf: "racfid"
      case .openldap, nil: "cn"
      }
    directory.userAttribute = written ?? stored?.directory.userAttribute ?? usual
  }

  func passwordChanges(to password: SecretBytes) throws(EngineError) -> [AttributeChange] {
    guard let schema = PasswordSchema(rawValue: directory.schema) else {
      throw .invalid("unsupported schema type \"\(directory.schema)\"")
    }
    return schema.changes(to: password, isPhrase: credentialType == .phrase)
  }
}
