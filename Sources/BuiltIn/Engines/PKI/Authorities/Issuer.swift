internal import Cryptography
internal import Primitives
internal import X509

/// A certificate authority of this mount: a certificate and, if the mount can sign with it, the ID of its key.
struct Issuer: Sendable {
  let id: String
  /// Unique in the mount, or empty.
  var name = ""
  let certificate: Certificate
  /// Empty if the mount does not have the private key.
  var keyID = ""
  var usage = IssuerUsage.all
  var leafNotAfter = LeafNotAfterBehavior.err
  /// Nil for the usual algorithm of the key.
  var revocationAlgorithm: SignatureAlgorithm?
  /// IDs of issuers, beginning with this one. Empty if Coffer determines the chain.
  var manualChain: [String] = []
  /// Nil if the mount's addresses apply.
  var addresses: AuthorityAddresses?
  /// When it was revoked.
  var revoked: Timestamp?
}

/// What an issuer may be used for. Reading it is always allowed.
struct IssuerUsage: OptionSet, Sendable, Hashable {
  let rawValue: Int

  static let issuingCertificates = IssuerUsage(rawValue: 1 << 1)
  static let crlSigning = IssuerUsage(rawValue: 1 << 2)
  static let ocspSigning = IssuerUsage(rawValue: 1 << 3)
  static let all: IssuerUsage = [.issuingCertificates, .crlSigning, .ocspSigning]

  private static let named: [(name: String, usage: IssuerUsage)] = [
    ("crl-signing", .crlSigning), ("issuing-certificates", .issuingCertificates), ("ocsp-signing", .ocspSigning),
    ("read-only", []),
  ]

  /// Nil if one of the names is unknown.
  init?(names: [String]) {
    self = []
    for name in names {
      guard let found = Self.named.first(where: { $0.name == name }) else { return nil }
      insert(found.usage)
    }
  }

  init(rawValue: Int) { self.rawValue = rawValue }

  /// The names in the API, separated by commas.
  var names: String { Self.named.filter { contains($0.usage) }.map(\.name).joined(separator: ",") }
}

/// What happens if a certificate would be valid for longer than its issuer. Raw values are those of the API.
enum LeafNotAfterBehavior: String, Sendable {
  /// The request fails.
  case err
  /// The certificate ends with its issuer.
  case truncate
  case permit
  /// The request fails, also for intermediates.
  case alwaysEnforceErr = "always_enforce_err"
}
