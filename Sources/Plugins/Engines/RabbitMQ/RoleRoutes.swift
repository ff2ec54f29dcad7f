internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

extension RabbitMQMount {
  static let name = Field.string("name", "The role's name.")

  private enum Fields {
    static let tags = Field<String>(
      "tags", kind: .strings, help: "Tags of the users, separated by commas, for example management."
    ) { (raw) throws(FieldMismatch) in
      guard raw.arrayValue != nil else { return try Coercion.string(raw) }
      return try Coercion.strings(raw, splitting: false).joined(separator: ",")
    }
    static let hosts = json(
      "vhosts", #"Permissions by virtual host, for example {"/":{"configure":"","write":".*","read":".*"}}."#)
    static let topics = json(
      "vhost_topics", #"Permissions by virtual host and exchange, for example {"/":{"amq.topic":{"read":".*"}}}."#)

    /// JSON, or a text that contains it.
    private static func json(_ name: String, _ help: String) -> Field<JSONValue> {
      Field(name, kind: .string, help: help) { (raw) throws(FieldMismatch) in raw }.asFreeText
    }
  }

  private static let roles = "roles/"

  static let roleRoutes: [Route<RabbitMQMount>] = [
    Route(
      "roles/", summary: "The names of all roles",
      [.list: { mount, _ in .keys(try mount.storage.list(roles)) }]),
    Route(
      "roles/{name}",
      fields: [name.description, Fields.tags.description, Fields.hosts.description, Fields.topics.description],
      summary: "A role: what its users may do",
      help: "A write replaces the whole role. It needs tags or vhosts. Existing users keep their permissions.",
      [
        .read: { mount, call in
          guard let role = try mount.role(call.capture(name.name)) else { return .none }
          return .data(role.object)
        },
        .update: { mount, call in
          let role = try role(call)
          try mount.storage.put(roles + call.capture(name.name), JSONText(role.object).bytes)
          return .none
        },
        .delete: { mount, call in
          try mount.storage.delete(roles + call.capture(name.name))
          return .none
        },
      ]),
  ]

  func role(_ name: String) throws -> RoleRecord? {
    try storage.get(Self.roles + name).map { try RoleRecord($0.bytes) }
  }

  private static func role(_ call: Call) throws(EngineError) -> RoleRecord {
    func value(_ field: Field<JSONValue>) throws(EngineError) -> JSONValue? {
      let value = try call[field]
      return value == .null || value == .string("") ? nil : value
    }
    let tags = try call[Fields.tags] ?? ""
    let hosts = try value(Fields.hosts)
    if tags.isEmpty && hosts == nil { throw .invalid("both tags and vhosts not specified") }
    return RoleRecord(
      tags: tags, hosts: try hosts.map { (value) throws(EngineError) in try RoleRecord.hosts(value) } ?? [:],
      topics: try value(Fields.topics).map { (value) throws(EngineError) in try RoleRecord.topics(value) })
  }
}
