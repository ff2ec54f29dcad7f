internal import EngineAPI
internal import JSONText
internal import Primitives

private enum Fields {
  static let tags: Field<String> = Field(
    "tags", kind: .strings, help: "Tags of the users, separated by commas, for example management."
  ) { (raw) throws(FieldMismatch) in
    guard raw.arrayValue != nil else { return try Coercion.string(raw) }
    return try Coercion.strings(raw, splitting: false).joined(separator: ",")
  }
  static let hosts: Field<JSONValue> = json(
    "vhosts", #"Permissions by virtual host, for example {"/":{"configure":"","write":".*","read":".*"}}."#)
  static let topics: Field<JSONValue> = json(
    "vhost_topics", #"Permissions by virtual host and exchange, for example {"/":{"amq.topic":{"read":".*"}}}."#)

  /// JSON, or a text that contains it.
  private static func json(_ name: String, _ help: String) -> Field<JSONValue> {
    Field(name, kind: .string, help: help) { (raw) throws(FieldMismatch) in raw }.asFreeText
  }
}

/// What the users of a role may do. Each permission consists of regular expressions for the names of resources, as in
/// requests to the management API. An empty expression permits nothing.
struct RabbitMQRoleRecord: Record {
  /// Separated by commas.
  var tags: String = ""
  /// `{"configure": …, "read": …, "write": …}` by virtual host.
  var hosts: JSONObject = [:]
  /// `{"read": …, "write": …}` by virtual host and exchange. Nil if the client has not sent any.
  var topics: JSONObject?

  static let schema: RecordSchema<Self> = RecordSchema("a RabbitMQ role") { role in
    role.field(\.tags, Fields.tags).essential()
    role.field(\.hosts, Fields.hosts) { isEmpty($0) ? [:] : try hosts($0) }.essential()
    role.rule { role, call in
      if role.tags.isEmpty, isEmpty(try call[Fields.hosts] ?? .null) {
        throw EngineError.invalid("both tags and vhosts not specified")
      }
    }
    role.field(\.topics, Fields.topics) { isEmpty($0) ? nil : try topics($0) }
  }

  // MARK: Permissions of a request

  private static func isEmpty(_ value: JSONValue) -> Bool { value.isNull || value == "" }

  /// - Parameter value: an object, or a text that contains one.
  private static func hosts(_ value: JSONValue) throws(EngineError) -> JSONObject {
    try each(in: try object(value, "vhosts"), "vhosts") { (host) throws(EngineError) in
      try permission(host, ["configure", "read", "write"], "vhosts")
    }
  }

  private static func topics(_ value: JSONValue) throws(EngineError) -> JSONObject {
    try each(in: try object(value, "vhost_topics"), "vhost_topics") { (host) throws(EngineError) in
      try each(in: host, "vhost_topics") { (exchange) throws(EngineError) in
        try permission(exchange, ["read", "write"], "vhost_topics")
      }
    }
  }

  private static func object(_ value: JSONValue, _ field: String) throws(EngineError) -> JSONObject {
    if let object = value.objectValue { return object }
    let parsed = value.stringValue.flatMap { try? JSONParser.parse($0) }
    if parsed == .some(.null) { return [:] }
    guard let object = parsed?.objectValue else {
      throw .invalid("\(field) must be a JSON object with the names of virtual hosts")
    }
    return object
  }

  private static func each(
    in object: JSONObject, _ field: String, _ convert: (JSONObject) throws(EngineError) -> JSONObject
  ) throws(EngineError) -> JSONObject {
    var converted = JSONObject()
    for member in object.sorted.members {
      guard let inner = member.value.isNull ? JSONObject() : member.value.objectValue else {
        throw .invalid("\(field): the value of \"\(member.name)\" must be an object")
      }
      converted[member.name] = .object(try convert(inner))
    }
    return converted
  }

  private static func permission(
    _ object: JSONObject, _ kinds: [String], _ field: String
  ) throws(EngineError) -> JSONObject {
    var permission = JSONObject()
    for kind in kinds {
      let value = object.members.first { $0.name.lowercased() == kind }?.value ?? ""
      guard let expression = value.isNull ? "" : value.stringValue else {
        throw .invalid("\(field): \"\(kind)\" must be a string with a regular expression")
      }
      permission[kind] = .string(expression)
    }
    return permission
  }
}

extension RabbitMQMount {
  static let name = Field.string("name", "The role's name.")

  static let roleRoutes: [Route<RabbitMQMount>] = [
    Route("roles/", summary: "The names of all roles").listing(\.roles),
    Route(
      "roles/{name}", fields: [name.description], summary: "A role: what its users may do",
      help: "A write replaces the whole role. It needs tags or vhosts. Existing users keep their permissions."
    ).storing(\.roles, [.read, .update, .delete], writes: .whole),
  ]
}
