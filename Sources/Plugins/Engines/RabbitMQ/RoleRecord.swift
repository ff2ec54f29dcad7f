internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

/// What the users of a role may do. Each permission consists of regular expressions for the names of resources, as in
/// requests to the management API. An empty expression permits nothing.
struct RoleRecord: Sendable, Equatable {
  /// Separated by commas.
  var tags: String
  /// `{"configure": …, "read": …, "write": …}` by virtual host.
  var hosts: JSONObject
  /// `{"read": …, "write": …}` by virtual host and exchange. Nil if the client has not sent any.
  var topics: JSONObject?

  var object: JSONObject {
    [
      "tags": .string(tags), "vhost_topics": topics.map { JSONValue.object($0) } ?? JSONValue.null,
      "vhosts": .object(hosts),
    ]
  }

  init(tags: String, hosts: JSONObject, topics: JSONObject?) {
    self.tags = tags
    self.hosts = hosts
    self.topics = topics
  }

  init(_ bytes: [UInt8]) throws(StoreError) {
    guard let record = (try? JSONText(trusted: bytes).parsed())?.objectValue, let tags = record["tags"]?.stringValue,
      let hosts = record["vhosts"]?.objectValue
    else { throw StoreError.damaged("a RabbitMQ role cannot be read: write it again or restore a snapshot") }
    self.init(tags: tags, hosts: hosts, topics: record["vhost_topics"]?.objectValue)
  }

  // MARK: Permissions of a request

  /// - Parameter value: an object, or a text that contains one.
  static func hosts(_ value: JSONValue) throws(EngineError) -> JSONObject {
    try each(in: try object(value, "vhosts"), "vhosts") { (host) throws(EngineError) in
      try permission(host, ["configure", "read", "write"], "vhosts")
    }
  }

  static func topics(_ value: JSONValue) throws(EngineError) -> JSONObject {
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
