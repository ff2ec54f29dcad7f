internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives

extension SystemEngine {
  private static let droppedKeys = Field.strings(
    "drop_keys", "For a deletion: the paths in misread_keys whose ciphertexts nobody needs to decrypt.")

  /// For data that this server found in its storage folder and converted.
  static let migrationRoutes: [Route<SystemEngine>] = [
    Route(
      "migration", traits: [.sudo], fields: [droppedKeys.description],
      summary: "The way back to the server whose data was converted",
      [
        .read: { try migration($1) },
        .delete: { _, call in
          let (session, state) = try call.active
          try session.node.migration.finish(state, droppedKeys: try call[droppedKeys] ?? [])
          return .none
        },
      ])
  ]

  private static func migration(_ call: Call) throws -> Reply {
    let (session, state) = try call.active
    let node = session.node
    var data = JSONObject()
    // A conversion of a snapshot leaves no record, and neither does the restoration of a key.
    let misread = try node.migration.misreadKeys(state)
    if !misread.isEmpty { data["misread_keys"] = .strings(misread) }
    guard let record = try node.migration.record else { return data.isEmpty ? .none : .data(data) }
    data["converted"] = .string(record.time.rfc3339)
    data["finished"] = .bool(record.finished != nil)
    if let source = node.composition.migrationSource, source.exists {
      data["program"] = .string(source.program)
      data["location"] = .string(source.location)
    }
    return .data(data)
  }
}
