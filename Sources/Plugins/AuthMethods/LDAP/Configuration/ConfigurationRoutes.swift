internal import DirectoryAccess
internal import EngineAPI
internal import JSONText
internal import LDAPClient
internal import Primitives
internal import SecretMemory
internal import StorageAPI
internal import TokenParameters

extension LDAPMethod {
  static let configurationRoutes: [Route<LDAPMethod>] = [
    Route(
      "config", fields: ConfigurationFields.all + TokenFields.all, summary: "Configure the directory and the tokens",
      help: "A write changes only the fields that it contains.",
      [
        .read: { engine, _ in
          let configuration = try engine.configuration()
          let warnings = configuration.warnings + (configuration.groupFilterWarning.map { [$0] } ?? [])
          return .data(configuration.responseFields, warnings: warnings)
        },
        .update: { engine, call in try engine.configure(call) },
      ]),
    Route(
      "config/rotate-root", outbound: [.update], summary: "Set a new password for binddn, which only the server knows",
      [.update: { engine, call in try engine.rotatePassword(call) }]),
  ]

  /// The defaults if nothing is stored.
  func configuration() throws -> MethodConfiguration {
    try storage.get(MethodConfiguration.key).map { try MethodConfiguration($0.bytes) } ?? MethodConfiguration()
  }

  private func configure(_ call: Call) throws -> Reply {
    let warnings = try storage.transaction { transaction in
      var configuration =
        try transaction.get(MethodConfiguration.key).map { try MethodConfiguration($0) }
        ?? MethodConfiguration()
      try configuration.update(from: call)
      transaction.put(MethodConfiguration.key, configuration.encoded)
      // It belongs to the password before.
      if call.has(ConfigurationFields.bindPassword) { transaction.delete(BindAccount.pendingPasswordKey) }
      return configuration.warnings
    }
    return warnings.isEmpty ? .none : Reply(.data(.null), warnings: warnings)
  }

  private func rotatePassword(_ call: Call) throws -> Reply {
    let configuration = try configuration()
    do {
      try account.rotate {
        try connect(try configuration.directory.connectionSettings(urls: configuration.rotationURL))
      } prepare: {
        try newPassword()
      }
    } catch let error as LDAPError {
      context.log("the password of binddn could not be rotated", ["reason": error.description])
      throw error.kind == .invalidCredentials
        ? EngineError.invalid("the directory refuses the current password of binddn") : Self.unavailable
    }
    return .none
  }

  private func newPassword() throws -> BindAccount.NewPassword {
    let configuration = try configuration()
    guard let account = configuration.account else {
      throw EngineError.invalid("auth is not using authenticated search, no root to rotate")
    }
    guard let schema = PasswordSchema(rawValue: configuration.schema.isEmpty ? "openldap" : configuration.schema),
      schema != .racf
    else { throw EngineError.invalid("unsupported schema type for password rotation: \(configuration.schema)") }
    let policy = configuration.passwordPolicy
    let password =
      policy.isEmpty ? SecretBytes(copying: context.random.base62(64).utf8) : try context.password(policy)
    return BindAccount.NewPassword(account: account, password: password, changes: schema.changes(to: password))
  }
}
