internal import EngineAPI
internal import Primitives
internal import TokenParameters
internal import X509

/// The stored record of a role: the certificates that may log in, and the parameters of their tokens.
struct CertRole: Record {
  private static let lease: Field<TimeSpan> = TokenFields.ttl.underOlderName("lease")
  private static let malformed: String = "failed to parse certificate"

  /// At least one.
  var trusted: PEMCertificates = PEMCertificates()
  var displayName: String = ""
  var constraints = CertificateConstraints()
  /// Object identifiers of extensions whose values become metadata; nil if the role never had any.
  var metadataExtensions: [String]?
  var ocsp = OCSPSettings()
  var token = TokenParameters()
  let ocspStatuses = OCSPStatusCache()

  var certificates: [Certificate] { trusted.all }

  /// Such a role accepts exactly this certificate. Other roles accept what their authorities issue.
  var pinned: Certificate? { certificates.first.flatMap { $0.isAuthority ? nil : $0 } }

  static let schema: RecordSchema<CertRole> = RecordSchema("a role") { role in
    let certificate: Field<String> = .string(
      "certificate", "PEM certificates of the authorities whose clients may log in, or the certificate of one client.")
    role.field(\.trusted, certificate, parse: validated).freeText().required(malformed)
    role.damaged { $0.certificates.isEmpty }
    role.field(\.displayName, "display_name", "The display name of the tokens. The role's name by default.").freeText()
    role.rule { role, call in
      if role.displayName.isEmpty { role.displayName = CertMethod.name(call) }
    }
    role.field(
      \.metadataExtensions, "allowed_metadata_extensions",
      "Object identifiers of extensions whose text becomes metadata of the token. `1.2.3` gets the key `1-2-3`."
    ).stored(as: "metadata_extensions")
    // The lists are stored together, so that one of an unknown kind is noticed.
    role.state(\.constraints, "constraints").essential()
    for kind in CertificateConstraints.Kind.allCases {
      role.field(\.constraints[kind], kind.rawValue, kind.help).stored(.never)
    }
    role.include(\.ocsp, storedAs: "ocsp")
    role.include(
      \.token, TokenParameters.schema(legacyNames: [.policies, .ttl, .maxTTL, .period, .boundCIDRs]), storedAs: "token")
    role.rule(reading: [lease.description]) { role, call in
      guard let ttl = try call[lease], !call.has(TokenFields.ttl), !call.has(TokenFields.legacyTTL) else { return }
      role.token.ttl = ttl
      role.token.legacyNames.insert(.ttl)
      try role.token.check()
    }
  }

  private static func validated(_ text: String) throws -> PEMCertificates {
    guard let certificates = PEMCertificates.parsed(text), let first = certificates.all.first else {
      throw EngineError.invalid(malformed)
    }
    guard first.isAuthority || first.allows(ExtendedKeyUsage.clientAuthentication) else {
      throw EngineError.invalid("nonCA certificates should have TLS client authentication set as an extended key usage")
    }
    return certificates
  }
}
