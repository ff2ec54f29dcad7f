internal import COpenSSL
internal import Cryptography
internal import Primitives

/// The names of a certificate's holder beside its subject, by kind (RFC 5280, section 4.2.1.6).
package struct AlternativeNames: Sendable, Equatable {
  package var dnsNames: [String] = []
  package var emailAddresses: [String] = []
  package var uris: [String] = []
  /// 4 bytes or 16.
  package var ipAddresses: [[UInt8]] = []
  package var directoryNames: [DistinguishedName] = []
  /// Names of types that others define, such as user principal names.
  package var otherNames: [OtherName] = []

  package struct OtherName: Sendable, Equatable {
    package let type: String
    /// The value in DER.
    package let value: [UInt8]

    package init(type: String, value: [UInt8]) {
      self.type = type
      self.value = value
    }
  }

  package init() {}

  /// - Parameter names: a `GENERAL_NAMES`.
  init(_ names: OpaquePointer) throws(MalformedStructure) {
    for index in 0..<max(0, coffer_general_names_count(names)) {
      guard let name = coffer_general_name(names, index) else { continue }
      try add(name.pointee)
    }
  }

  private mutating func add(_ name: GENERAL_NAME) throws(MalformedStructure) {
    switch name.type {
    case GEN_DNS: dnsNames.append(try ASN1.asciiName(name.d.dNSName))
    case GEN_EMAIL: emailAddresses.append(try ASN1.asciiName(name.d.rfc822Name))
    case GEN_URI: uris.append(try ASN1.asciiName(name.d.uniformResourceIdentifier))
    case GEN_IPADD:
      let address = ASN1.bytes(name.d.iPAddress)
      guard address.count == 4 || address.count == 16 else { throw MalformedStructure("an IP address is invalid") }
      ipAddresses.append(address)
    case GEN_DIRNAME: directoryNames.append(try DistinguishedName(name.d.directoryName))
    case GEN_OTHERNAME:
      guard let other = name.d.otherName, let value = DER.encode({ i2d_ASN1_TYPE(other.pointee.value, $0) }) else {
        throw MalformedStructure("an alternative name is invalid")
      }
      otherNames.append(OtherName(type: try ASN1.objectIdentifier(other.pointee.type_id), value: value))
    // Registered identifiers and names of X.400 and EDI identify nobody here.
    default: break
    }
  }
}
