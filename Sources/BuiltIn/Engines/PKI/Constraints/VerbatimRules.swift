internal import EngineAPI
internal import Primitives
internal import X509

/// What a role enforces in `sign-verbatim`: the rules that somebody has chosen. Its defaults would refuse most
/// requests, and many roles exist only to set a lifetime.
extension PKIRole {
  private static let emailAttribute: String = "1.2.840.113549.1.9.1"

  /// Nil if the role leaves them to the request.
  var chosenKeyUsage: KeyUsage? {
    let usage = UsageNames.keyUsage(keyUsage)
    return usage.isEmpty || usage == UsageNames.keyUsage(PKIRole().keyUsage) ? nil : usage
  }

  /// Object identifiers. Nil if the role leaves them to the request.
  var chosenPurposes: [String]? {
    let purposes = UsageNames.purposes(of: self)
    let allowsAll = purposes.isEmpty || purposes.contains(ExtendedKeyUsage.any)
    return allowsAll || StringSet(purposes) == StringSet(UsageNames.purposes(of: PKIRole())) ? nil : purposes
  }

  /// - Parameter listsDomains: of the role before its templates were rendered.
  func checkVerbatim(_ request: CertificateSigningRequest, listsDomains: Bool) throws(EngineError) {
    let hasDefaultKeys = keyType == PKIRole().keyType && keyBits <= KeyKind.defaultBits(keyType)
    if hasDefaultKeys { _ = try request.checkKey() } else { try request.check(for: self) }
    guard listsDomains, !domains.allowsAnyName else { return }
    guard request.alternativeNames.directoryNames.isEmpty else {
      throw .invalid("directory names are not allowed by this role")
    }
    // The certificate gets each value of the subject, not only the last of a kind.
    typealias Kind = DistinguishedName.AttributeType
    var role = self
    role.requiresCommonName = false
    var names = LeafRequest(source: .certificateRequest, names: request.alternativeNames)
    names.names.emailAddresses += request.subject.values(of: Self.emailAttribute)
    names.userIDs = request.subject.values(of: Kind.userID)
    let others: [LeafRequest] =
      request.subject.values(of: Kind.commonName).map { LeafRequest(commonName: $0) }
      + request.subject.values(of: Kind.serialNumber).map { LeafRequest(serialNumber: $0) }
    for each in others + [names] { _ = try LeafConstraints(each, role: role) }
  }

  func checkUsages(of certificate: Certificate) throws(EngineError) {
    if let allowed = chosenKeyUsage, certificate.keyUsage?.isSubset(of: allowed) != true {
      throw .invalid("the request has key usages that are not allowed by this role").concerning("key_usage")
    }
    if let allowed = chosenPurposes, certificate.extendedKeyUsage?.allSatisfy({ allowed.contains($0) }) != true {
      throw .invalid("the request has extended key usages that are not allowed by this role").concerning(
        "ext_key_usage")
    }
  }
}
