internal import EngineAPI
internal import JSONText
internal import Primitives
internal import X509

/// Certificates in a field of a role.
struct PEMCertificates: RecordValue {
  /// As the request contained it.
  var text: String = ""
  var all: [Certificate] = []

  static func parsed(_ text: String) -> PEMCertificates? {
    try? PEMCertificates(text: text, all: Certificate.all(pem: text))
  }

  static func decoded(_ json: JSONValue, _ units: StoredUnits) -> PEMCertificates? { json.stringValue.flatMap(parsed) }
  var shown: JSONValue { .string(text) }
}
