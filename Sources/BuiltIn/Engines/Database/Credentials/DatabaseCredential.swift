internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import X509

/// A credential in two forms: for the database and for the client.
struct DatabaseCredential: Sendable {
  var stored: UserCredential
  var responseData: JSONObject
  /// Whether its lifetime can be extended.
  var isRenewable = true
}

extension DatabaseCredential {
  init(username: String, password: SecretBytes) {
    let text = password.withBytes { String(decoding: $0, as: UTF8.self) }
    self.init(stored: .password(password), responseData: ["username": .string(username), "password": .string(text)])
  }
}

extension DatabaseMount {
  /// - Parameter end: when the database starts to reject the user.
  func makeCredential(
    _ settings: GenerationSettings, username: String, connection: ConnectionRecord, now: Timestamp, until end: Timestamp
  ) throws -> DatabaseCredential {
    switch settings {
    case .password(let policy):
      return DatabaseCredential(username: username, password: try newPassword(policy: policy, connection: connection))
    case .clientCertificate(let settings):
      return try makeCertificate(settings, username: username, now: now, until: end)
    case .rsaPrivateKey:
      throw EngineError.invalid("unsupported credential_type: \"\(settings.type.rawValue)\"")
    }
  }

  /// Tolerates differences between clocks.
  private static let leeway = TimeSpan.seconds(30)

  private func makeCertificate(
    _ settings: ClientCertificateSettings, username: String, now: Timestamp, until end: Timestamp
  ) throws -> DatabaseCredential {
    let authority = try settings.authority()
    if authority.hasExpired(at: now) { throw EngineError.invalid("the role's ca_cert has expired") }
    let key = try AsymmetricKey.generate(settings.key)
    let certificate = try authority.clientCertificate(
      commonName: username, key: key, hash: settings.hash, from: now - Self.leeway, until: end, random: context.random)
    let keyText = try key.privatePEM().withBytes { String(decoding: $0, as: UTF8.self) }
    return DatabaseCredential(
      stored: .certificate,
      responseData: [
        "username": .string(username), "client_certificate": .string(certificate), "private_key": .string(keyText),
        "private_key_type": .string(settings.keyType),
      ],
      // A certificate contains its expiration time, so a renewal cannot extend it.
      isRenewable: false)
  }
}
