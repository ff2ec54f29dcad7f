internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI
internal import TokenParameters
internal import X509

extension CertMethod {
  static let legacyNames: TokenParameters.LegacyFieldNames = [.policies, .ttl, .maxTTL, .period, .boundCIDRs]
  private static let certificate = Field.string(
    "certificate", "PEM certificates of the authorities whose clients may log in, or the certificate of one client.",
    required: true
  ).asFreeText
  private static let displayName = Field.string(
    "display_name", "The display name of the tokens. The role's name by default."
  ).asFreeText
  private static let metadataExtensions = Field.commaStrings(
    "allowed_metadata_extensions", "Object identifiers of extensions whose text becomes metadata of the token.")
  private static let lease = Field.duration("lease", "Use token_ttl.", deprecated: true).olderName(of: "token_ttl")

  static let roleFields =
    [certificate.description, displayName.description, metadataExtensions.description, lease.description]
    + CertificateConstraints.Kind.allCases.map(\.field.description) + OCSPSettings.fields + TokenFields.all
    + TokenFields.legacy(legacyNames)

  func readRole(_ call: Call) throws -> Reply {
    guard let role = try role(Self.name(call)) else { return .none }
    return .data(role.responseFields)
  }

  func writeRole(_ call: Call) throws -> Reply {
    let name = Self.name(call)
    let key = Self.roles + name
    let certificates = try call[Self.certificate].map { text throws(EngineError) in
      (text: text, parsed: try Self.certificates(text))
    }
    let token = try storage.transaction { transaction in
      var role: CertRole
      if let stored = try transaction.get(key) {
        role = try CertRole(stored)
        if let certificates {
          role.certificateText = certificates.text
          role.certificates = certificates.parsed
        }
      } else {
        guard let certificates else { throw Self.malformedCertificate }
        role = CertRole(certificateText: certificates.text, certificates: certificates.parsed, displayName: name)
      }
      if let text = try call[Self.displayName] { role.displayName = text }
      if let types = try call[Self.metadataExtensions] { role.metadataExtensions = types }
      try role.constraints.update(from: call)
      try role.ocsp.update(from: call)
      try role.token.update(from: call, legacyNames: Self.legacyNames)
      if let ttl = try call[Self.lease], !call.has(TokenFields.ttl), !call.has(TokenFields.legacyTTL) {
        role.token.ttl = ttl
        role.token.legacyNames.insert(.ttl)
        try role.token.check()
      }
      transaction.put(key, role.encoded)
      return role.token
    }
    let warnings = warnings(about: token)
    return warnings.isEmpty ? .none : Reply(.data(.null), warnings: warnings)
  }

  func deleteRole(_ call: Call) throws -> Reply {
    try storage.delete(Self.roles + Self.name(call))
    return .none
  }

  private static let malformedCertificate = EngineError.invalid("failed to parse certificate")

  private static func certificates(_ text: String) throws(EngineError) -> [Certificate] {
    guard let certificates = try? Certificate.all(pem: text), let first = certificates.first else {
      throw malformedCertificate
    }
    guard first.isAuthority || first.allows(ExtendedKeyUsage.clientAuthentication) else {
      throw .invalid("nonCA certificates should have TLS client authentication set as an extended key usage")
    }
    return certificates
  }

  /// The mount limits the tokens anyway, but the operator should know.
  private func warnings(about token: TokenParameters) -> [String] {
    let settings = context.settings()
    var warnings: [String] = []
    func check(_ name: String, _ value: TimeSpan, _ limit: TimeSpan, _ description: String) {
      guard value > limit else { return }
      warnings.append(
        "Given \(name) of \(value.seconds) seconds is greater than \(description) of \(limit.seconds) seconds")
    }
    check("ttl", token.ttl, settings.defaultTTL, "current mount/system default")
    check("max_ttl", token.maxTTL, settings.maxTTL, "current mount/system default")
    check("period", token.period, settings.maxTTL, "the backend's maximum TTL")
    return warnings
  }
}
