internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import X509

private enum Fields {
  static let serial = Field.string("serial", "The serial number in hexadecimal notation, with colons or hyphens.")
}

extension PKIMount {
  static let certificateRoutes: [Route<PKIMount>] = [
    Route(
      "certs/", traits: .pureReads, summary: "The serial numbers of stored certificates",
      [
        .list: { engine, _ in .keys(try engine.storedSerials(limit: .max).map(PKIMount.shownSerial)) }
      ]),
    issuerRead("cert/ca", "The default issuer's certificate") { engine, _ in
      .data(PKIMount.members(try engine.authorities().issuer("default").certificate))
    },
    issuerRead("cert/ca/raw", "The default issuer's certificate in DER") { engine, _ in
      try engine.raw(engine.defaultCertificate(), isPEM: false)
    },
    issuerRead("cert/ca/raw/pem", "The default issuer's certificate in PEM") { engine, _ in
      try engine.raw(engine.defaultCertificate(), isPEM: true)
    },
    issuerRead("cert/ca_chain", "The default issuer's certificate and its chain") { engine, _ in
      let authorities = try engine.authorities()
      let issuer = try authorities.issuer("default")
      var members = PKIMount.members(issuer.certificate)
      let chain = authorities.chain(of: issuer).map { CertificateFormat.pem.text($0) }.joined(separator: "\n")
      members["ca_chain"] = .string(chain)
      members["certificate"] = .string(chain)
      return .data(members)
    },
    issuerRead("ca", "The default issuer's certificate in DER") { engine, _ in
      try engine.raw(engine.defaultCertificate(), isPEM: false)
    },
    issuerRead("ca/pem", "The default issuer's certificate in PEM") { engine, _ in
      try engine.raw(engine.defaultCertificate(), isPEM: true)
    },
    issuerRead("ca_chain", "The default issuer's certificate and its chain in PEM") { engine, _ in
      let authorities = try engine.authorities()
      guard let issuer = authorities.findIssuer("default") else { return Reply(.none, status: 204) }
      let chain = authorities.chain(of: issuer).map { CertificateFormat.pem.text($0) }.joined(separator: "\n")
      return Reply(.raw(contentType: derType, Array(chain.utf8)))
    },
    issuerRead("issuer/{issuer_ref}/json", "An issuer's certificate and its chain", [IssuerFields.issuer.description]) {
      engine, call in
      let authorities = try engine.authorities()
      let issuer = try authorities.issuer(call.capture("issuer_ref"))
      return .data([
        "ca_chain": .strings(authorities.chain(of: issuer).map(\.pem)), "certificate": .string(issuer.certificate.pem),
        "issuer_id": .string(issuer.id), "issuer_name": .string(issuer.name),
      ])
    },
    issuerRead("issuer/{issuer_ref}/der", "An issuer's certificate in DER", [IssuerFields.issuer.description]) {
      engine, call in
      try engine.raw(engine.authorities().issuer(call.capture("issuer_ref")).certificate, isPEM: false)
    },
    issuerRead("issuer/{issuer_ref}/pem", "An issuer's certificate in PEM", [IssuerFields.issuer.description]) {
      engine, call in
      let authorities = try engine.authorities()
      let reference = call.capture("issuer_ref")
      // Terraform's provider asks here whether the issuer with an ID was deleted.
      let isID = reference.utf8.count == 36 && PKIMount.isID(reference)
      let issuer = isID ? try authorities.issuerForRead(reference) : try authorities.issuer(reference)
      return engine.raw(issuer.certificate, isPEM: true)
    },
    publicRead("cert/{serial:any}", "A certificate and whether it is revoked", [Fields.serial.description]) {
      engine, call in
      guard let certificate = try engine.certificate(call) else { return .none }
      var members = PKIMount.members(certificate)
      if let revocation = try engine.revocation(of: certificate.serialNumber) {
        members["revocation_time"] = .int(revocation.time.seconds)
        members["revocation_time_rfc3339"] = .string(revocation.time.rfc3339)
        if !revocation.issuerID.isEmpty { members["issuer_id"] = .string(revocation.issuerID) }
      }
      return .data(members)
    },
    publicRead("cert/{serial:any}/raw", "A certificate in DER", [Fields.serial.description]) { engine, call in
      try engine.raw(engine.certificate(call), isPEM: false)
    },
    publicRead("cert/{serial:any}/raw/pem", "A certificate in PEM", [Fields.serial.description]) { engine, call in
      try engine.raw(engine.certificate(call), isPEM: true)
    },
  ]

  /// A route about issuers. Clients with a current copy get none.
  private static func issuerRead(
    _ pattern: RoutePattern, _ summary: String, _ fields: [FieldDescription] = [],
    _ handler: @escaping Route<PKIMount>.Handler
  ) -> Route<PKIMount> {
    publicRead(pattern, summary, fields) { engine, call in
      let authorities = try engine.authorities()
      if !authorities.issuers.isEmpty, call.hasCopy(since: authorities.changed) { return .notModified }
      return try handler(engine, call)
    }
  }

  /// A route without a token: everybody may know certificates.
  private static func publicRead(
    _ pattern: RoutePattern, _ summary: String, _ fields: [FieldDescription] = [],
    _ handler: @escaping Route<PKIMount>.Handler
  ) -> Route<PKIMount> {
    Route(pattern, traits: [.unauthenticated, .pureReads], fields: fields, summary: summary, [.read: handler])
  }

  private static let derType = "application/pkix-cert"
  private static let pemType = "application/pem-certificate-chain"

  private func defaultCertificate() throws -> Certificate? { try authorities().findIssuer("default")?.certificate }

  private func certificate(_ call: Call) throws -> Certificate? {
    let text = call.capture("serial")
    guard let serial = SerialNumber(hex: text) else {
      // Other texts name CRLs and the like that do not exist.
      if text.utf8.allSatisfy({ Hex.value($0) != nil || ":-".utf8.contains($0) }) { return nil }
      throw EngineError.notFound("unsupported path")
    }
    return try storedCertificate(serial)
  }

  private static func members(_ certificate: Certificate) -> JSONObject {
    var members: JSONObject = [
      "certificate": .string(CertificateFormat.pem.text(certificate)), "revocation_time": 0,
      "revocation_time_rfc3339": "",
    ]
    if !certificate.authorityKeyID.isEmpty {
      members["authority_key_id"] = .string(Hex.pairs(certificate.authorityKeyID, separator: ":"))
    }
    return members
  }

  /// The certificate as a body of its own; no content if there is none.
  private func raw(_ certificate: Certificate?, isPEM: Bool) -> Reply {
    guard let certificate else { return Reply(.none, status: 204) }
    return isPEM
      ? Reply(.raw(contentType: Self.pemType, Array(CertificateFormat.pem.text(certificate).utf8)))
      : Reply(.raw(contentType: Self.derType, certificate.der))
  }
}
