import Cryptography
import Primitives
import X509

@testable import PKIEngine

/// Issuers and certificates that are written directly, for tests of what happens to them later.
extension MountedPKI {
  var time: Timestamp { now.withLock { $0 } }

  private func name(_ text: String) -> [UInt8] {
    DistinguishedName.der([[.init(type: DistinguishedName.AttributeType.commonName, value: text)]])
  }

  /// Adds an authority. The first one becomes the default.
  @discardableResult
  func addIssuer(
    _ name: String, key existing: AsymmetricKey? = nil, extensions: [CertificateExtension] = []
  ) throws -> Issuer {
    let key = try existing ?? AsymmetricKey.generate(.ecdsa(.p256))
    let content = CertificateContent(
      serialNumber: .random(.system), issuer: self.name(name), subject: self.name(name),
      notBefore: time - .hours(1),
      notAfter: DateTime(time + .hours(87600)), publicKey: try key.subjectPublicKeyInfo(),
      extensions: [.subjectKeyID([1, 2, 3]), .basicConstraints(isAuthority: true)] + extensions)
    var issuer = Issuer(
      id: name + "-id", certificate: try Certificate(der: try content.signed(by: key, .ecdsa(.sha256))))
    issuer.name = name
    issuer.keyID = name + "-key"
    try method.storage.put(PKIMount.privateKeyKey(issuer.keyID), try key.pkcs8().withBytes { Array($0) })
    try method.changeAuthorities { authorities, _ in
      authorities.issuers.append(issuer)
      if authorities.defaultIssuer.isEmpty { authorities.defaultIssuer = issuer.id }
    }
    return issuer
  }

  /// A certificate that the authority has issued.
  func issue(
    _ issuer: Issuer, _ serial: [UInt8], ttl: TimeSpan = .hours(1), stores: Bool = true,
    key: AsymmetricKey? = nil
  ) throws -> Certificate {
    let content = CertificateContent(
      serialNumber: SerialNumber(magnitude: serial), issuer: issuer.certificate.subject.der, subject: name("web"),
      notBefore: time, notAfter: DateTime(time + ttl),
      publicKey: try key?.subjectPublicKeyInfo() ?? issuer.certificate.publicKey,
      extensions: [
        CertificateExtension(type: "2.5.29.35", value: DER.sequence(DER.implicit(0, [1, 2, 3])))
      ])
    let certificate = try Certificate(
      der: try content.signed(by: try method.signingKey(of: issuer), .ecdsa(.sha256)))
    if stores { try method.store(certificate) }
    return certificate
  }

  func storedKeys() throws -> [String] {
    var keys: [String] = []
    try store.snapshot().forEach { key, _ in keys.append(String(decoding: key, as: UTF8.self)) }
    return keys
  }

  /// The current CRL of an issuer.
  func crl(_ issuer: Issuer, isDelta: Bool = false) throws -> CRL? {
    try method.crl(of: issuer, isDelta: isDelta, now: time).map { try CRL(der: $0.der) }
  }

  /// The serial numbers in the CRL, in decimal notation.
  func revoked(_ issuer: Issuer, isDelta: Bool = false) throws -> [String] {
    try crl(issuer, isDelta: isDelta)?.serialNumbers().map(\.description).sorted() ?? []
  }
}
