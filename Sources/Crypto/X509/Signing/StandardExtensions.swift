internal import Cryptography
internal import Primitives

/// Builds the extensions of RFC 5280, section 4.2. Names are values here, never configuration text: a comma in one
/// cannot begin another.
extension CertificateExtension {
  /// Object identifiers of extensions.
  package enum TypeID {
    package static let subjectKeyID = "2.5.29.14"
    package static let keyUsage = "2.5.29.15"
    package static let alternativeNames = "2.5.29.17"
    package static let basicConstraints = "2.5.29.19"
    package static let nameConstraints = "2.5.29.30"
    package static let crlDistributionPoints = "2.5.29.31"
    package static let policies = "2.5.29.32"
    package static let authorityKeyID = "2.5.29.35"
    package static let extendedKeyUsage = "2.5.29.37"
    package static let freshestCRL = "2.5.29.46"
    package static let authorityInfoAccess = "1.3.6.1.5.5.7.1.1"
  }

  package static func keyUsage(_ usage: KeyUsage) -> CertificateExtension {
    // The library's constants number the bits from the highest of the first byte. The ninth one is in the second byte.
    let bits = (0..<8).filter { usage.rawValue & (0x80 >> UInt32($0)) != 0 }
    return CertificateExtension(
      type: TypeID.keyUsage, isCritical: true, value: DER.flags(bits + (usage.contains(.decipherOnly) ? [8] : [])))
  }

  /// - Parameter purposes: object identifiers.
  package static func extendedKeyUsage(_ purposes: [String]) -> CertificateExtension {
    CertificateExtension(
      type: TypeID.extendedKeyUsage, value: DER.sequence(of: purposes.compactMap { DER.objectIdentifier($0) }))
  }

  /// - Parameter pathLength: how many authorities may follow; nil for any number.
  package static func basicConstraints(isAuthority: Bool, pathLength: Int? = nil) -> CertificateExtension {
    var parts: [[UInt8]] = []
    if isAuthority { parts.append(DER.boolean(true)) }
    if isAuthority, let pathLength { parts.append(DER.integer(UInt64(clamping: pathLength))) }
    return CertificateExtension(type: TypeID.basicConstraints, isCritical: true, value: DER.sequence(of: parts))
  }

  package static func subjectKeyID(_ id: [UInt8]) -> CertificateExtension {
    CertificateExtension(type: TypeID.subjectKeyID, value: DER.octets(id))
  }

  package static func authorityKeyID(_ id: [UInt8]) -> CertificateExtension {
    CertificateExtension(type: TypeID.authorityKeyID, value: DER.sequence(DER.implicit(0, id)))
  }

  /// - Parameter isCritical: required if the subject is empty.
  package static func alternativeNames(_ names: AlternativeNames, isCritical: Bool) -> CertificateExtension {
    CertificateExtension(
      type: TypeID.alternativeNames, isCritical: isCritical, value: DER.sequence(of: names.generalNames))
  }

  /// Where clients find the issuer's certificate, and its OCSP responders.
  package static func authorityInfoAccess(ocspServers: [String], issuers: [String]) -> CertificateExtension {
    func access(_ method: String, _ url: String) -> [UInt8] {
      DER.sequence(DER.objectIdentifier(method) ?? [], GeneralName.uri(url))
    }
    return CertificateExtension(
      type: TypeID.authorityInfoAccess,
      value: DER.sequence(
        of: ocspServers.map { access("1.3.6.1.5.5.7.48.1", $0) } + issuers.map { access("1.3.6.1.5.5.7.48.2", $0) }))
  }

  package static func crlDistributionPoints(_ urls: [String]) -> CertificateExtension {
    CertificateExtension(type: TypeID.crlDistributionPoints, value: distributionPoints(urls))
  }

  /// Where clients find delta CRLs, which have the changes since the last complete CRL.
  package static func freshestCRL(_ urls: [String]) -> CertificateExtension {
    CertificateExtension(type: TypeID.freshestCRL, value: distributionPoints(urls))
  }

  /// One point for each URL, since the names of one point must lead to the same CRL.
  private static func distributionPoints(_ urls: [String]) -> [UInt8] {
    DER.sequence(
      of: urls.map { url in
        let fullName = DER.implicit(0, GeneralName.uri(url), isConstructed: true)
        return DER.sequence(DER.explicit(0, fullName))
      })
  }
}

/// Names of several kinds in DER (RFC 5280, section 4.2.1.6).
enum GeneralName {
  static func email(_ text: String) -> [UInt8] { DER.implicit(1, Array(text.utf8)) }
  static func dns(_ text: String) -> [UInt8] { DER.implicit(2, Array(text.utf8)) }
  static func uri(_ text: String) -> [UInt8] { DER.implicit(6, Array(text.utf8)) }
  static func ip(_ bytes: [UInt8]) -> [UInt8] { DER.implicit(7, bytes) }
}

extension AlternativeNames {
  package var isEmpty: Bool { self == AlternativeNames() }

  fileprivate var generalNames: [[UInt8]] {
    var names = otherNames.map { other in
      DER.implicit(0, (DER.objectIdentifier(other.type) ?? []) + DER.explicit(0, other.value), isConstructed: true)
    }
    names += dnsNames.map(GeneralName.dns)
    names += emailAddresses.map(GeneralName.email)
    names += ipAddresses.map(GeneralName.ip)
    names += uris.map(GeneralName.uri)
    names += directoryNames.map { DER.explicit(4, $0.der) }
    return names
  }
}
