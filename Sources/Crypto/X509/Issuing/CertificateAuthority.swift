internal import COpenSSL
package import Cryptography
package import Primitives
package import SecretMemory

/// A certificate authority (RFC 5280): its certificate and private key.
package struct CertificateAuthority: Sendable {
  package enum ValidationError: Error, Sendable, Equatable {
    case certificate
    /// The private key is not valid PEM, or has a passphrase.
    case privateKey
    /// The private key does not match the certificate.
    case keyMismatch
    /// The certificate is not a CA certificate, so it may not sign other certificates.
    case notAnAuthority
  }

  private let certificate: Certificate
  private let key: SigningKey

  /// Loads a certificate authority, and checks that the key matches and that the certificate may sign others.
  /// - Parameters:
  ///   - certificate: PEM text, of which the first certificate is used.
  ///   - privateKey: PEM text in PKCS #8 or the traditional format, without a passphrase.
  package init(certificate: String, privateKey: SecretBytes) throws(ValidationError) {
    defer { ERR_clear_error() }
    guard let block = PEM.first(in: certificate), block.label == "CERTIFICATE",
      let parsed = try? Certificate(der: block.bytes)
    else { throw .certificate }
    self.certificate = parsed
    guard let key = SigningKey(pem: privateKey) else { throw .privateKey }
    self.key = key
    guard X509_check_private_key(parsed.pointer, key.pointer) == 1 else { throw .keyMismatch }
    guard X509_check_ca(parsed.pointer) != 0 else { throw .notAnAuthority }
  }

  package func hasExpired(at now: Timestamp) -> Bool { certificate.notAfter <= now }

  /// Issues a certificate for TLS client authentication only.
  /// - Parameter hash: the hash of the signature. Authorities with Ed25519 or ML-DSA keys do not use it.
  /// - Throws: `.library`, also if the common name is empty or has more than 64 characters.
  package func clientCertificate(
    commonName: String, key client: AsymmetricKey, hash: HashFunction, from start: Timestamp, until end: Timestamp,
    random: RandomSource
  ) throws(CryptographyError) -> String {
    var content = try CertificateContent(
      commonName: commonName, publicKey: client.subjectPublicKeyInfo(), from: start, until: end, random: random)
    var usage: KeyUsage = .digitalSignature
    if case .rsa = client.kind { usage.insert(.keyEncipherment) }
    content.issuer = certificate.subject.der
    content.extensions = [
      .basicConstraints(isAuthority: false), .keyUsage(usage),
      .extendedKeyUsage([ExtendedKeyUsage.clientAuthentication]),
      .subjectKeyID(Certificate.keyID(ofPublicKey: content.publicKey)),
    ]
    if !certificate.subjectKeyID.isEmpty { content.extensions.append(.authorityKeyID(certificate.subjectKeyID)) }
    return try key.sign(content, hash: hash)
  }
}
