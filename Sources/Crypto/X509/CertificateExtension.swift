internal import COpenSSL
internal import Cryptography
internal import Primitives

/// An extension as it is in the certificate, known or not.
package struct CertificateExtension: Sendable, Equatable {
  /// The object identifier in dotted notation.
  package let type: String
  package let isCritical: Bool
  /// In DER, with tag and length.
  package let value: [UInt8]

  package init(type: String, isCritical: Bool = false, value: [UInt8]) {
    self.type = type
    self.isCritical = isCritical
    self.value = value
  }

  init(_ raw: OpaquePointer) throws(MalformedStructure) {
    type = try ASN1.objectIdentifier(X509_EXTENSION_get_object(raw))
    isCritical = X509_EXTENSION_get_critical(raw) > 0
    guard let data = X509_EXTENSION_get_data(raw) else { throw MalformedStructure("an extension has no value") }
    value = ASN1.bytes(data)
  }

  var der: [UInt8] {
    let type = DER.objectIdentifier(type) ?? []
    return isCritical
      ? DER.sequence(type, DER.boolean(true), DER.octets(value)) : DER.sequence(type, DER.octets(value))
  }

  /// The value as text; nil if it is not of a string type.
  package var text: String? {
    value.withUnsafeBufferPointer { value in
      var position = value.baseAddress
      guard let parsed = d2i_ASN1_TYPE(nil, &position, value.count) else {
        ERR_clear_error()
        return nil
      }
      defer { ASN1_TYPE_free(parsed) }
      let types = [
        V_ASN1_UTF8STRING, V_ASN1_PRINTABLESTRING, V_ASN1_IA5STRING, V_ASN1_T61STRING, V_ASN1_NUMERICSTRING,
        V_ASN1_GENERALSTRING, V_ASN1_BMPSTRING,
      ]
      guard position == value.baseAddress.map({ $0 + value.count }), types.contains(ASN1_TYPE_get(parsed)),
        let string = parsed.pointee.value.asn1_string
      else { return nil }
      return ASN1.text(string)
    }
  }
}
