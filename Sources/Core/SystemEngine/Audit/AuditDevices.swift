internal import AuditAPI
internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives

private enum Fields {
  static let path = Field.string("path", "The path of the device.")
  static let type = Field.string("type", "The type of the device: file, socket, syslog or http.", required: true)
  static let description = Field.string("description", "A description of the device.").asFreeText
  static let options = Field.keyValues("options", "Options of the device, such as file_path.")
    .withSecretKeys(["headers"])
  static let local = Field.bool("local", "Exclude the device from replication.")
  static let input = Field.string("input", "The text to hash.", secret: true)
  static let hmac = Field.bool("hmac", "Whether the header's values are hashed.")
  static let header = Field.string("header", "The header's name.")
}

extension SystemEngine {
  static let auditRoutes: [Route<SystemEngine>] = [
    Route("audit/", traits: [.sudo, .dataAtTop], summary: "List the audit devices", [.read: { try devices($1) }]),
    Route(
      "audit/{path...}", names: .withoutEmptySegments, traits: [.sudo, .dataAtTop],
      fields: [
        Fields.path.description, Fields.type.description, Fields.description.description, Fields.options.description,
        Fields.local.description,
      ], summary: "Enable and disable an audit device",
      [.update: { try enableDevice($1) }, .delete: { try disableDevice($1) }]
    ).refusing(contradictionsOf: AuditDeviceSettings.self),
    Route(
      "audit-hash/{path...}", names: .withoutEmptySegments, traits: [.dataAtTop, .keepsConfiguration, .pureUpdates],
      fields: [Fields.path.description, Fields.input.description],
      summary: "The hash of a text in the entries of a device", [.update: { try hash($1) }]),
    Route(
      "audit-chain/{path...}", names: .withoutEmptySegments, traits: [.sudo], fields: [Fields.path.description],
      summary: "The latest entry of a device that chains its entries", [.read: { try chainHead($1) }]),
    Route(
      "config/auditing/request-headers/", traits: [.sudo, .dataAtTop],
      summary: "List the request headers that the audit log contains",
      [.read: { try auditedHeaders($1) }]),
    Route(
      "config/auditing/request-headers/{header:any}", names: [.lowercased, .trimmed], traits: [.sudo, .dataAtTop],
      fields: [Fields.header.description, Fields.hmac.description],
      summary: "Add or remove a request header in the audit log",
      [.read: { try auditedHeader($1) }, .update: { try auditHeader($1) }, .delete: { try stopAuditingHeader($1) }]),
  ]

  private static func devices(_ call: Call) throws -> Reply {
    .data(
      JSONObject(
        try call.active.state.audit.all.map { entry in
          (
            entry.path,
            [
              "description": .string(entry.description), "local": .bool(entry.local),
              "options": .object(
                JSONObject(entry.options.sorted { $0.key < $1.key }.map { ($0.key, .string($0.value)) })),
              "path": .string(entry.path), "type": .string(entry.type),
            ]
          )
        }))
  }

  private static func enableDevice(_ call: Call) throws -> Reply {
    let (session, state) = try call.active
    guard session.node.settings.allowsAuditCreation else {
      throw EngineError.invalid(
        "the server's configuration has unsafe_allow_api_audit_creation = false: declare the device in an audit stanza")
    }
    let audit = state.audit
    let entry = AuditTableEntry(
      path: MountPath.normalized(call.capture("path")), type: try call[Fields.type] ?? "",
      description: try call[Fields.description] ?? "", local: try call[Fields.local] ?? false,
      options: try call[Fields.options] ?? [:])
    let options = JSONObject(entry.options.sorted { $0.key < $1.key }.map { ($0.key, JSONValue.string($0.value)) })
    try call.refuseMisspelt(options, among: AuditOptionNames.all)
    try AuditDeviceSettings(entry).check(replacing: nil, in: call)
    let existing = audit.all
    // Two devices with the same file would break each other's hash chain and log rotation.
    if entry.type == "file", let file = entry.options["file_path"], !file.isEmpty,
      existing.contains(where: { $0.options["file_path"] == file }),
      !existing.contains(where: { $0.path.hasPrefix(entry.path) || entry.path.hasPrefix($0.path) })
    {
      throw EngineError.invalid("file_path already in use: invalid configuration")
    }
    if let refusal = LocalOutput(entry).flatMap(session.node.settings.outputRefusal) {
      throw EngineError.invalid(refusal)
    }
    try audit.enable(entry)
    return .none
  }

  private static func disableDevice(_ call: Call) throws -> Reply {
    try call.active.state.audit.disable(MountPath.normalized(call.capture("path")))
    return .none
  }

  private static func hash(_ call: Call) throws -> Reply {
    guard let input = try call[Fields.input], !input.isEmpty else {
      throw EngineError.invalid("the \"input\" parameter is empty")
    }
    let path = MountPath.normalized(call.capture("path"))
    guard let hash = try call.active.state.audit.hash(path, input: input) else {
      throw EngineError.invalid("unknown audit backend \"\(path)\"")
    }
    return .data(["hash": .string(hash)])
  }

  private static func chainHead(_ call: Call) throws -> Reply {
    let path = MountPath.normalized(call.capture("path"))
    let audit = try call.active.state.audit
    guard audit.all.contains(where: { $0.path == path }) else {
      throw EngineError.invalid("unknown audit backend \"\(path)\"")
    }
    guard let head = audit.chainHead(path) else {
      throw EngineError.invalid("the audit device \"\(path)\" does not chain its entries")
    }
    return .data(["id": .string(head.id), "seq": .int(head.sequence), "hash": .string(head.hash)])
  }

  // MARK: Headers

  private static func auditedHeaders(_ call: Call) throws -> Reply {
    let headers = try call.active.state.audit.auditedHeaders.sorted { $0.key < $1.key }
    return .data(["headers": .object(JSONObject(headers.map { ($0.key, ["hmac": .bool($0.value)] as JSONValue) }))])
  }

  private static func auditedHeader(_ call: Call) throws -> Reply {
    // Clients expect the name as they wrote it in the request.
    let name = call.spellings["header"] ?? ""
    guard let isHashed = try call.active.state.audit.auditedHeaders[call.capture("header")] else {
      throw EngineError.invalid("Could not find header in config")
    }
    return .data(JSONObject([(name, ["hmac": .bool(isHashed)] as JSONValue)]))
  }

  private static func auditHeader(_ call: Call) throws -> Reply {
    try call.active.state.audit.auditHeader(call.capture("header"), isHashed: try call[Fields.hmac] ?? false)
    return .none
  }

  private static func stopAuditingHeader(_ call: Call) throws -> Reply {
    try call.active.state.audit.stopAuditingHeader(call.capture("header"))
    return .none
  }
}
