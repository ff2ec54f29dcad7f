internal import DirectoryAccess
internal import EngineAPI
internal import LDAPClient
internal import ManagedAccounts
internal import Primitives
internal import SecretMemory

extension LDAPMount {
  static let configurationRoutes: [Route<LDAPMount>] = [
    Route(
      "config", fields: ["ttl", "max_ttl"].map { Field.duration($0, "Has no effect.", deprecated: true).description },
      summary: "The directory, and the account that changes it",
      help: "A write changes only the fields that it contains. The connection is not tested.",
      [
        .update: { mount, call in try mount.configure(call) },
        .delete: { mount, _ in
          try mount.storage.transaction { transaction in
            transaction.delete(Configuration.key)
            transaction.delete(BindAccount.pendingPasswordKey)
          }
          return .none
        },
      ]
    ).storing(one: \.storedConfiguration),
    Route(
      "rotate-root", outbound: [.update], summary: "Set a new password for binddn, which only the server knows",
      [.update: { mount, _ in try mount.rotateBindPassword() }]),
  ]

  private var storedConfiguration: StoredRecord<Configuration> { StoredRecord(storage, Configuration.key) }

  /// Nil if none is stored.
  func configuration() throws -> Configuration? { try storedConfiguration.get() }

  private func configure(_ call: Call) throws -> Reply {
    try storage.transaction { transaction in
      let stored: Configuration? = try storedConfiguration.get(in: &transaction)
      var configuration = stored ?? Configuration()
      try configuration.update(from: call)
      if stored == nil, !call.has(LDAPConfiguration.userAttributeField) {
        configuration.directory.userAttribute = configuration.defaultUserAttribute
      }
      storedConfiguration.put(configuration, in: &transaction)
      // It belongs to the password before.
      if call.has(LDAPConfiguration.bindPasswordField) { transaction.delete(BindAccount.pendingPasswordKey) }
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
