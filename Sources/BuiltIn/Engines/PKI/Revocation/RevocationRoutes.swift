internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import StorageAPI
internal import X509

private enum Fields {
  static let serial = Field.string("serial_number", "The serial number, as hexadecimal digits with colons or hyphens.")
  static let certificate = Field.string(
    "certificate", "The certificate in PEM instead, also if it was not stored. An issuer of this mount has signed it."
  ).asFreeText
  static let privateKey = Field.string(
    "private_key", "The private key of the certificate, in PEM.", required: true, secret: true
  ).asFreeText
}

extension PKIMount {
  static let revocationRoutes: [Route<PKIMount>] = [
    Route(
      "revoke", traits: .changesData, fields: [Fields.serial.description, Fields.certificate.description],
      summary: "Revoke a certificate",
      [.update: { engine, call in try engine.revoke(call) }]),
    Route(
      "revoke-with-key", traits: .changesData,
      fields: [Fields.serial.description, Fields.certificate.description, Fields.privateKey.description],
      summary: "Revoke a certificate as the holder of its key",
      help: "A policy can allow this path to everybody, because callers must have the certificate's private key.",
      [
        .update: { engine, call in
          let text = try call[Fields.privateKey] ?? ""
          guard !text.isEmpty else {
            throw EngineError.invalid("Must have private key to revoke via the /revoke-with-key path.")
          }
          return try engine.revoke(call, key: text)
        }
      ]),
    Route(
      "certs/revoked/", traits: .pureReads, summary: "The serial numbers of revoked certificates",
      [
        .list: { engine, _ in
          .keys(try engine.storage.list(PKIMount.revokedFolder).map(PKIMount.shownSerial))
        }
      ]),
  ]

  private func revoke(_ call: Call, key: String? = nil) throws -> Reply {
    let (certificate, issuer, isStored) = try certificateToRevoke(call)
    if let key { try Self.check(key, of: certificate) }
    return try revoke(certificate, issuer: issuer, storesCertificate: !isStored, for: call)
  }

  /// Revokes a certificate and returns what the API says about it. ACME clients get the same.
  func revoke(_ certificate: Certificate, issuer: Issuer?, storesCertificate: Bool, for call: Call) throws -> Reply {
    if let own = try authorities().issuers.first(where: { $0.certificate == certificate }) {
      if certificate.isSelfIssued {
        throw EngineError.invalid("adding issuer (id: \(own.id)) to its own CRL is not allowed")
      }
      if issuer?.keyID.isEmpty ?? true {
        throw EngineError.invalid(
          "this is the issuer \(own.id), and no revocation list of this mount can name it: revoke it at the authority "
            + "that signed it, and stop it here with issuer/\(own.id)/revoke")
      }
    }
    guard certificate.notAfter > call.now else {
      return .warning(
        "certificate with serial \(certificate.serialNumber.colonHex) already expired; refusing to add to CRL")
    }
    let revocation = try revoke(certificate, issuer: issuer, storesCertificate: storesCertificate, now: call.now)
    return .data([
      "revocation_time": .int(revocation.time.seconds), "revocation_time_rfc3339": .string(revocation.time.rfc3339),
      "state": "revoked",
    ])
  }

  private func certificateToRevoke(_ call: Call) throws -> (certificate: Certificate, issuer: Issuer?, isStored: Bool) {
    let serial = try call[Fields.serial] ?? ""
    let pem = try call[Fields.certificate] ?? ""
    if serial.isEmpty && pem.isEmpty {
      throw EngineError.invalid("The serial number or certificate to revoke must be provided.")
    }
    if !serial.isEmpty && !pem.isEmpty {
      throw EngineError.invalid("Must provide either the certificate or the serial to revoke; not both.")
    }
    if pem.isEmpty {
      guard let number = SerialNumber(hex: serial), let certificate = try certificate(number) else {
        throw EngineError.invalid("certificate with serial \(serial) not found.")
      }
      return (certificate, try authorities().issuer(of: certificate, verifies: false), true)
    }
    guard pem.utf8.count >= Self.shortestPEM else {
      throw EngineError.invalid(
        "provided certificate data was too short; perhaps a path was passed to the API rather than the contents of a "
          + "PEM file")
    }
    guard let certificate = try? Certificate.all(pem: pem).first else {
      throw EngineError.invalid("provided certificate could not be decoded")
    }
    return try presented(certificate)
  }

  /// A certificate that a client has sent: it counts only if an issuer of this mount has signed it.
  func presented(
    _ certificate: Certificate
  ) throws -> (certificate: Certificate, issuer: Issuer?, isStored: Bool) {
    guard let issuer = try authorities().issuer(of: certificate, verifies: true) else {
      throw EngineError.invalid(
        "unable to verify signature on presented cert from any present issuer in this mount; certificates from previous "
          + "CAs will need to have their issuing CA and key re-imported if revocation is necessary")
    }
    if let stored = try storedCertificate(certificate.serialNumber) {
      guard stored == certificate || stored.issuer != certificate.issuer else {
        throw EngineError.invalid("another certificate with this serial number is stored")
      }
      return (certificate, issuer, true)
    }
    return (certificate, issuer, false)
  }

  /// A stored certificate, or one of the issuers.
  private func certificate(_ serial: SerialNumber) throws -> Certificate? {
    try storedCertificate(serial)
      ?? authorities().issuers.first { $0.certificate.serialNumber == serial }?.certificate
  }

  /// Shorter texts are the names of files rather than their contents.
  private static let shortestPEM = 75

  private static func check(_ text: String, of certificate: Certificate) throws(EngineError) {
    guard text.utf8.count >= shortestPEM else {
      throw .invalid(
        "Provided data for private_key was too short; perhaps a path was passed to the API rather than the contents of a "
          + "PEM file?")
    }
    guard let key = try? AsymmetricKey(pem: SecretBytes(copying: text.utf8)) else {
      throw .invalid("the private key cannot be read: it must be in PEM, without a passphrase")
    }
    guard let expected = try? AsymmetricKey(subjectPublicKeyInfo: certificate.publicKey),
      key.hasSamePublicPart(as: expected)
    else { throw .invalid("provided private key does not match certificate's public key") }
  }
}
