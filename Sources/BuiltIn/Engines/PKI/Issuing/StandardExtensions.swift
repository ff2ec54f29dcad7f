internal import Primitives
internal import X509

/// The extensions that an issuer adds to certificates, in their usual order.
struct StandardExtensions {
  var keyUsage: KeyUsage = []
  /// Object identifiers.
  var purposes: [String] = []
  var basicConstraints: CertificateExtension?
  var publicKey: [UInt8]
  /// Nil for the hash of the public key.
  var subjectKeyID: [UInt8]?
  /// Nil if the certificate signs itself.
  var authorityKeyID: [UInt8]?
  var names = AlternativeNames()
  var subjectIsEmpty = false
  var policies: [CertificatePolicy] = []
  var nameConstraints = NameConstraints()

  func list(_ addresses: AuthorityAddresses) -> [CertificateExtension] {
    var list: [CertificateExtension] = []
    if !keyUsage.isEmpty { list.append(.keyUsage(keyUsage.applicable(to: publicKey))) }
    if !purposes.isEmpty { list.append(.extendedKeyUsage(purposes)) }
    if let basicConstraints { list.append(basicConstraints) }
    let ownKeyID = subjectKeyID ?? Certificate.keyID(ofPublicKey: publicKey)
    list.append(.subjectKeyID(ownKeyID))
    let issuerKeyID = authorityKeyID ?? ownKeyID
    if !issuerKeyID.isEmpty { list.append(.authorityKeyID(issuerKeyID)) }
    if !addresses.ocspServers.isEmpty || !addresses.issuingCertificates.isEmpty {
      list.append(
        .authorityInfoAccess(ocspServers: addresses.ocspServers, issuers: addresses.issuingCertificates))
    }
    if !policies.isEmpty { list.append(.policies(policies)) }
    if !names.isEmpty { list.append(.alternativeNames(names, isCritical: subjectIsEmpty)) }
    if let constraints = nameConstraints.certificateExtension { list.append(constraints) }
    if !addresses.crlDistributionPoints.isEmpty {
      list.append(.crlDistributionPoints(addresses.crlDistributionPoints))
    }
    if !addresses.deltaCRLDistributionPoints.isEmpty {
      list.append(.freshestCRL(addresses.deltaCRLDistributionPoints))
    }
    return list
  }
}
