internal import Client
internal import JSONText
internal import Primitives

/// Reads identity groups. The server refers to their members and alias by ids, and files by names.
struct GroupReader {
  private let client: APIClient

  init(_ client: APIClient) { self.client = client }

  func groups(_ kind: ObjectKind) throws(APIError) -> [ConfigurationObject] {
    let names = try client.listed("identity/group/name")?.data?["keys"]?.arrayValue ?? []
    if names.isEmpty { return [] }
    let groupNames = try IdentityNames(client).byID("group")
    let entityNames = try IdentityNames(client).byID("entity")
    var groups: [ConfigurationObject] = []
    for name in names.compactMap(\.stringValue).sorted() {
      var group = ConfigurationObject(kind, name: name, fields: [:])
      guard group.isAddressable else {
        // An export has to say that it lacks this one.
        groups.append(group)
        continue
      }
      guard let data = try client.stored("identity/group/name/\(name)")?.data else { continue }
      var fields = ServerFormat.decoded(data, kind)
      fields["member_groups"] = try members("group", of: data, groupNames)
      // Logins decide who is in an external group, so its members do not count as a difference from the files.
      fields["member_entities"] = data["type"] == "external" ? .array([]) : try members("entity", of: data, entityNames)
      let alias = data["alias"]
      fields["alias"] = .string(alias?["name"]?.stringValue ?? "")
      let path = alias?["mount_path"]?.stringValue ?? ""
      fields["alias_auth_method"] = .string(
        path.hasPrefix("auth/") ? String(path.dropFirst(5).dropLast()) : path)
      group.fields = fields
      group.id = data["id"]?.stringValue ?? ""
      group.aliasID = alias?["id"]?.stringValue ?? ""
      groups.append(group)
    }
    return groups
  }

  private func members(_ kind: String, of group: JSONObject, _ own: StringMap<String>) throws(APIError) -> JSONValue {
    var names: [String] = []
    for id in (group["member_\(kind)_ids"]?.arrayValue ?? []).compactMap(\.stringValue) {
      let name = own[id] == nil ? try IdentityNames(client).nameInAncestor(kind, id: id) : own[id]
      names.append(name ?? id)
    }
    return .strings(names)
  }
}
