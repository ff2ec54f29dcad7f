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
  static let templating = Field.bool("enable_aia_url_templating", "Whether the URLs contain templates.")

  static let all =
    [
      issuer, AuthorityFields.issuerName, leafNotAfter, revocationAlgorithm,
    ].map(\.description) + [manualChain.description, usage.description, templating.description]
    + AddressFields.lists.map(\.description)
}

/// The URLs in requests.
enum AddressFields {
  static let issuers = Field.commaStrings("issuing_certificates", "URLs of the issuer's certificate.")
  static let revocationLists = Field.commaStrings("crl_distribution_points", "URLs of the revocation list.")
  static let deltas = Field.commaStrings(
    "delta_crl_distribution_points", "URLs of the list of changes since the last complete revocation list.")
  static let responders = Field.commaStrings("ocsp_servers", "URLs of OCSP responders.")
  static let templating = Field.bool(
    "enable_templating",
    "Whether the URLs contain templates: {{issuer_id}}, {{cluster_path}} and {{cluster_aia_path}}.")

  static let lists = [issuers, revocationLists, deltas, responders]
}
