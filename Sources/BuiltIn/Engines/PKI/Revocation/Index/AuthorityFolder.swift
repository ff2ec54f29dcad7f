internal import Cryptography
internal import EngineAPI
internal import Primitives
internal import X509

/// Where the revocations of an authority are stored. Issuers with the same name and key are the same authority for
/// clients, so they share their revocations and their CRL.
enum AuthorityFolder {
  /// The folder of all of them.
  static let crls = "lists/"

  static func of(_ issuer: Certificate) -> String { folder(issuer.subject.der, issuer.publicKey) }

  /// For a certificate whose issuer is not in the mount. The issuer finds these revocations when it is imported again.
  static func ofMissingIssuer(_ certificate: Certificate) -> String {
    folder(certificate.issuer.der, certificate.authorityKeyID)
  }

  /// All folders with revocations of this issuer.
  static func all(_ issuer: Certificate) -> [String] { [of(issuer), folder(issuer.subject.der, issuer.subjectKeyID)] }

  private static func folder(_ name: [UInt8], _ key: [UInt8]) -> String {
    // The hash of the name has a fixed length, so no two pairs have the same text.
    let digest = HashFunction.sha256.digest(of: HashFunction.sha256.digest(of: name) + key)
    return crls + Hex.encode(digest.prefix(16)) + "/"
  }
}
