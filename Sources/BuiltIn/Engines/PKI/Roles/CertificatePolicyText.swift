internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import X509

/// Reads certificate policies: object identifiers, or JSON objects with further details.
enum CertificatePolicyText {
  static func policies(_ texts: [String]) throws(EngineError) -> [CertificatePolicy] {
    var policies: [CertificatePolicy] = []
    for text in texts where !text.isEmpty {
      if DER.objectIdentifier(text) != nil {
        policies.append(CertificatePolicy(id: text))
        continue
      }
      guard let value = try? JSONParser.parse(text), let id = value["oid"]?.stringValue,
        DER.objectIdentifier(id) != nil
      else {
        throw .invalid("Policy Identifier \"\(text)\" is neither a valid OID nor a JSON object with the member oid")
      }
      let url = value["cps"]?.stringValue ?? ""
      guard url.isEmpty || URLText.isURI(url) else { throw .invalid("the cps \"\(url)\" of a policy is not a URL") }
      policies.append(CertificatePolicy(id: id, statementURL: url, notice: value["notice"]?.stringValue ?? ""))
    }
    return policies
  }

  /// Splits the field's text at commas, except inside of JSON.
  static func split(_ raw: JSONValue) throws(FieldMismatch) -> [String] {
    guard let text = raw.stringValue, let first = text.trimmingWhitespace().utf8.first,
      first == UInt8(ascii: "[") || first == UInt8(ascii: "{")
    else { return try Coercion.strings(raw, splitting: true) }
    guard let value = try? JSONParser.parse(text) else { throw FieldMismatch("the text is neither a list nor JSON") }
    return (value.arrayValue ?? [value]).map { element in
      element.stringValue ?? String(decoding: JSONText(element).bytes, as: UTF8.self)
    }
  }
}
