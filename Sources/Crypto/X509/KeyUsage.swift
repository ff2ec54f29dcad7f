internal import Primitives

/// What a certificate's key may be used for (RFC 5280, section 4.2.1.3).
package struct KeyUsage: OptionSet, Sendable, Hashable {
  package let rawValue: UInt32
  package init(rawValue: UInt32) { self.rawValue = rawValue }

  // The values of OpenSSL's KU_ constants.
  package static let digitalSignature = KeyUsage(rawValue: 0x80)
  package static let contentCommitment = KeyUsage(rawValue: 0x40)
  package static let keyEncipherment = KeyUsage(rawValue: 0x20)
  package static let dataEncipherment = KeyUsage(rawValue: 0x10)
  package static let keyAgreement = KeyUsage(rawValue: 0x08)
  package static let certificateSigning = KeyUsage(rawValue: 0x04)
  package static let crlSigning = KeyUsage(rawValue: 0x02)
  package static let encipherOnly = KeyUsage(rawValue: 0x01)
  package static let decipherOnly = KeyUsage(rawValue: 0x8000)
}

/// Object identifiers of purposes (RFC 5280, section 4.2.1.12).
package enum ExtendedKeyUsage {
  package static let any = "2.5.29.37.0"
  package static let serverAuthentication = "1.3.6.1.5.5.7.3.1"
  package static let clientAuthentication = "1.3.6.1.5.5.7.3.2"
  package static let ocspSigning = "1.3.6.1.5.5.7.3.9"
}
