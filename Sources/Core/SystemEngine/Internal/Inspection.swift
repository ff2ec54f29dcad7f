internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives

private enum Fields {
  static let tag = Field.string("tag", "The sort key of the mounts: `root`, `uuid`, `accessor` or `storage`.")
}

/// Shows how the server routes paths to engines, for debugging. The configuration must enable it.
extension SystemEngine {
  static let inspectionRoutes: [Route<SystemEngine>] = [
    Route(
      "internal/inspect/router/{tag}", traits: [.sudo], fields: [Fields.tag.description],
      summary: "The routing table of the mounts", [.read: { try router($1) }])
  ]

  private static func router(_ call: Call) throws -> Reply {
    let session = try call.active.session
    let namespace = try call.namespace
    guard session.node.settings.introspectionEndpoint else { throw EngineError.invalid("introspection is not enabled") }
    let tag = call.capture("tag")
    let key: (MountEntry) -> String
    switch tag {
    case "root": key = { $0.requestPath }
    case "uuid": key = { $0.uuid }
    case "accessor": key = { $0.accessor }
    case "storage": key = { $0.storagePrefix }
    default: throw EngineError.unsupportedPath
    }
    let entries = (namespace.mounts.all(.secret) + namespace.mounts.all(.auth)).map(\.entry)
    let records = entries.sorted { key($0) < key($1) }.map { entry -> JSONValue in
      [
        "accessor": .string(entry.accessor), "mount_namespace": "", "mount_path": .string(entry.path),
        "mount_type": .string(entry.type), "storage_prefix": .string(entry.storagePrefix), "tainted": false,
        "uuid": .string(entry.uuid),
      ]
    }
    return .data(JSONObject([(tag, .array(records))]))
  }
}
