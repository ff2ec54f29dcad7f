internal import Cryptography
internal import EngineAPI
internal import Primitives
internal import X509

/// An alternative name of a type that others define, in the notation `OID;UTF8:value`.
struct OtherNameText: Sendable, Equatable {
  let type: String
  let value: String

  struct Malformed: Error, CustomStringConvertible { let description: String }

  init(_ text: String) throws(Malformed) {
    guard let semicolon = text.firstIndex(of: ";") else {
      throw Malformed(description: "expected a semicolon in other SAN \"\(text)\"")
    }
    type = String(text[..<semicolon])
    let rest = text[semicolon...].dropFirst()
    guard let colon = rest.firstIndex(of: ":") else {
      throw Malformed(description: "expected a colon in other SAN \"\(text)\"")
    }
    guard ["utf8", "utf-8"].contains(rest[..<colon].lowercased()) else {
      throw Malformed(
        description: "only utf8 other SANs are supported; found non-supported type in other SAN \"\(text)\"")
    }
    value = String(rest[colon...].dropFirst())
  }

  /// Nil if the type is not an object identifier.
  var name: AlternativeNames.OtherName? {
    guard DER.objectIdentifier(type) != nil else { return nil }
    return AlternativeNames.OtherName(type: type, value: DER.value(.utf8String, Array(value.utf8)))
  }
}

extension AlternativeNames.OtherName {
  /// The value, if it is a UTF8String.
  var utf8Text: String? {
    guard let text = CertificateExtension(type: type, value: value).text,
      DER.value(.utf8String, Array(text.utf8)) == value
    else { return nil }
    return text
  }
}
