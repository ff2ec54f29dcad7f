internal import Client
internal import JSONText
internal import Primitives

/// Reads the objects of the OpenID provider that refer to others. The server refers to clients, groups and entities by
/// ids, which it chooses itself, and files by names.
struct OIDCReader {
  private let client: APIClient

  init(_ client: APIClient) { self.client = client }

  func objects(_ kind: ObjectKind) throws(APIError) -> [ConfigurationObject] {
    let names = try client.listed(kind.listPath(mount: ""))?.data?["keys"]?.arrayValue ?? []
    if names.isEmpty { return [] }
    let references: [(field: String, ids: String, names: StringMap<String>)] =
      kind.name == "oidc_assignment"
      ? [
        ("entities", "entity_ids", try IdentityNames(client).byID("entity")),
        ("groups", "group_ids", try IdentityNames(client).byID("group")),
      ] : [("allowed_clients", "allowed_client_ids", try OIDCClients(client).namesByID())]
    let ownAddress = try kind.name == "oidc_provider" ? self.ownAddress() : ""
    var objects: [ConfigurationObject] = []
    for name in names.compactMap(\.stringValue).sorted() {
      guard let data = try client.stored(kind.path(mount: "", name: name))?.data else { continue }
      var fields = ServerFormat.decoded(data, kind)
      for (field, ids, names) in references {
        fields[field] = .strings((data[ids]?.arrayValue ?? []).compactMap(\.stringValue).map { names[$0] ?? $0 })
      }
      if kind.name == "oidc_provider" {
        let issuer = address(data["issuer"]?.stringValue ?? "")
        fields["issuer"] = .string(issuer == ownAddress ? "" : issuer)
      }
      objects.append(ConfigurationObject(kind, name: name, fields: fields))
    }
    return objects
  }

  /// The address of issuers for which none was set. The server returns the whole URL of an issuer in both cases.
  private func ownAddress() throws(APIError) -> String {
    let configured = try client.stored("identity/oidc/config")?.data?["issuer"]?.stringValue ?? ""
    // If identity tokens have an issuer of their own, the built-in provider shows the server's address.
    let issuer = configured.isEmpty ? "identity/oidc" : "identity/oidc/provider/default"
    let document = try client.object(APIRequest("GET", "\(issuer)/.well-known/openid-configuration"))
    return address(document["issuer"]?.stringValue ?? "")
  }

  private func address(_ issuer: String) -> String {
    let own = "/v1/\(NamespaceSpelling.prefix(client.configuration.namespace))identity/oidc"
    return (issuer.firstRange(of: own) ?? issuer.firstRange(of: "/v1/identity/oidc")).map {
      String(issuer[..<$0.lowerBound])
    } ?? issuer
  }
}

/// The clients of the OpenID provider. The server gives each one an id.
struct OIDCClients {
  private let client: APIClient

  init(_ client: APIClient) { self.client = client }

  func namesByID() throws(APIError) -> StringMap<String> {
    let info = try client.listed("identity/oidc/client")?.data?["key_info"]?.objectValue?.members ?? []
    return StringMap(info.map { ($0.value["client_id"]?.stringValue ?? $0.name, $0.name) }) { $1 }
  }
}
