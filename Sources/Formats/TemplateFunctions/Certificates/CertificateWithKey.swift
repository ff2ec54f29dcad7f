internal import Cryptography
internal import GoTemplate
internal import Primitives
internal import SecretMemory
internal import X509

/// A certificate with its private key, both in PEM, as Sprig's functions make them.
struct CertificateWithKey: TemplateObject {
  let certificate: String
  let key: String

  var typeName: String { "sprig.certificate" }
  var fields: [TemplateField] { [TemplateField("Cert", .string(certificate)), TemplateField("Key", .string(key))] }

  /// What a new certificate is for.
  struct Request {
    let commonName: String
    /// Host names and IP addresses; nil for a certificate authority.
    let names: [String]?
    let days: Int64
  }

  init(certificate: String, key: String) throws(TemplateError) {
    _ = try Self.parsed(certificate)
    _ = try Self.privateKey(key)
    self.certificate = certificate
    self.key = key
  }

  /// - Parameters:
  ///   - key: PEM; nil for a new RSA key with 2048 bits.
  ///   - issuer: nil for a certificate that signs itself.
  init(
    _ request: Request, key: String?, issuer: CertificateWithKey?, random: RandomSource
  ) throws(TemplateError) {
    let pem = if let key { key } else { try Self.newKey(.rsa(bits: 2048)) }
    let own = try Self.privateKey(pem)
    let issuerKey = try issuer.map { (issuer) throws(TemplateError) in try Self.privateKey(issuer.key) }
    let issuerCertificate = try issuer.map { (issuer) throws(TemplateError) in try Self.parsed(issuer.certificate) }
    if let name = request.names?.first(where: { AlternativeNames(servers: [$0]) == nil }) {
      throw TemplateError("\(name) is not a valid name")
    }
    do throws(CryptographyError) {
      var content = try CertificateContent(
        commonName: request.commonName, publicKey: own.subjectPublicKeyInfo(),
        server: request.names.flatMap(AlternativeNames.init(servers:)), days: request.days, random: random)
      if let issuerCertificate { content.issuer = issuerCertificate.subject.der }
      certificate = try (issuerKey ?? own).sign(content, hash: .sha256)
    } catch { throw TemplateError("the certificate cannot be created") }
    self.key = pem
  }

  static func newKey(_ kind: AsymmetricKey.Kind) throws(TemplateError) -> String {
    do throws(CryptographyError) {
      let (label, der) = try AsymmetricKey.generate(kind).traditional()
      return PEM.encode(label, der.withBytes { Array($0) })
    } catch { throw TemplateError("the key cannot be created") }
  }

  private static func privateKey(_ pem: String) throws(TemplateError) -> SigningKey {
    guard let key = SigningKey(pem: SecretBytes(copying: PEMBlocks(pem).privateKey.utf8)) else {
      throw TemplateError("the private key is malformed")
    }
    return key
  }

  private static func parsed(_ pem: String) throws(TemplateError) -> Certificate {
    guard let block = PEM.first(in: pem), let certificate = try? Certificate(der: block.bytes) else {
      throw TemplateError("the certificate is malformed")
    }
    return certificate
  }
}
