internal import DirectoryAccess
internal import EngineAPI
internal import LDAPClient
internal import Primitives
internal import Rotations
internal import SecretMemory

extension LDAPMethod {
  static let configurationRoutes: [Route<LDAPMethod>] = [
    Route(
      "config", summary: "Configure the directory and the tokens",
      help: "A write changes only the fields that it contains.",
      [
        .read: { engine, _ in
          let configuration = try engine.configuration()
          let warnings = configuration.warnings + (configuration.groupFilterWarning.map { [$0] } ?? [])
          return .data(configuration.responseFields, warnings: warnings)
        },
        .update: { engine, call in try engine.configure(call) },
      ]
    ).storing(one: \.storedConfiguration, [.read, .update]),
    Route(
      "config/rotate-root", outbound: [.update], summary: "Set a new password for binddn, which only the server knows",
      [.update: { engine, call in try engine.rotatePassword(call) }]),
  ]

  private var storedConfiguration: StoredRecord<MethodConfiguration> { StoredRecord(storage, MethodConfiguration.key) }

  /// The defaults if nothing is stored.
  func configuration() throws -> MethodConfiguration { try storedConfiguration.get() ?? MethodConfiguration() }

  private func configure(_ call: Call) throws -> Reply {
    try storage.transaction { transaction in
      var configuration = try storedConfiguration.get(in: &transaction) ?? MethodConfiguration()
      try configuration.update(from: call)
      storedConfiguration.put(configuration, in: &transaction)
      // It belongs to the password before.
      if call.has(LDAPConfiguration.bindPasswordField) { try account.forgetRotation(in: &transaction) }
      return .warnings(configuration.warnings)
    }
  }

  private func rotatePassword(_ call: Call) throws -> Reply {
    let policy = try configuration().passwordPolicy
    let outcome: Rotation.Outcome
    do {
      outcome = try account.rotate {
        try rotationSetup(isBackground: false)
      } to: {
        policy.isEmpty ? SecretBytes(copying: context.random.base62(64).utf8) : try context.password(policy)
      }
    } catch let error as LDAPError {
      context.log("the password of binddn could not be rotated", ["reason": error.description])
      throw error.kind == .invalidCredentials
        ? EngineError.invalid("the directory refuses the current password of binddn") : Self.unavailable
    }
    guard let reason = outcome.failure else { return .none }
    throw EngineError.list(status: 500, ["the password of binddn could not be rotated: " + reason])
  }

  var workChangesOtherSystems: Bool { true }

  func work(now: Timestamp) throws -> Timestamp? {
    try account.finishRotation(now: now) { try rotationSetup(isBackground: true) }
  }

  func problems() throws -> [EngineProblem] { try RotationReport.problems(in: storage) }

  private func rotationSetup(isBackground: Bool) throws -> BindAccount.Setup {
    let configuration = try configuration()
    guard let account = configuration.account else {
      throw EngineError.invalid("auth is not using authenticated search, no root to rotate")
    }
    let name = configuration.passwordSchema
    guard let schema = PasswordSchema(rawValue: name.isEmpty ? "openldap" : name), schema != .racf else {
      throw EngineError.invalid("unsupported schema type for password rotation: \(name)")
    }
    let settings = try configuration.directory.connectionSettings(
      urls: configuration.rotationURL, isBackground: isBackground)
    return BindAccount.Setup(account, schema, isPhrase: false, session: try connect(settings))
  }
}
