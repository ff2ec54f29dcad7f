internal import EngineAPI
internal import Primitives

/// The settings of an issuer in requests.
enum IssuerFields {
  static let issuer = Field.string("issuer_ref", "The issuer: an ID, a name, or default.")
  static let leafNotAfter = Field.string(
    "leaf_not_after_behavior",
    "What to do with certificates that would outlive the issuer: err (the default), truncate, permit, or "
      + "always_enforce_err for intermediates, too.")
  static let manualChain = Field.commaStrings(
    "manual_chain", "The chain of certificates as references to issuers. The first one is self.")
  static let usage = Field.commaStrings(
    "usage", "What the issuer may be used for: read-only, issuing-certificates, crl-signing, ocsp-signing.")
  static let revocationAlgorithm = Field.string(
    "revocation_signature_algorithm", "How revocation lists and OCSP responses are signed, such as SHA384WithRSA.")

  static let all =
    [
      issuer, AuthorityFields.issuerName, leafNotAfter, revocationAlgorithm,
    ].map(\.description) + [manualChain.description, usage.description]
    + AuthorityAddresses.issuerSchema.fields
}
