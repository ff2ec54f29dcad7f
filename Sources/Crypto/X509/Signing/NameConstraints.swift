internal import Cryptography
internal import Primitives

/// The names for which an authority may issue certificates (RFC 5280, section 4.2.1.10).
package struct NameConstraints: Sendable, Equatable {
  package struct Names: Sendable, Equatable {
    package var dnsDomains: [String] = []
    /// An address and its mask, of equal length.
    package var ipRanges: [[UInt8]] = []
    package var emailAddresses: [String] = []
    package var uriDomains: [String] = []

    package init() {}
    var isEmpty: Bool { self == Names() }

    /// GeneralSubtrees, without their tag.
    fileprivate var subtrees: [UInt8] {
      let names =
        dnsDomains.map(GeneralName.dns) + ipRanges.map(GeneralName.ip) + emailAddresses.map(GeneralName.email)
        + uriDomains.map(GeneralName.uri)
      return Array(names.map { DER.sequence($0) }.joined())
    }
  }

  package var permitted = Names()
  package var excluded = Names()

  package init() {}

  /// Nil without any constraints.
  package var certificateExtension: CertificateExtension? {
    var parts: [[UInt8]] = []
    if !permitted.isEmpty { parts.append(DER.implicit(0, permitted.subtrees, isConstructed: true)) }
    if !excluded.isEmpty { parts.append(DER.implicit(1, excluded.subtrees, isConstructed: true)) }
    if parts.isEmpty { return nil }
    return CertificateExtension(
      type: CertificateExtension.TypeID.nameConstraints, isCritical: true, value: DER.sequence(of: parts))
  }
}
