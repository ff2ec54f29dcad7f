internal import EngineAPI
internal import JSONText
internal import Primitives
internal import TokenIssuers

/// An item of `jwks_pairs`.
struct KeySetPair: Record {
  var location: RemoteLocation = RemoteLocation()

  static let schema: RecordSchema<KeySetPair> = RecordSchema("a key set") { pair in
    pair.state(\.location.url, "jwks_url").shown()
    pair.state(\.location.authorities, "jwks_ca_pem").shown()
  }

  static func list(_ raw: JSONValue) throws -> [KeySetPair] {
    var raw = raw
    if let text = raw.stringValue, !text.isEmpty { raw = (try? JSONParser.parse(text)) ?? raw }
    if raw.isNull || raw == "" { return [] }
    let invalid = EngineError.invalid(
      "invalid jwks_pairs: jwks_pairs must be provided as a list of json objects with the fields jwks_url and "
        + "jwks_ca_pem")
    guard let values = raw.arrayValue else { throw invalid }
    return try values.map { value in
      guard let pair = value.objectValue, let url = pair["jwks_url"]?.stringValue, !url.isEmpty else { throw invalid }
      return KeySetPair(location: RemoteLocation(url: url, authorities: pair["jwks_ca_pem"]?.stringValue ?? ""))
    }
  }
}
