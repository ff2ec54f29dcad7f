internal import Client
internal import JSONText
internal import Primitives

/// Writes the issuers of PKI engines. A new one is imported with its certificate, and gets its name and settings then.
struct IssuerWriter {
  private let client: APIClient

  init(_ client: APIClient) { self.client = client }

  func write(_ object: ConfigurationObject, _ fields: JSONObject, isNew: Bool) throws(APIError) {
    var settings = fields
    settings["pem_bundle"] = nil
    settings["certificate"] = nil
    var reference = object.name
    if let bundle = fields["pem_bundle"] {
      reference = try imported(bundle, "bundle", object)
      // The name passes to the issuer of a new bundle. The earlier one stays, because its certificates need its CRL.
      if !isNew, let earlier = try client.stored(object.path)?.data?["issuer_id"]?.stringValue, earlier != reference {
        try client.accepted(.patch("\(object.mount)/issuer/\(earlier)", ["issuer_name": ""]))
      }
      settings["issuer_name"] = .string(object.name)
    } else if isNew, let certificate = fields["certificate"] {
      reference = try imported(certificate, "cert", object)
      settings["issuer_name"] = .string(object.name)
    }
    // A POST would reset the name.
    try client.accepted(.patch("\(object.mount)/issuer/\(reference)", settings))
  }

  func writeDefault(_ object: ConfigurationObject, _ fields: JSONObject) throws(APIError) {
    var body = fields
    if body["default"] == nil { body["default"] = try client.stored(object.path)?.data?["default"] }
    try client.accepted(APIRequest("POST", object.path, body: body))
  }

  /// The id of the issuer in a bundle: the one with a key, if the bundle contains a chain.
  private func imported(
    _ bundle: JSONValue, _ kind: String, _ object: ConfigurationObject
  ) throws(APIError) -> String {
    let request = APIRequest("POST", "\(object.mount)/issuers/import/\(kind)", body: ["pem_bundle": bundle])
    let data = try client.sendVerified(request).data ?? [:]
    let withKey = data["mapping"]?.objectValue?.members.first { $0.value.stringValue?.isEmpty == false }
    let issuers = ["imported_issuers", "existing_issuers"].flatMap { data[$0]?.arrayValue ?? [] }
    guard let id = withKey?.name ?? issuers.first?.stringValue else {
      throw .malformed("the bundle of \(object.title) contains no certificate of an authority")
    }
    return id
  }
}
