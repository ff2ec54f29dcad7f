internal import JSONText
internal import LoginMFA
internal import OneTimePasswords
internal import Primitives
internal import Protobuf
internal import SecretMemory
internal import StorageAPI
internal import VaultData
internal import VaultRecords

/// Converts second factors: methods, the logins that need them, and the keys in people's apps.
struct MFAConverter {
  let vault: OpenedVault
  let identities: IdentityConverter
  let methods: MFAStore
  let enrolments: EnrolmentStore

  static func enforcements(in vault: OpenedVault) throws -> [LoginEnforcement] {
    var all: [LoginEnforcement] = []
    try vault.forEach(below: "sys/login-mfa/enforcement/") { id, value in
      let message = try ProtobufMessage(value)
      var enforcement = LoginEnforcement(id: message.text(8).isEmpty ? id : message.text(8), name: message.text(1))
      enforcement.methodIDs = message.texts(3)
      enforcement.mountAccessors = message.texts(4)
      enforcement.mountTypes = message.texts(5)
      enforcement.groupIDs = message.texts(6)
      enforcement.entityIDs = message.texts(7)
      all.append(enforcement)
    }
    return all
  }

  func convert(into report: MigrationReport) throws {
    try vault.forEach(below: "sys/login-mfa/method/") { _, value in
      let message = try ProtobufMessage(value)
      let method = try MFAMethod(vault: message)
      if method.kind != .totp {
        let name = method.name.isEmpty ? method.id : method.name
        report.note(
          "logins that need the second factor \(name) (\(method.kind.rawValue)) are refused until an administrator "
            + "changes their enforcement")
      }
      try methods.put(method)
      report.count("methods for second factors")
    }
    for enforcement in try Self.enforcements(in: vault) {
      if enforcement.methodIDs.contains(where: { methods.method(id: $0) == nil }) {
        throw MigrationError(
          "the enforcement \(report.namespace)\(enforcement.name) needs a second factor that is not in its namespace: "
            + "change it on the old server first")
      }
      try methods.put(enforcement)
      report.count("enforcements of second factors")
    }
    // Vault keeps the key of a destroyed second factor, so only the entities tell which ones are valid.
    try identities.forEachEnrolment { entityID, methodID, settings in
      guard methods.method(id: methodID)?.kind == .totp else { return }
      let name = methodID + "/" + entityID
      guard let key = try vault.json("sys/mfa/totpkeys/" + name)?["key"]?.stringValue,
        let secret = try? Base32.decode(key)
      else { return report.note("a person has to enrol again for a second factor: \(name)") }
      let enrolment = Enrolment(
        key: OneTimePasswordKey(secret: SecretBytes(copying: secret), parameters: .init(vault: settings)))
      if try enrolments.add(enrolment, entityID: entityID, methodID: methodID) {
        report.count("second factors of people")
      }
    }
  }
}

extension OneTimePasswordParameters {
  /// Methods and enrolments have the same fields for these.
  fileprivate init(vault stored: ProtobufMessage?) {
    let algorithms: [Algorithm] = [.sha1, .sha256, .sha512]
    let algorithm = Int(clamping: stored?.int(3) ?? 0)
    self.init(
      algorithm: algorithms.indices.contains(algorithm) ? algorithms[algorithm] : .sha1,
      digits: stored?.int(4) == 8 ? .eight : .six, period: .seconds(max(1, stored?.int(2) ?? 30)),
      skew: stored?.int(5) == 0 ? Skew.none : .one)
  }
}

extension MFAMethod {
  fileprivate init(vault message: ProtobufMessage) throws {
    let id = message.text(3)
    let name = message.text(2)
    switch message.text(1) {
    case "totp":
      let stored = try message.message(6)
      var settings = TOTPSettings()
      settings.issuer = stored?.text(1) ?? ""
      settings.parameters = OneTimePasswordParameters(vault: stored)
      // A method that is older than a setting has a zero for it.
      if let size = stored?.int(6), size > 0 { settings.keySize = size }
      settings.qrSize = stored?.int(7) ?? settings.qrSize
      if let attempts = stored?.int(8), attempts > 0 { settings.maxAttempts = attempts }
      self.init(id: id, name: name, settings: .totp(settings))
    // This program asks none of these services, so their settings are of no use. Logins that need them are refused.
    case "duo": self.init(id: id, name: name, settings: .duo(DuoSettings()))
    case "okta": self.init(id: id, name: name, settings: .okta(OktaSettings()))
    case "pingid": self.init(id: id, name: name, settings: .pingID(PingIDSettings()))
    default: throw VaultDataError.unsupported("the method \(id) for second factors has an unknown type")
    }
  }
}
