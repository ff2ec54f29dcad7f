internal import COpenSSL
internal import Cryptography
internal import Primitives

/// The name of a subject or issuer: a list of attributes (RFC 5280, section 4.1.2.4).
package struct DistinguishedName: Sendable, Equatable {
  package struct Attribute: Sendable, Equatable {
    /// The type's object identifier, such as `2.5.4.3`.
    package let type: String
    package let value: String

    package init(type: String, value: String) {
      self.type = type
      self.value = value
    }
  }

  /// Object identifiers of attribute types (X.520).
  package enum AttributeType {
    package static let commonName = "2.5.4.3"
    package static let serialNumber = "2.5.4.5"
    package static let country = "2.5.4.6"
    package static let locality = "2.5.4.7"
    package static let province = "2.5.4.8"
    package static let streetAddress = "2.5.4.9"
    package static let organization = "2.5.4.10"
    package static let organizationalUnit = "2.5.4.11"
    package static let postalCode = "2.5.4.17"
    package static let userID = "0.9.2342.19200300.100.1.1"
  }

  package let attributes: [Attribute]
  package let der: [UInt8]

  init(_ name: OpaquePointer?) throws(MalformedStructure) {
    var attributes: [Attribute] = []
    for index in 0..<max(0, X509_NAME_entry_count(name)) {
      guard let entry = X509_NAME_get_entry(name, index), let data = X509_NAME_ENTRY_get_data(entry),
        let value = ASN1.text(data)
      else { throw MalformedStructure("a name contains invalid text") }
      let type = try ASN1.objectIdentifier(X509_NAME_ENTRY_get_object(entry))
      attributes.append(Attribute(type: type, value: value))
    }
    self.attributes = attributes
    var der: UnsafePointer<UInt8>?
    var count = 0
    guard X509_NAME_get0_der(name, &der, &count) == 1, let der else { throw MalformedStructure("a name is invalid") }
    self.der = Array(UnsafeBufferPointer(start: der, count: count))
  }

  package func values(of type: String) -> [String] { attributes.filter { $0.type == type }.map(\.value) }

  /// The last one, as other implementations have it. Empty if there is none.
  package var commonName: String { values(of: AttributeType.commonName).last ?? "" }
}
