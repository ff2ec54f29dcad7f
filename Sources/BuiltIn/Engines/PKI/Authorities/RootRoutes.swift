internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import X509

extension PKIMount {
  private static let rootFields = [
    [AuthorityFields.kind.description, AuthorityFields.issuerName.description], AuthorityFields.newKey,
    AuthorityFields.signature, AuthorityFields.names, AuthorityFields.certificate, AuthorityFields.output,
  ].flatMap { $0 }

  private static let generatingNames: [RoutePattern] = ["root/generate/{exported}", "issuers/generate/root/{exported}"]

  static let rootRoutes: [Route<PKIMount>] =
    generatingNames.routes { pattern, others in
      Route(
        pattern, otherNames: others + ["root/rotate/{exported}"], fields: rootFields,
        summary: "Generate a self-signed authority",
        help: "Earlier issuers stay. The first issuer of a mount is its default.",
        otherPaths: { engine, call in try engine.pathsOfExistingKey(call) },
        [.update: { engine, call in try engine.generateRoot(call, name: try call[AuthorityFields.issuerName] ?? "") }])
    } + [
      Route(
        "root/rotate/{exported}", otherNames: generatingNames, fields: rootFields, summary: "Generate the next root",
        help: "The new issuer gets the name next. root/replace makes it the default.",
        otherPaths: { engine, call in try engine.pathsOfExistingKey(call) },
        [
          .update: { engine, call in
            var name = try call[AuthorityFields.issuerName] ?? ""
            if name.isEmpty, try engine.authorities().findIssuer("next") == nil { name = "next" }
            return try engine.generateRoot(call, name: name)
          }
        ]),
      Route(
        "root", traits: .sudo, summary: "Delete all issuers and keys",
        otherPaths: { engine, _ in try engine.pathsOfAllAuthorities() },
        [
          .delete: { engine, _ in
            try engine.changeAuthorities { authorities, transaction in
              authorities.issuers = []
              authorities.keys = []
              authorities.defaultIssuer = ""
              authorities.defaultKey = ""
              transaction.deletePrefix(PKIMount.privateKeyKey(""))
            }
            engine.cachedKeys.withLock { $0 = [:] }
            return .warning(
              "All issuers and keys were deleted. To delete single ones, use DELETE on issuer/REF and key/REF.")
          }
        ]),
    ]

  private func generateRoot(_ call: Call, name: String) throws -> Reply {
    let format = try CertificateFormat(call)
    let request = try AuthorityRequest(call)
    let settings = context.settings()
    var lifetime = try Lifetime(
      request.lifetime,
      Lifetime.Limits(defaultTTL: settings.defaultTTL, maxTTL: settings.maxTTL, notBefore: request.notBefore),
      now: call.now)
    // The maximum of the mount is a limit here, and no surprise.
    lifetime.warnings = []
    try authorities().checkNew(issuerName: name)
    let choice = try chooseKey(call, kind: call.capture("exported"))
    let id = context.random.uuid()
    let addresses = try authorities().resolvedAddresses(issuerID: id, own: nil)

    let publicKey = choice.entry.publicKey
    var extensions = StandardExtensions(publicKey: publicKey)
    extensions.keyUsage = request.keyUsage
    extensions.basicConstraints = .basicConstraints(isAuthority: true, pathLength: request.pathLength)
    extensions.names = request.names
    extensions.subjectIsEmpty = request.subject.isEmpty
    extensions.nameConstraints = request.constraints
    let bits = try call[AuthorityFields.signatureBits] ?? 0
    guard
      let algorithm = SignatureAlgorithm(
        for: choice.key.kind, bits: Int(clamping: bits), usesPSS: try call[AuthorityFields.usesPSS] ?? false)
    else {
      throw EngineError.invalid(
        "unsupported hash signature algorithm for keyType \(choice.key.kind.typeName): \(bits)")
    }
    let subject = request.subject.der
    let content = CertificateContent(
      serialNumber: .random(context.random), issuer: subject, subject: subject, notBefore: lifetime.notBefore,
      notAfter: lifetime.notAfter, publicKey: publicKey, extensions: extensions.list(addresses))
    let certificate = try Certificate(der: try content.signed(by: choice.key, algorithm))
    var issuer = Issuer(id: id, name: name, certificate: certificate, keyID: choice.entry.id)
    issuer.revocationAlgorithm = algorithm

    var warnings = try changeAuthorities { authorities, transaction in
      try authorities.checkNew(issuerName: name)
      try Self.store(choice, &authorities, &transaction)
      authorities.add(issuer)
      transaction.put(Self.certificateKey(certificate.serialNumber), certificate.der)
      return authorities.addressWarnings()
    }
    if request.pathLength == 0 { warnings.append(AuthorityRequest.zeroPathWarning) }
    if request.subject.commonName.isEmpty {
      warnings.append("The certificate has no common name. Some programs need one to show or find the authority.")
    }

    var data: JSONObject = [
      "certificate": .string(try format.text("CERTIFICATE", certificate.der, key: choice.exportedKey, chain: [])),
      "expiration": .int(lifetime.notAfter.seconds), "issuer_id": .string(id), "issuer_name": .string(name),
      "issuing_ca": .string(format.text(certificate)), "key_id": .string(choice.entry.id),
      "key_name": .string(choice.entry.name), "serial_number": .string(certificate.serialNumber.colonHex),
    ]
    try data.add(choice, call, format)
    return .data(data, warnings: warnings)
  }
}

extension KeyChoice {
  /// The key, if the response contains it.
  var exportedKey: AsymmetricKey? { isExported ? key : nil }
}

extension JSONObject {
  /// Adds the private key if the client requested it.
  mutating func add(_ choice: KeyChoice, _ call: Call, _ format: CertificateFormat) throws {
    guard let key = choice.exportedKey else { return }
    self["private_key"] = .string(try format.text(key, isPKCS8: try call[IssueFields.keyFormat] == "pkcs8"))
    self["private_key_type"] = .string(key.kind.typeName)
  }
}
