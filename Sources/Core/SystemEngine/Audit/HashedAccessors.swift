internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives

private enum Fields {
  static let path = Field.string("path", "The path of the device.")
  static let hashes = Field.strings("hashes", "Accessors as they are in the entries of the device.", required: true)
}

extension SystemEngine {
  static let hashedAccessorRoutes: [Route<SystemEngine>] = [
    Route(
      "audit-accessors/{path...}", names: .withoutEmptySegments, traits: .sudo,
      fields: [Fields.path.description, Fields.hashes.description],
      summary: "Find the tokens whose hashed accessors are in the entries of a device",
      help: "Only tokens that still exist are found. Batch tokens have no accessor.",
      [.update: { try find($1) }])
  ]

  private static let maximumHashes = 10_000

  /// An HMAC cannot be reversed, so the accessors of all tokens are hashed and compared.
  private static func find(_ call: Call) throws -> Reply {
    let state = try call.active.state
    let path = MountPath.normalized(call.capture("path"))
    guard state.audit.all.contains(where: { $0.path == path }) else {
      throw EngineError.invalid("unknown audit backend \"\(path)\"")
    }
    let hashes = StringSet(try call[Fields.hashes] ?? [])
    guard hashes.count <= maximumHashes else { throw EngineError.invalid("at most \(maximumHashes) hashes at a time") }
    var found = JSONObject()
    try call.forEachAuditedToken { entry, namespace in
      // Devices can also record accessors without hashing them.
      let hash = state.audit.hash(path, input: entry.accessor) ?? ""
      guard let recorded = [hash, entry.accessor].first(where: { hashes.contains($0) }) else { return }
      var token: JSONObject = [
        "accessor": .string(entry.accessor), "display_name": .string(entry.displayName), "path": .string(entry.path),
        "root": .bool(entry.isRoot),
      ]
      if !namespace.isRoot { token["namespace_path"] = namespace.shown }
      found[recorded] = .object(token)
    }
    return .data(["tokens": .object(found)])
  }
}
