internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Leases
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
      help: """
        Only tokens that still exist are found. Batch tokens have no accessor. Each token has up to 100 of its `leases`, \
        with what `stays_valid` after their revocation.
        """,
      [.update: { try find($1) }])
  ]

  private static let maximumHashes = 10_000
  private static let maximumLeases: Int = 100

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
      let leases = try call.leases(ofAudited: entry, limit: maximumLeases + 1)
      let rows: [JSONValue] = leases.prefix(maximumLeases).map { lease in
        [
          "lease_id": .string(lease.id), "stays_valid": .string(lease.remainder ?? ""),
          "namespace_path": .string(state.namespaces.path(of: lease.namespace)?.description ?? ""),
        ]
      }
      if !rows.isEmpty { token["leases"] = .array(rows) }
      if leases.count > maximumLeases { token["has_more_leases"] = true }
      found[recorded] = .object(token)
    }
    return .data(["tokens": .object(found)])
  }
}
