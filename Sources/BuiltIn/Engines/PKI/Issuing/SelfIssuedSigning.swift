internal import Cryptography
internal import EngineAPI
internal import Primitives
internal import X509

private enum Fields {
  static let certificate = Field.string("certificate", "The self-issued certificate in PEM.", required: true).asFreeText
  static let requiresSameAlgorithm = Field.bool(
    "require_matching_certificate_algorithms", "Refuse certificates whose keys have another type than the issuer's.")
}

extension PKIMount {
  static let selfIssuedRoutes: [Route<PKIMount>] =
    ["root/sign-self-issued", "issuer/{issuer_ref}/sign-self-issued"].map { pattern in
      Route(
        pattern, traits: .sudo,
        fields: [
          IssueFields.issuer.description, Fields.certificate.description, Fields.requiresSameAlgorithm.description,
        ], summary: "Sign the certificate of another root",
        help: "Only the issuer and the signature change. Clients that trust this issuer then accept the other root.",
        otherPaths: { engine, call in try engine.pathsOfSigner(call, "sign-self-issued") },
        [.update: { engine, call in try engine.signSelfIssued(call) }])
    }

  private func signSelfIssued(_ call: Call) throws -> Reply {
    let text = try call[Fields.certificate] ?? ""
    guard let block = PEM.first(in: text) else {
      throw EngineError.invalid("error parsing certificate: unable to parse certificate: invalid PEM")
    }
    let certificate: Certificate
    do throws(MalformedStructure) { certificate = try Certificate(der: block.bytes) } catch {
      throw EngineError.invalid("error parsing certificate: \(error)")
    }
    if !certificate.isAuthority { throw EngineError.invalid("given certificate is not a CA certificate") }
    if !certificate.isSelfIssued { throw EngineError.invalid("given certificate is not self-issued") }
    let signer = try signer(try issuerInPath(call))
    if try call[Fields.requiresSameAlgorithm] ?? false {
      let submitted = (try? AsymmetricKey(subjectPublicKeyInfo: certificate.publicKey))?.kind.algorithmName
      let own = signer.key.kind.algorithmName
      guard submitted == own else {
        throw EngineError.invalid(
          "signing certificate's public key algorithm (\(own)) does not match submitted certificate's "
            + "(\(submitted ?? "unknown")), and require_matching_certificate_algorithms is true")
      }
    }
    typealias ID = CertificateExtension.TypeID
    var extensions = certificate.extensions.filter {
      ![ID.authorityKeyID, ID.authorityInfoAccess, ID.crlDistributionPoints, ID.freshestCRL].contains($0.type)
    }
    if !signer.issuer.certificate.subjectKeyID.isEmpty {
      extensions.append(.authorityKeyID(signer.issuer.certificate.subjectKeyID))
    }
    let content = CertificateContent(
      serialNumber: certificate.serialNumber, issuer: signer.issuer.certificate.subject.der,
      subject: certificate.subject.der, notBefore: certificate.notBefore, notAfter: certificate.end,
      publicKey: certificate.publicKey, extensions: extensions)
    let signed = try content.signed(by: signer.key, try signer.algorithm())
    try signer.verify(signed)
    return .data([
      "certificate": .string(CertificateFormat.pem("CERTIFICATE", signed)),
      "issuing_ca": .string(CertificateFormat.pem.text(signer.issuer.certificate)),
    ])
  }
}
