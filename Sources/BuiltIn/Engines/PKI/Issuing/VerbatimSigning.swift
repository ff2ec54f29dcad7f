internal import Cryptography
internal import EngineAPI
internal import Primitives
internal import X509

private enum Fields {
  static let keyUsage = Field.commaStrings("key_usage", "Key usages, instead of those in the certificate request.")
  static let purposes = Field.commaStrings("ext_key_usage", "Extended key usages, instead of those in the request.")
  static let purposeIDs = Field.commaStrings("ext_key_usage_oids", "Extended key usages as object identifiers.")
}

extension PKIMount {
  static let verbatimRoutes: [Route<PKIMount>] =
    [
      "sign-verbatim", "sign-verbatim/{role}", "issuer/{issuer_ref}/sign-verbatim",
      "issuer/{issuer_ref}/sign-verbatim/{role}",
    ].map { pattern in
      Route(
        pattern,
        fields: [
          IssueFields.role.description, IssueFields.issuer.description, IssueFields.request.description,
          Fields.keyUsage.description, Fields.purposes.description, Fields.purposeIDs.description,
        ] + AuthorityFields.signature + IssueFields.requested + IssueFields.output,
        summary: "Issue a certificate with everything that the certificate request contains",
        help: """
          Without a role, nothing checks the names: allow that path only to those who may get any certificate. A role \
          decides about the lifetime, the issuer and the storage. It also checks the names if it has \
          `allowed_domains`, and the key and the usages where its rules differ from the defaults. All else, such as \
          the organization, is copied.
          """,
        otherPaths: { engine, call in try engine.pathsOfVerbatimSigning(call) },
        [.update: { engine, call in try engine.signVerbatim(call) }])
    }

  private func signVerbatim(_ call: Call) throws -> Reply {
    let name = call.capture("role")
    // Ignoring it would drop the role's limits, and using it would give the role's issuer without a policy for it.
    if name.isEmpty, try !(call[IssueFields.role] ?? "").isEmpty {
      throw EngineError.invalid("name the role in the path, as sign-verbatim/ROLE")
    }
    var role = name.isEmpty ? PKIRole.anyNames : try existingRole(named: name)
    role.signatureBits = try call[AuthorityFields.signatureBits] ?? role.signatureBits
    role.usesPSS = try call[AuthorityFields.usesPSS] ?? role.usesPSS
    let format = try CertificateFormat(call)
    let request = try CertificateSigningRequest(call)
    try role.rendered(call).checkVerbatim(request, listsDomains: role.domains.domains.contains { !$0.isEmpty })
    guard !request.asksForAuthority else {
      throw EngineError.invalid("refusing to accept CSR with Basic Constraints extension setting isCA=true")
    }
    let signer = try signer(name.isEmpty ? try issuerInPath(call) : issuerReference(call, role))
    var lifetime = try Lifetime(try IssueFields.lifetime(call), limits(of: role), now: call.now)
    try lifetime.fit(signer.issuer.lifetime, signer.issuer.leafNotAfter, now: call.now)

    var extensions = StandardExtensions(publicKey: request.publicKey)
    let (keyUsage, purposes) = try Self.requestedUsages(call)
    let usualUsage = call.has(Fields.keyUsage) ? [] : UsageNames.keyUsage(PKIRole().keyUsage)
    extensions.keyUsage = keyUsage.isEmpty ? role.chosenKeyUsage ?? usualUsage : keyUsage
    extensions.purposes = purposes.isEmpty ? role.chosenPurposes ?? [] : purposes
    extensions.authorityKeyID = signer.issuer.certificate.subjectKeyID
    lifetime.warnings += signer.warnings(purposes: extensions.purposes, now: call.now)
    var list = extensions.list(signer.addresses)
    typealias ID = CertificateExtension.TypeID
    list.take(
      from: request, except: (keyUsage.isEmpty ? [] : [ID.keyUsage]) + (purposes.isEmpty ? [] : [ID.extendedKeyUsage]))
    var issued = try signer.sign(
      subject: request.subject.der, publicKey: request.publicKey, lifetime: lifetime, extensions: list,
      try signer.algorithm(bits: role.signatureBits, usesPSS: role.usesPSS), random: context.random)
    try signer.verify(issued.der)
    if role.chosenKeyUsage != nil || role.chosenPurposes != nil {
      guard let certificate = try? Certificate(der: issued.der) else {
        throw EngineError.invalid("the request has malformed extensions")
      }
      try role.checkUsages(of: certificate)
    }
    if !role.isNotStored { try store(issued) }
    issued.warnings += try LeafRequest.ignoredFields(call, role: PKIRole.anyNames)
    return try reply(issued, key: nil, call, role: role, format)
  }

  /// Those of the request's fields. Empty if it has none.
  private static func requestedUsages(_ call: Call) throws(EngineError) -> (keyUsage: KeyUsage, purposes: [String]) {
    let usageNames = try (call[Fields.keyUsage] ?? []).distinctItems
    let purposeNames = try (call[Fields.purposes] ?? []).distinctItems
    let ids = try (call[Fields.purposeIDs] ?? []).distinctItems
    func unknown(_ field: Field<[String]>, example: String) -> EngineError {
      .invalid("\(field.name) has no effect \(UsageNames.withoutKnownName): write names such as \(example)")
        .concerning(field.name)
    }
    let keyUsage = UsageNames.keyUsage(usageNames)
    if keyUsage.isEmpty, !usageNames.isEmpty { throw unknown(Fields.keyUsage, example: "DigitalSignature") }
    let purposes = UsageNames.purposes(purposeNames, ids: ids)
    if purposes.isEmpty, !(purposeNames + ids).isEmpty { throw unknown(Fields.purposes, example: "ClientAuth") }
    return (keyUsage, purposes)
  }
}

extension CertificateSigningRequest {
  /// Whether the request asks for the certificate of an authority. An extension that is not in the usual form counts,
  /// too.
  fileprivate var asksForAuthority: Bool {
    guard let constraints = extensions.first(where: { $0.type == CertificateExtension.TypeID.basicConstraints }) else {
      return false
    }
    let harmless: [[UInt8]] = [DER.sequence(), DER.sequence(DER.boolean(false))]
    return !harmless.contains { $0 == constraints.value }
  }
}
