internal import ACME
package import EngineAPI
package import JSONText
internal import Primitives
package import VaultRecords
internal import X509

extension PKI {
  /// Converts issuers, keys, certificates and revocations of a Vault's mount. Settings and roles go through the API.
  package static func migrate(_ folder: VaultFolder, into converted: ConvertedData) throws {
    var authorities = try Authorities(vault: folder) { id, der in
      try converted.put(PKIMount.privateKeyKey(id), der)
      converted.count("private keys of issuers")
    }
    authorities.changed = Timestamp(seconds: 0)
    try converted.put(PKIMount.authoritiesKey, authorities.encoded)
    converted.count("issuers", authorities.issuers.count)

    try folder.folder("certs/").forEach { name, der in
      guard let certificate = try? Certificate(der: der) else {
        return converted.note("the certificate \(name) cannot be read, so it was left out")
      }
      try converted.put(PKIMount.certificateKey(certificate.serialNumber), der)
      converted.count("certificates")
    }
    try folder.folder("revoked/").forEachObject { name, record in
      guard let der = record["certificate_bytes"]?.stringValue.flatMap({ try? Base64.decode($0) }),
        let certificate = try? Certificate(der: der)
      else { throw VaultDataError.damaged("the revocation of the certificate \(name) cannot be read") }
      let time =
        record["revocation_time_utc"]?.vaultTime ?? Timestamp(seconds: record["revocation_time"]?.int64Value ?? 0)
      let issuer = authorities.findIssuer(record["issuer_id"]?.stringValue ?? "")
      for (key, value) in PKIMount.revocationRecords(of: certificate, issuer: issuer, at: time) {
        try converted.put(key, value)
      }
      converted.count("revoked certificates")
    }
    try listRevokedIssuers(folder, authorities, into: converted)
    try continueCRLNumbers(folder, authorities, into: converted)
    try migrateExternalAccounts(folder, into: converted)
  }

  /// Stores a write to `config/acme`. Its roles and issuers may have been deleted since, so only their use checks them.
  package static func migrateACMESettings(_ call: Call, into converted: ConvertedData) throws {
    try converted.put(PKIMount.acmeSettingsKey, try ACMESettings(from: call).encoded)
  }

  /// Vault has no record of the revocation of an issuer whose certificate was signed elsewhere, but lists it.
  private static func listRevokedIssuers(
    _ folder: VaultFolder, _ authorities: Authorities, into converted: ConvertedData
  ) throws {
    for issuer in authorities.issuers {
      let certificate = issuer.certificate
      guard let time = issuer.revoked, !certificate.isSelfIssued,
        try folder.value("revoked/" + certificate.serialNumber.hyphenHex) == nil,
        let parent = authorities.issuer(of: certificate, verifies: true)
      else { continue }
      for (key, value) in PKIMount.revocationRecords(of: certificate, issuer: parent, at: time) {
        try converted.put(key, value)
      }
    }
  }

  /// Clients ignore a CRL with a lower number than that of the last one.
  private static func continueCRLNumbers(
    _ folder: VaultFolder, _ authorities: Authorities, into converted: ConvertedData
  ) throws {
    for issuer in authorities.issuers {
      var last: Int64 = 0
      for lists in ["crls/config", "unified-crls/config"] {
        let record = try folder.json(lists)
        guard let list = record?["issuer_id_crl_map"]?[issuer.id]?.stringValue else { continue }
        last = max(last, record?["crl_number_map"]?[list]?.int64Value ?? 0)
      }
      if last > 0 {
        try converted.put(AuthorityFolder.of(issuer.certificate) + PKIMount.listNumber, Array(String(last).utf8))
      }
    }
  }

  /// Keys for ACME clients that have not created their account yet.
  private static func migrateExternalAccounts(_ folder: VaultFolder, into converted: ConvertedData) throws {
    try folder.folder("acme/eab/").forEachObject { id, record in
      guard let key = record["private-bytes"]?.stringValue.flatMap({ try? Base64.decode($0) }) else { return }
      var external = ExternalAccount(
        id: id, directory: record["acme-directory"]?.stringValue ?? "acme/",
        created: Timestamp(seconds: record["created-on"]?.vaultTime?.seconds ?? 0)
      ).description
      external["key"] = .string(Base64.encode(key, alphabet: .url, padded: false))
      try converted.put(ACMEKeys.external + id, JSONText(external).bytes)
      converted.count("external ACME accounts")
    }
    let hasAccounts = try folder.folder("acme/accounts/").count() > 0
    if hasAccounts { converted.note("ACME clients create a new account when they next renew their certificate") }
  }

  /// The kind and the data of a lease for a certificate.
  package static func lease(vault data: JSONObject) -> (kind: String, data: JSONObject)? {
    data["serial_number"].map { (IssuedCertificate.leaseKind, ["serial_number": $0]) }
  }
}
