internal import Cryptography
internal import EngineAPI
internal import Primitives
internal import X509

private enum Fields {
  static let keyUsage = Field.commaStrings("key_usage", "Key usages, if the certificate request has none.")
  static let purposes = Field.commaStrings("ext_key_usage", "Extended key usages, if the request has none.")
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
          No role checks the names. A role only decides about the lifetime, the issuer and the storage. Allow this path \
          only to those who may get any certificate.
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
    var role = name.isEmpty ? Role.anyNames : try existingRole(named: name)
    role.signatureBits = try call[AuthorityFields.signatureBits] ?? role.signatureBits
    role.usesPSS = try call[AuthorityFields.usesPSS] ?? role.usesPSS
    let format = try CertificateFormat(call)
    let request = try CertificateSigningRequest(call)
    _ = try request.checkKey()
    guard !request.asksForAuthority else {
      throw EngineError.invalid("refusing to accept CSR with Basic Constraints extension setting isCA=true")
    }
    let signer = try signer(name.isEmpty ? try issuerInPath(call) : issuerReference(call, role))
    var lifetime = try Lifetime(try IssueFields.lifetime(call), limits(of: role), now: call.now)
    try lifetime.fit(signer.issuer.lifetime, signer.issuer.leafNotAfter, now: call.now)

    var extensions = StandardExtensions(publicKey: request.publicKey)
    extensions.keyUsage = UsageNames.keyUsage(try call[Fields.keyUsage] ?? Role().keyUsage)
    extensions.purposes = UsageNames.purposes(
      try call[Fields.purposes] ?? [], ids: try call[Fields.purposeIDs] ?? [])
    extensions.authorityKeyID = signer.issuer.certificate.subjectKeyID
    lifetime.warnings += signer.warnings(purposes: extensions.purposes, now: call.now)
    var list = extensions.list(signer.addresses)
    list.take(from: request)
    var issued = try signer.sign(
      subject: request.subject.der, publicKey: request.publicKey, lifetime: lifetime, extensions: list,
      try signer.algorithm(bits: role.signatureBits, usesPSS: role.usesPSS), random: context.random)
    try signer.verify(issued.der)
    if !role.isNotStored { try store(issued) }
    issued.warnings += try LeafRequest.ignoredFields(call, role: Role.anyNames)
    return try reply(issued, key: nil, call, role: role, format)
      .warningInHeaders(Self.ignoredRestrictions(call, request, role: role))
  }

  private static func ignoredRestrictions(
    _ call: Call, _ request: CertificateSigningRequest, role: Role
  ) throws(EngineError) -> [String] {
    typealias ID = CertificateExtension.TypeID
    var warnings: [String] = []
    if !role.domains.allowsAnyName {
      warnings.append("the role's rules for names and keys have no effect in sign-verbatim: use sign/ROLE")
    }
    let keyUsage = try call[Fields.keyUsage] ?? []
    if !request.extensions.contains(where: { $0.type == ID.keyUsage }) {
      warnings += UsageNames.warnings(keyUsage: keyUsage)
    } else if !keyUsage.allSatisfy(\.isEmpty) {
      warnings.append("key_usage has no effect, because the certificate request has its own")
    }
    let names = try call[Fields.purposes] ?? []
    let ids = try call[Fields.purposeIDs] ?? []
    if (names + ids).allSatisfy(\.isEmpty) { return warnings }
    if request.extensions.contains(where: { $0.type == ID.extendedKeyUsage }) {
      warnings.append("ext_key_usage has no effect, because the certificate request has its own")
    } else if UsageNames.purposes(names, ids: ids).isEmpty {
      warnings.append("ext_key_usage has no effect, because it has no known name: the certificate allows every purpose")
    }
    return warnings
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
