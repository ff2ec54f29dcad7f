internal import Client
internal import JSONText
internal import Primitives

/// Reads the issuers of a PKI engine. The server refers to them by ids, and files by names.
struct IssuerReader {
  private let client: APIClient
  private let mount: String

  init(_ client: APIClient, mount: String) {
    self.client = client
    self.mount = mount
  }

  func issuers(_ kind: ObjectKind) throws(APIError) -> [ConfigurationObject] {
    let names = try namesByID()
    var issuers: [ConfigurationObject] = []
    for (id, name) in names.sorted(by: { $0.value < $1.value }) {
      guard let data = try client.stored(kind.path(mount: mount, name: id))?.data else { continue }
      var fields = ServerFormat.decoded(data, kind)
      // The reference to the key leads to the certificate, too.
      if data["key_id"]?.stringValue?.isEmpty == false { fields["certificate"] = nil }
      fields["manual_chain"] = .strings(
        (data["manual_chain"]?.arrayValue ?? []).compactMap(\.stringValue).map { $0 == id ? "self" : names[$0] ?? $0 })
      issuers.append(ConfigurationObject(kind, mount: mount, name: name, fields: fields))
    }
    return issuers
  }

  /// Empty if there is no issuer yet.
  func defaultIssuer(_ kind: ObjectKind) throws(APIError) -> [ConfigurationObject] {
    guard let data = try client.stored(kind.path(mount: mount, name: ""))?.data,
      let id = data["default"]?.stringValue, !id.isEmpty
    else { return [] }
    var fields = ServerFormat.decoded(data, kind)
    fields["default"] = .string(try namesByID()[id] ?? id)
    return [ConfigurationObject(kind, mount: mount, fields: fields)]
  }

  /// Issuers without a name have their id.
  private func namesByID() throws(APIError) -> StringMap<String> {
    let info = try client.listed("\(mount)/issuers")?.data?["key_info"]?.objectValue?.members ?? []
    return StringMap(
      info.map { issuer in
        let name = issuer.value["issuer_name"]?.stringValue ?? ""
        return (issuer.name, name.isEmpty ? issuer.name : name)
      }
    ) { $1 }
  }
}
