internal import DirectoryAccess
internal import EngineAPI
internal import LDAPClient
internal import Primitives
internal import SecretMemory

/// The stored settings of a mount.
struct LDAPMountConfiguration: Record {
  static let key = "config"
  private static let lengths: ClosedRange<Int64> = 8...512

  enum CredentialType: String, Choice { case password, phrase }

  var directory = LDAPConfiguration()
  /// A password phrase is a longer password in RACF.
  var credentialType = CredentialType.password
  var skipsImportRotation = false
  /// The length of passwords without a policy. 0 for the default.
  var passwordLength: Int64 = 0
  /// Never stored.
  private var maxTTL: TimeSpan = .zero
  /// RFC 3339. Empty if the password of `binddn` was never rotated.
  var lastRotation = ""
  /// The entry of `binddn`, once the directory was asked.
  var bindIdentity: EntryIdentity?

  var ownEntry: EntryIdentity? { bindIdentity ?? EntryIdentity(typed: directory.bindName) }

  static let schema: RecordSchema<LDAPMountConfiguration> = RecordSchema("the configuration") { config in
    config.include(\.directory)
    LDAPConfiguration.refuseSchedule(in: config, rotationPath: "rotate-root")
    config.rule { config, _ in try config.checkPasswordSchema() }
    config.field(\.credentialType, "credential_type", "password, or phrase for RACF.")
      .unknownChoice { "invalid credential_type \"\($0)\"" }
    config.field(
      \.skipsImportRotation, "skip_static_role_import_rotation",
      "Whether new static roles keep the account's current password.")
    let length: Field<Int64> = .int("length", "The length of passwords. Use password_policy instead.", deprecated: true)
    config.field(\.passwordLength, length).stored(.unlessDefault).shown(.unlessDefault)
    config.rule { config, call in
      if call.has(length) { try config.checkLength() }
      try config.checkConnection()
    }
    config.field(\.maxTTL, .duration("max_ttl", "Roles and library sets have their own.", deprecated: true))
      .stored(.never).shown(.never)
    config.contradiction("max_ttl", "in the config", cure: "set it in each role and library set") { $0.maxTTL > .zero }
    config.state(\.bindIdentity, "bind_identity").stored(.unlessDefault)
    config.state(\.lastRotation, BindAccount.lastRotationMember).stored(.unlessDefault).shown(.unlessDefault)
  }

  private func checkPasswordSchema() throws(EngineError) {
    if directory.passwordSchema.isEmpty { throw .invalid("schema is required") }
    if PasswordSchema(rawValue: directory.passwordSchema) == nil {
      let names = PasswordSchema.allCases.map(\.rawValue).joined(separator: " ")
      throw .invalid("unsupported schema type \"\(directory.passwordSchema)\": must be one of [\(names)]")
    }
  }

  private func checkLength() throws(EngineError) {
    if passwordLength > 0, !directory.passwordPolicy.isEmpty {
      throw .invalid("cannot set both 'password_policy' and 'length'")
    }
    if passwordLength != 0, !Self.lengths.contains(passwordLength) {
      throw .invalid("length must be between \(Self.lengths.lowerBound) and \(Self.lengths.upperBound)")
    }
  }

  private func checkConnection() throws(EngineError) {
    _ = try directory.connectionSettings()
    if directory.bindName.isEmpty { throw .invalid("binddn is required: the name of the account that sets passwords") }
    if directory.account == nil { throw .invalid("bindpass is required: the password of binddn") }
  }

  /// Unlike in the auth method, the default depends on the kind of directory.
  var defaultUserAttribute: String {
    switch PasswordSchema(rawValue: directory.passwordSchema) {
    case .activeDirectory: "userPrincipalName"
    case .racf: "racfid"
    case .openldap, nil: "cn"
    }
  }

  func passwordSchema() throws(EngineError) -> PasswordSchema {
    guard let schema = PasswordSchema(rawValue: directory.passwordSchema) else {
      throw .invalid("unsupported schema type \"\(directory.passwordSchema)\"")
    }
    return schema
  }
}
