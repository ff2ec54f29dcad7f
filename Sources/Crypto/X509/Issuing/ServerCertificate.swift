package import Cryptography
package import Primitives
internal import SecretMemory

/// A server certificate and the authority that signed it, in PEM (RFC 7468) with P-256 keys. Both are valid for 30
/// days. The authority's private key is discarded.
package struct ServerCertificate: Sendable {
  package let authorityPEM: [UInt8]
  package let certificatePEM: [UInt8]
  /// The server's private key, as PKCS #8 in PEM.
  package let keyPEM: [UInt8]

  private static let validityDays: Int64 = 30

  /// Generates a new certificate authority, and a server certificate that it signs.
  /// - Parameters:
  ///   - names: the server's host names and IP addresses, at least one.
  ///   - title: the prefix of both common names. Some clients find an authority only by its name, so different
  ///     authorities that are trusted at the same time need different titles.
  /// - Throws: `CryptographyError.library`, also if a certificate cannot contain the names.
  package init(
    names: [String], title: String = "Coffer development", now: Timestamp = WallClock.system.now(),
    random: RandomSource
  ) throws(CryptographyError) {
    guard !names.isEmpty, names.allSatisfy({ !$0.isEmpty }), let all = AlternativeNames(servers: names) else {
      throw .library
    }
    let authorityKey = try AsymmetricKey.generate(.ecdsa(.p256))
    let key = try AsymmetricKey.generate(.ecdsa(.p256))
    let days = Self.validityDays
    let authority = try CertificateContent(
      commonName: "\(title) CA", publicKey: authorityKey.subjectPublicKeyInfo(), server: nil, days: days, now: now,
      random: random
    )
    var server = try CertificateContent(
      commonName: "\(title) server", publicKey: key.subjectPublicKeyInfo(), server: all, days: days, now: now,
      random: random)
    server.issuer = authority.subject
    authorityPEM = Array(PEM.encode("CERTIFICATE", try authority.signed(by: authorityKey, .ecdsa(.sha256))).utf8)
    certificatePEM = Array(PEM.encode("CERTIFICATE", try server.signed(by: authorityKey, .ecdsa(.sha256))).utf8)
    keyPEM = try key.privatePEM(isPKCS8: true).withBytes { Array($0) }
  }
}
