internal import EngineAPI
internal import JSONText
internal import Primitives
internal import X509

/// Lists that say what each certificate contains, so that clients need not fetch and parse them all.
extension PKIMount {
  static let inventoryRoutes: [Route<PKIMount>] = [
    Route(
      "certs/detailed/", fields: KeyPage.fields,
      summary: "List stored certificates with their names, validity and revocation",
      help: """
        They come 1,000 at a time: pass the response's next as after until it is empty. The caller needs list on \
        this path.
        """,
      otherPaths: { _, _ in ["certs/"] }, [.list: { engine, call in try engine.describeCertificates(call) }]),
    Route(
      "issuers/detailed/", traits: .pureReads, summary: "List issuers with their names, validity and revocation",
      [.list: { engine, _ in try engine.describeIssuers() }]),
  ]

  private func describeCertificates(_ call: Call) throws -> Reply {
    let issuers = try authorities().issuers
    return try KeyPage(call, below: Self.certificatesFolder, in: storage).reply { key in
      guard let serial = SerialNumber(hex: key),
        let certificate = try storedCertificate(serial)
      else { return nil }
      let own = issuers.first { $0.certificate == certificate }
      var details = Self.details(certificate, revoked: try own?.revoked ?? revocation(of: serial)?.time)
      details["is_issuer"] = .bool(own != nil)
      return (serial.colonHex, details)
    }
  }

  private func describeIssuers() throws -> Reply {
    let authorities = try authorities()
    var info: JSONObject = [:]
    for issuer in authorities.issuers {
      var details = Self.details(issuer.certificate, revoked: issuer.revoked)
      details["issuer_name"] = .string(issuer.name)
      details["is_default"] = .bool(issuer.id == authorities.defaultIssuer)
      details["has_key"] = .bool(!issuer.keyID.isEmpty)
      details["is_self_issued"] = .bool(issuer.certificate.subject == issuer.certificate.issuer)
      info[issuer.id] = .object(details)
    }
    return .keys(authorities.issuers.map(\.id), info: info)
  }

  private static func details(_ certificate: Certificate, revoked: Timestamp?) -> JSONObject {
    let names = certificate.alternativeNames
    let addresses = names.ipAddresses.map(IPAddress.text)
    return [
      "serial_number": .string(certificate.serialNumber.colonHex),
      "common_name": .string(certificate.subject.commonName),
      "alt_names": .strings(names.dnsNames + addresses + names.emailAddresses + names.uris),
      "issuer": .string(certificate.issuer.commonName), "is_ca": .bool(certificate.isAuthority),
      "not_before": .string(certificate.notBefore.rfc3339), "not_after": .string(certificate.end.rfc3339),
      "revocation_time": revoked.map { .string($0.rfc3339) } ?? .null,
    ]
  }
}
