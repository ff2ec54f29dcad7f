internal import EngineAPI
internal import Primitives
internal import StorageAPI
internal import X509

/// When a certificate was revoked, and whose CRL names it.
struct Revocation: Record, Equatable {
  var time: Timestamp = Timestamp(seconds: 0)
  /// The ID of the issuer; empty if it was not in the mount.
  var issuerID: String = ""
  /// The `AuthorityFolder` of the issuer.
  var folder: String = ""
  /// When the certificate ends. The certificate itself may not be stored any more.
  var certificateEnds: Timestamp = Timestamp(seconds: 0)

  static let schema: RecordSchema<Revocation> = RecordSchema("a revoked certificate", times: .rfc3339) { revocation in
    revocation.state(\.time, "time").essential()
    revocation.state(\.issuerID, "issuer")
    revocation.state(\.folder, "folder")
    revocation.state(\.certificateEnds, "not_after").essential()
  }
}

extension Revocation {
  /// - Parameter issuer: nil if it is not in the mount any more.
  fileprivate init(of certificate: Certificate, issuer: Issuer?, at time: Timestamp) {
    self.init(
      time: time, issuerID: issuer?.id ?? "",
      folder: issuer.map { AuthorityFolder.of($0.certificate) } ?? AuthorityFolder.ofMissingIssuer(certificate),
      certificateEnds: certificate.notAfter)
  }
}

extension PKIMount {
  static let revokedFolder = "revoked/"
  static func revokedKey(_ serial: SerialNumber) -> String { revokedFolder + serial.hyphenHex }

  /// Nil if the certificate is not revoked.
  func revocation(of serial: SerialNumber) throws -> Revocation? {
    try storage.get(Self.revokedKey(serial)).map { try Revocation(encoded: $0.bytes) }
  }

  /// Imported authorities count their certificates, so two of them can have used one number.
  func furtherRevocation(of serial: SerialNumber, in folder: String) -> StoredRecord<Revocation> {
    StoredRecord(storage, "also-revoked/" + folder + serial.hyphenHex)
  }

  /// Revokes a certificate of this mount, with one commit. Returns the first revocation if it already is revoked.
  /// - Parameters:
  ///   - issuer: nil if it is not in the mount any more.
  ///   - storesCertificate: for certificates that were not stored when they were issued.
  func revoke(
    _ certificate: Certificate, issuer: Issuer?, storesCertificate: Bool = false, now: Timestamp
  ) throws -> Revocation {
    let serial = certificate.serialNumber
    let revocation = Revocation(of: certificate, issuer: issuer, at: now)
    let stored = try storage.transaction { transaction in
      if let earlier = try transaction.get(Self.revokedKey(serial)) {
        let first = try Revocation(encoded: earlier)
        if first.folder == revocation.folder || first.issuerID.isEmpty || issuer == nil { return first }
        let second = furtherRevocation(of: serial, in: revocation.folder)
        if let known = try second.get(in: &transaction) { return known }
        for (key, value) in Self.records(of: revocation, certificate) {
          transaction.put(key == Self.revokedKey(serial) ? second.key : key, value)
        }
        return revocation
      }
      for (key, value) in Self.records(of: revocation, certificate) { transaction.put(key, value) }
      if storesCertificate { transaction.put(Self.certificateKey(serial), certificate.der) }
      return revocation
    }
    crlCache.noteRevocation()
    context.report(ChangeEvent("pki/revoke", path: "revoke", dataPath: "cert/" + serial.colonHex))
    return stored
  }

  /// The records of a revocation that took place elsewhere.
  static func revocationRecords(
    of certificate: Certificate, issuer: Issuer?, at time: Timestamp
  ) -> [(key: String, value: [UInt8])] {
    records(of: Revocation(of: certificate, issuer: issuer, at: time), certificate)
  }

  private static func records(
    of revocation: Revocation, _ certificate: Certificate
  ) -> [(key: String, value: [UInt8])] {
    let serial = certificate.serialNumber
    let entry = RevokedEntry(serial: serial, revoked: revocation.time, notAfter: certificate.notAfter)
    return [
      (revokedKey(serial), revocation.encoded),
      (revocation.folder + RevocationIndex.newFolder + serial.hyphenHex, entry.encoded),
    ]
  }

  /// Revokes the certificate of a lease.
  func revokeLeased(_ serial: String) throws {
    guard let serial = SerialNumber(hex: serial), let certificate = try storedCertificate(serial),
      certificate.notAfter > context.clock.now()
    else { return }
    _ = try revoke(
      certificate, issuer: try authorities().issuer(of: certificate, verifies: false), now: context.clock.now())
  }
}
