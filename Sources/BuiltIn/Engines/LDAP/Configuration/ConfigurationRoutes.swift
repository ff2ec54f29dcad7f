internal import DirectoryAccess
internal import EngineAPI
internal import LDAPClient
internal import ManagedAccounts
internal import Primitives
internal import Rotations
internal import SecretMemory

extension LDAPMount {
  private static let olderTTL: Field<TimeSpan> = .duration("ttl", "Has no effect.", deprecated: true)

  static let configurationRoutes: [Route<LDAPMount>] = [
    Route(
      "config", fields: [olderTTL.description],
      summary: "The directory, and the account that changes it",
      help: "A write changes only the fields that it contains. The connection is not tested.",
      [
        .update: { mount, call in try mount.rotations.claiming { try mount.configure(call) } },
        .delete: { mount, _ in
          try mount.storage.transaction { transaction in
            transaction.delete(LDAPMountConfiguration.key)
            try mount.bindAccount.forgetRotation(in: &transaction)
          }
          return .none
        },
      ]
    ).storing(one: \.storedConfiguration),
    Route(
      "rotate-root", outbound: [.update], summary: "Set a new password for binddn, which only the server knows",
      [.update: { mount, _ in try mount.rotateBindPassword() }]),
  ]

  var storedConfiguration: StoredRecord<LDAPMountConfiguration> { StoredRecord(storage, LDAPMountConfiguration.key) }

  /// Nil if none is stored.
  func configuration() throws -> LDAPMountConfiguration? { try storedConfiguration.get() }

  private func configure(_ call: Call) throws -> Reply {
    try storage.transaction { (transaction: inout Transaction) in
      let stored = try storedConfiguration.get(in: &transaction)
      var configuration = stored ?? LDAPMountConfiguration()
      try configuration.update(from: call)
      if stored == nil, !call.has(LDAPConfiguration.userAttributeField) {
        configuration.directory.userAttribute = configuration.defaultUserAttribute
      }
      if configuration.directory.bindName != stored?.directory.bindName {
        configuration.bindIdentity = nil
        if let entry = configuration.ownEntry, let owner = EntryOwners(try allAccounts(), engine: nil).owner(of: entry)
        {
          throw EngineError.invalid(
            "binddn is managed by \(owner.title), whose next rotation would lock the engine out")
        }
      }
      storedConfiguration.put(configuration, in: &transaction)
      // It belongs to the password before.
      if call.has(LDAPConfiguration.bindPasswordField) { try bindAccount.forgetRotation(in: &transaction) }
    }
    requestIdentification()
    return .none
  }

  private func rotateBindPassword() throws -> Reply {
    let outcome: Rotation.Outcome
    do {
      outcome = try bindAccount.rotate {
        try rotationSetup(isBackground: false)
      } to: {
        do { return try newPassword(requiredConfiguration()) } catch let error as EngineError {
          throw EngineError.invalid("unable to generate password: " + error.messages.joined(separator: "; "))
        }
      }
    } catch let error as LDAPError {
      throw AccountError(error).response
    }
    if let reason = outcome.failure { throw AccountError(reason, isUnavailable: outcome.isUnfinished).response }
    return .none
  }

  func rotationSetup(isBackground: Bool) throws -> BindAccount.Setup {
    guard let configuration = try configuration(), let account = configuration.directory.account else {
      throw EngineError.invalid("the config is currently unset")
    }
    let directory = configuration.directory
    return BindAccount.Setup(
      account, try configuration.passwordSchema(), isPhrase: configuration.credentialType == .phrase,
      session: try connect(directory.connectionSettings(urls: directory.rotationURL, isBackground: isBackground)))
  }

  /// - Parameter message: the error that clients expect if none is stored.
  func requiredConfiguration(_ message: String = "missing LDAP configuration") throws -> LDAPMountConfiguration {
    guard let configuration = try configuration() else { throw EngineError.invalid(message) }
    return configuration
  }

  static let notConfigured = AccountError("the directory is not configured: write config", isUnavailable: true)

  func newPassword(_ configuration: LDAPMountConfiguration) throws -> SecretBytes {
    let policy = configuration.directory.passwordPolicy
    if !policy.isEmpty { return try context.password(policy) }
    let length = configuration.passwordLength > 0 ? Int(clamping: configuration.passwordLength) : 64
    return SecretBytes(copying: context.random.base62(length).utf8)
  }
}
