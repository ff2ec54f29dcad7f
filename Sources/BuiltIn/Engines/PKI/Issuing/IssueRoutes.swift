internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import X509

extension PKIMount {
  static let issueRoutes: [Route<PKIMount>] =
    ["issue/{role}", "issuer/{issuer_ref}/issue/{role}"].map { pattern in
      Route(
        pattern, traits: [.nonBlocking, .keepsConfiguration],
        fields: [IssueFields.role.description, IssueFields.issuer.description, IssueFields.keyFormat.description]
          + IssueFields.requested + IssueFields.output,
        summary: "Generate a key and issue a certificate",
        help: "The private key is returned and not stored.",
        otherPaths: { engine, call in try engine.pathsOfRole(call, "issue") },
        [.update: { engine, call in try engine.issue(call) }])
    }
    + ["sign/{role}", "issuer/{issuer_ref}/sign/{role}"].map { pattern in
      Route(
        pattern, traits: [.nonBlocking, .keepsConfiguration],
        fields: [IssueFields.role.description, IssueFields.issuer.description, IssueFields.request.description]
          + IssueFields.requested + IssueFields.output,
        summary: "Issue a certificate for a certificate request",
        help: "Names come from the request unless the role says otherwise. Everything else follows from the role.",
        otherPaths: { engine, call in try engine.pathsOfRole(call, "sign") },
        [.update: { engine, call in try engine.sign(call) }])
    }

  private func issue(_ call: Call) throws -> Reply {
    let role = try existingRole(named: call.capture("role")).rendered(call)
    if role.keyType == "any" {
      throw EngineError.invalid("role key type \"any\" not allowed for issuing certificates, only signing")
    }
    let format = try CertificateFormat(call)
    let request = try LeafRequest(call)
    // Check the request before generating a key, which can take long.
    _ = try LeafConstraints(request, role: role)
    let signer = try signer(issuerReference(call, role))
    let kind = try KeyKind.of(type: role.keyType, bits: role.keyBits)
    let key = try Self.generate(kind)
    let issued = try issue(
      request, publicKey: try key.subjectPublicKeyInfo(), role: role, signer: signer, try IssueFields.lifetime(call),
      now: call.now)
    return try reply(issued, key: key, call, role: role, format)
  }

  private func sign(_ call: Call) throws -> Reply {
    let role = try existingRole(named: call.capture("role")).rendered(call)
    let format = try CertificateFormat(call)
    let certificateRequest = try CertificateSigningRequest(call)
    try certificateRequest.check(for: role)
    var request = try LeafRequest(call)
    request.take(from: certificateRequest, role: role)
    var issued = try issue(
      request, publicKey: certificateRequest.publicKey, role: role, signer: try signer(issuerReference(call, role)),
      try IssueFields.lifetime(call), now: call.now)
    issued.warnings += try LeafRequest.ignoredFields(call, role: role)
    return try reply(issued, key: nil, call, role: role, format)
  }

  /// The path decides, then the role.
  func issuerReference(_ call: Call, _ role: PKIRole) -> String {
    let reference = call.capture("issuer_ref")
    return reference.isEmpty ? role.issuer : reference
  }

  /// RSA keys take long, and other requests should not wait for them.
  static func generate(_ kind: AsymmetricKey.Kind) throws -> AsymmetricKey {
    if case .rsa = kind { return try Blocking.run { try AsymmetricKey.generate(kind) } }
    return try AsymmetricKey.generate(kind)
  }

  /// The response with a leaf certificate.
  func reply(
    _ issued: IssuedCertificate, key: AsymmetricKey?, _ call: Call, role: PKIRole, _ format: CertificateFormat
  ) throws -> Reply {
    var data = JSONObject()
    if let authority = issued.chain.first {
      data["authority_key_id"] = .string(Hex.pairs(authority.subjectKeyID, separator: ":"))
      data["issuing_ca"] = .string(format.text(authority))
    }
    let removesRoots = try call[IssueFields.removesRoots] ?? false
    let chain = issued.chain.filter { !removesRoots || !$0.isSelfIssued }.map { format.text($0) }
    if !chain.isEmpty { data["ca_chain"] = .strings(chain) }
    data["certificate"] = .string(try format.text("CERTIFICATE", issued.der, key: key, chain: issued.chain))
    data["expiration"] = .int(issued.notAfter.seconds)
    data["serial_number"] = .string(issued.serialNumber.colonHex)
    if let key {
      data["private_key"] = .string(try format.text(key, isPKCS8: try call[IssueFields.keyFormat] == "pkcs8"))
      data["private_key_type"] = .string(key.kind.typeName)
    }
    var reply = Reply.data(data, warnings: issued.warnings)
    if role.hasLease {
      let ttl = TimeSpan.seconds((issued.notAfter.timestamp - call.now).seconds)
      reply.lease = LeaseRequest(
        kind: IssuedCertificate.leaseKind, internalData: ["serial_number": .string(issued.serialNumber.colonHex)],
        ttl: ttl, maxTTL: ttl, renewable: false)
    }
    return reply
  }
}
