package import Cryptography
package import Primitives
package import SecretMemory

/// A self-signed certificate with its P-256 private key, for peers that pin exactly this certificate.
package struct SelfSignedCertificate: Sendable {
  package let der: [UInt8]
  /// The certificate's private key, in PEM.
  package let key: SecretBytes

  /// Generates a key and a self-signed TLS server certificate for it.
  /// - Parameter name: the DNS name in the certificate.
  /// - Parameter isAlsoClient: lets the same certificate identify a TLS client.
  package init(
    name: String, validityDays: Int64, isAlsoClient: Bool = false, random: RandomSource
  ) throws(CryptographyError) {
    guard let names = AlternativeNames(servers: [name]) else { throw .library }
    let pair = try AsymmetricKey.generate(.ecdsa(.p256))
    let content = try CertificateContent(
      commonName: name, publicKey: pair.subjectPublicKeyInfo(), server: names, isAlsoClient: isAlsoClient,
      days: validityDays, random: random)
    der = try content.signed(by: pair, .ecdsa(.sha256))
    key = try pair.privatePEM()
  }
}
