internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import X509

private enum Fields {
  static let usesRequestValues = Field.bool(
    "use_csr_values", "Take the subject and all extensions from the certificate request.")
  static let subjectKeyID = Field.string(
    "skid", "The subject key identifier in hexadecimal notation, by default the hash of the key.")
  static let enforcesEnd = Field.bool(
    "enforce_leaf_not_after_behavior",
    "Treat the end of the certificate as the issuer treats that of others. By default it ends with its issuer.")
}

extension PKIMount {
  static let intermediateSigningRoutes: [Route<PKIMount>] =
    ["root/sign-intermediate", "issuer/{issuer_ref}/sign-intermediate"].map { pattern in
      Route(
        pattern,
        fields: [
          IssueFields.issuer.description, IssueFields.request.description, Fields.usesRequestValues.description,
          Fields.subjectKeyID.description, Fields.enforcesEnd.description, IssueFields.format.description,
        ] + AuthorityFields.signature + AuthorityFields.names + AuthorityFields.certificate,
        summary: "Sign the certificate request of an intermediate authority",
        otherPaths: { engine, call in try engine.pathsOfSigner(call, "sign-intermediate") },
        [.update: { engine, call in try engine.signIntermediate(call) }])
    }

  private func signIntermediate(_ call: Call) throws -> Reply {
    let format = try CertificateFormat(call)
    let certificateRequest = try CertificateSigningRequest(call)
    _ = try certificateRequest.checkKey()
    let usesRequest = try call[Fields.usesRequestValues] ?? false
    let request = try AuthorityRequest(call, commonName: certificateRequest.subject.commonName)
    let signer = try signer(try issuerInPath(call))

    let lifetime = try lifetime(of: request, signer, enforcesEnd: try call[Fields.enforcesEnd] ?? false, now: call.now)
    var extensions = StandardExtensions(publicKey: certificateRequest.publicKey)
    extensions.keyUsage = request.keyUsage
    let pathLength = try Self.pathLength(request.pathLength, below: signer.issuer.certificate)
    extensions.basicConstraints = .basicConstraints(isAuthority: true, pathLength: pathLength)
    extensions.subjectKeyID = try Self.keyID(call)
    extensions.authorityKeyID = signer.issuer.certificate.subjectKeyID
    if !usesRequest { extensions.names = request.names }
    extensions.subjectIsEmpty = request.subject.isEmpty
    extensions.nameConstraints = request.constraints
    var list = extensions.list(signer.addresses)
    if usesRequest {
      typealias ID = CertificateExtension.TypeID
      // The limits that the caller sets are for whoever made the request.
      list.take(from: certificateRequest, except: [ID.basicConstraints, ID.nameConstraints])
    }

    let algorithm = try signer.algorithm(
      bits: try call[AuthorityFields.signatureBits] ?? 0, usesPSS: try call[AuthorityFields.usesPSS] ?? false)
    let issued = try signer.sign(
      subject: usesRequest ? certificateRequest.subject.der : request.subject.der,
      publicKey: certificateRequest.publicKey, lifetime: lifetime, extensions: list, algorithm, random: context.random)
    try signer.verify(issued.der)
    try store(issued)

    var warnings = try authorities().addressWarnings() + issued.warnings
    if pathLength == 0 {
      warnings += [
        AuthorityRequest.zeroPathWarning,
        "If the intermediate needs authorities of its own, sign it again with a greater max_path_length.",
      ]
    }
    let text = format.text("CERTIFICATE", issued.der)
    return .data(
      [
        "ca_chain": .strings([text] + issued.chain.map { format.text($0) }),
        "certificate": .string(try format.text("CERTIFICATE", issued.der, chain: issued.chain)),
        "expiration": .int(issued.notAfter.seconds), "issuing_ca": .string(format.text(signer.issuer.certificate)),
        "serial_number": .string(issued.serialNumber.colonHex),
      ], warnings: warnings)
  }

  private func lifetime(
    of request: AuthorityRequest, _ signer: Signer, enforcesEnd: Bool, now: Timestamp
  ) throws(EngineError) -> Lifetime {
    let settings = context.settings()
    var lifetime = try Lifetime(
      request.lifetime,
      Lifetime.Limits(defaultTTL: settings.defaultTTL, maxTTL: settings.maxTTL, notBefore: request.notBefore), now: now)
    // One warning is enough here, unlike for leaf certificates.
    lifetime.warnings = lifetime.warnings.suffix(1)
    let behavior = signer.issuer.leafNotAfter
    let isEnforced = enforcesEnd || behavior == .alwaysEnforceErr
    let end = lifetime.notAfter
    try lifetime.fit(signer.issuer.lifetime, isEnforced ? behavior : .truncate, now: now)
    if lifetime.notAfter != end {
      lifetime.warnings.append(
        "the signed intermediary CA certificate's notAfter was truncated to the issuer's notAfter")
    }
    return lifetime
  }

  /// The number of authorities that may follow the new one: fewer than may follow its issuer.
  private static func pathLength(_ requested: Int?, below issuer: Certificate) throws(EngineError) -> Int? {
    guard let limit = issuer.pathLength else { return requested }
    if limit == 0 {
      throw .invalid("the signing CA has a pathLenConstraint of 0, so it cannot sign certificates of authorities")
    }
    guard let requested else { return limit - 1 }
    guard requested < limit else {
      throw .invalid(
        "requested max_path_length \(requested) is not allowed: the signing CA has a pathLenConstraint of \(limit), so "
          + "the intermediate's pathLenConstraint must be a non-negative value less than \(limit)")
    }
    return requested
  }

  private static func keyID(_ call: Call) throws(EngineError) -> [UInt8]? {
    let digits = (try call[Fields.subjectKeyID] ?? "").unicodeScalars.filter { !":- ".unicodeScalars.contains($0) }
    if digits.isEmpty { return nil }
    if let invalid = digits.first(where: { !$0.isASCII || Hex.value(UInt8(ascii: $0)) == nil }) {
      let number = String(invalid.value, radix: 16, uppercase: true)
      let padded = String(repeating: "0", count: max(0, 4 - number.utf8.count)) + number
      throw .invalid(
        "cannot parse requested SKID value as hex: encoding/hex: invalid byte: U+\(padded) '\(invalid)'")
    }
    guard let bytes = Hex.decode(String(scalars: digits)), bytes.count <= 64 else {
      throw .invalid("cannot parse requested SKID value as hex: its length is invalid")
    }
    return bytes
  }
}

extension [CertificateExtension] {
  /// Replaces extensions by those that a request asks for. The issuer alone decides where to find itself and its CRLs.
  /// - Parameter except: further types that the request cannot decide.
  mutating func take(from request: CertificateSigningRequest, except: [String] = []) {
    typealias ID = CertificateExtension.TypeID
    let fixed = [ID.authorityKeyID, ID.authorityInfoAccess, ID.crlDistributionPoints, ID.freshestCRL] + except
    let requested = request.extensions.filter { wanted in
      !fixed.contains { $0 == wanted.type } || !contains { $0.type == wanted.type }
    }
    removeAll { own in requested.contains { $0.type == own.type } }
    self += requested
  }
}
