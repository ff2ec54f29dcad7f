internal import JSONText
internal import Primitives

/// Copies entities, their aliases and groups. They get new IDs.
struct IdentityCopy {
  let copy: ServerCopy

  func run() throws {
    try copy.forEach(in: "identity/entity/id") { id, entity in
      let new = try write("entity", id, entity.only("name", "metadata", "policies", "disabled"), "entities")
      for alias in entity["aliases"]?.arrayValue ?? [] {
        try writeAlias("entity-alias", alias, of: id, existing: new?["aliases"]?.arrayValue ?? [])
      }
    }
    var parents: [(id: String, members: JSONObject)] = []
    try copy.forEach(in: "identity/group/id") { id, group in
      var fields = group.only("name", "type", "metadata", "policies")
      if group["type"] != "external" { fields["member_entity_ids"] = list(group["member_entity_ids"]) }
      let new = try write("group", id, fields, "groups")
      if let alias = group["alias"] {
        try writeAlias("group-alias", alias, of: id, existing: [new?["alias"] ?? .null])
      }
      let members = list(group["member_group_ids"])
      if members != [] || list(new?["member_group_ids"]) != [] { parents.append((id, ["member_group_ids": members])) }
    }
    // Groups can contain groups that come later in the list.
    for (id, members) in parents {
      guard let new = copy.ids[id] else { continue }
      try copy.step { try copy.write("identity/group/id/" + new, members, "groups in groups") }
    }
  }

  /// An empty list removes the members of an earlier copy, which null would keep.
  private func list(_ value: JSONValue?) -> JSONValue { .array(value?.arrayValue ?? []) }

  /// Returns the record on the new server. A write with an existing name changes that entity or group.
  private func write(_ path: String, _ id: String, _ record: JSONObject, _ kind: String) throws -> JSONObject? {
    var fields = record
    fields["policies"] = list(record["policies"])
    try copy.write("identity/" + path, fields, kind)
    let new = try copy.target.write("identity/lookup/" + path, record.only("name"))
    copy.ids[id] = new?["id"]?.stringValue
    return new
  }

  private func writeAlias(_ path: String, _ alias: JSONValue, of owner: String, existing: [JSONValue]) throws {
    guard let accessor = alias["mount_accessor"]?.stringValue.flatMap({ copy.ids[$0] }),
      var fields = alias.objectValue?.only("name", "mount_accessor", "custom_metadata")
    else { return }
    fields["canonical_id"] = .string(owner)
    // An entity or group has one alias for each mount.
    let id = existing.first { $0["mount_accessor"]?.stringValue == accessor }?["id"]?.stringValue
    try copy.step { try copy.write("identity/" + path + (id.map { "/id/" + $0 } ?? ""), fields, "aliases") }
  }
}
