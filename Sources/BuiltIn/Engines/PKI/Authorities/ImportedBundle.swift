internal import Cryptography
internal import EngineAPI
internal import Primitives
internal import SecretMemory
internal import X509

/// The certificates and private keys of a PEM text.
struct ImportedBundle: Sendable {
  private(set) var certificates: [Certificate] = []
  private(set) var keys: [AsymmetricKey] = []

  /// Shorter texts contain no certificate and no key.
  private static let shortestText = 75

  init(_ text: String, allowsKeys: Bool) throws(EngineError) {
    guard text.utf8.count >= Self.shortestText else {
      throw .invalid(
        "provided data for import was too short; perhaps a path was passed to the API rather than the contents of a "
          + "PEM file")
    }
    guard let blocks = PEM.all(in: text), !blocks.isEmpty else {
      throw .invalid(
        "provided PEM block contained no data, or text that is not PEM; convert binary files first, certificates with "
          + "`openssl x509 -inform DER`, and PKCS #7 (.p7b) with `openssl pkcs7 -inform DER`")
    }
    for block in blocks {
      switch block.label {
      // Windows labels its chains in PKCS #7 as certificates, too.
      case "CERTIFICATE", "X509 CERTIFICATE":
        try add(SignedMessage.certificates(in: block.bytes) ?? [block.bytes])
      case "PKCS7", "PKCS #7 SIGNED DATA", "CMS": try add(SignedMessage.certificates(in: block.bytes) ?? [])
      // Some programs write the curve before the key, which contains it, too.
      case "EC PARAMETERS": break
      case "CERTIFICATE REQUEST", "NEW CERTIFICATE REQUEST":
        throw .invalid("this is a certificate request: let an authority sign it, and import the certificate")
      case let label where !label.hasSuffix("PRIVATE KEY"):
        throw .invalid("the PEM bundle contains a block that is neither a certificate nor a private key: \(label)")
      default:
        guard allowsKeys else {
          throw .invalid(
            "private keys found in the PEM bundle but not allowed by the path; use /issuers/import/bundle")
        }
        keys.append(try Self.key(block))
      }
    }
  }

  private mutating func add(_ encoded: [[UInt8]]) throws(EngineError) {
    if encoded.isEmpty { throw .invalid("a PKCS #7 block is malformed, or contains no certificates") }
    for der in encoded { certificates.append(try Self.authority(der, number: certificates.count)) }
  }

  private static func authority(_ der: [UInt8], number: Int) throws(EngineError) -> Certificate {
    let certificate: Certificate
    do throws(MalformedStructure) { certificate = try Certificate(der: der) } catch {
      throw .invalid("Error parsing issuer \(number): \(error)")
    }
    guard certificate.isAuthority else {
      throw .invalid("Error parsing issuer \(number): Refusing to import non-CA certificate\n\(certificate.pem)")
    }
    try PublicKeyForm(subjectPublicKeyInfo: certificate.publicKey).check("the key of issuer \(number)")
    return certificate
  }

  private static func key(_ block: PEM.Block) throws(EngineError) -> AsymmetricKey {
    let text = SecretBytes(copying: Array(PEM.encode(block.label, block.bytes).utf8))
    guard let key = try? AsymmetricKey(pem: text), let publicKey = try? key.subjectPublicKeyInfo() else {
      throw .invalid("a private key is malformed, has a passphrase, or is of an unsupported type")
    }
    try PublicKeyForm(subjectPublicKeyInfo: publicKey).check("a private key")
    return key
  }
}
