internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives

private enum Fields {
  static let enable = Field.bool("enable", "Whether websites of other origins can use the API.")
  /// The name in a read, which clients write back.
  static let enabled: Field<Bool> = enable.underOlderName("enabled")
  static let origins = Field.strings("allowed_origins", "The allowed origins, or `*` for all.")
  static let headers = Field.strings("allowed_headers", "Allowed request headers in addition to the standard ones.")
  static let values = Field.strings("values", "The header's values.")
  static let multivalue = Field.bool("multivalue", "Return all values as a list.")
  static let header = Field.string("header", "The header's name.")
  static let subsystem = Field.string("subsystem", "The part to reload: license, log or listener.")
}

extension SystemEngine {
  static let configurationRoutes: [Route<SystemEngine>] = [
    Route(
      "config/cors", traits: [.sudo, .dataAtTop, .replacesObject],
      fields: [
        Fields.enable.description, Fields.enabled.description, Fields.origins.description, Fields.headers.description,
      ],
      summary: "The settings for cross-origin requests (CORS)",
      [.read: { try cors($1) }, .update: { try setCORS($1) }, .delete: { try clearCORS($1) }]),
    Route(
      "config/ui/headers/", traits: [.sudo], summary: "List the custom response headers of the user interface",
      [.list: { try headerNames($1) }]),
    Route(
      "config/ui/headers/{header:any}", names: [.lowercased, .trimmed], traits: [.sudo],
      fields: [Fields.header.description, Fields.values.description, Fields.multivalue.description],
      summary: "A custom response header of the user interface",
      [.read: { try header($1) }, .update: { try setHeader($1) }, .delete: { try removeHeader($1) }]),
    Route(
      "config/state/sanitized", summary: "The configuration without secrets",
      [.read: { .data(try $1.session.node.settings.sanitizedConfiguration) }]),
    Route(
      "config/reload/{subsystem}", traits: [.sudo], fields: [Fields.subsystem.description],
      summary: "Reload a part of the configuration", [.update: { try reload($1) }]),
  ]

  // MARK: CORS

  private static func cors(_ call: Call) throws -> Reply {
    let configuration = try call.active.state.cors.value
    guard configuration["enabled"] == true else { return .data(["enabled": false]) }
    return .data(configuration)
  }

  private static func setCORS(_ call: Call) throws -> Reply {
    let state = try call.active.state
    if try call[Fields.enable] ?? call[Fields.enabled] == false { return try clearCORS(call) }
    let origins = try call[Fields.origins] ?? []
    guard !origins.isEmpty else {
      throw EngineError.list(status: 400, ["at least one origin or the wildcard must be provided"])
    }
    guard !origins.contains("*") || origins.count == 1 else {
      throw EngineError.list(status: 400, ["to allow all origins the '*' must be the only value for allowed_origins"])
    }
    let defaults = [
      "Content-Type", "X-Requested-With", "X-Vault-AWS-IAM-Server-ID", "X-Vault-MFA", "X-Vault-No-Request-Forwarding",
      "X-Vault-Wrap-Format", "X-Vault-Wrap-TTL", "X-Vault-Policy-Override", "Authorization", "X-Vault-Token",
    ]
    // A read returns the default headers, too, and clients write them back.
    let additional = (try call[Fields.headers] ?? []).filter { name in !defaults.contains { $0 == name } }
    let stored = state.cors.value
    let configuration: JSONObject = [
      "enabled": true, "allowed_origins": .strings(origins), "allowed_headers": .strings(defaults + additional),
    ]
    try call.noteResets(among: [Fields.headers.description], from: stored.isEmpty ? nil : stored, to: configuration)
    try state.cors.change { $0 = configuration }
    return .none
  }

  private static func clearCORS(_ call: Call) throws -> Reply {
    try call.active.state.cors.change { $0 = [:] }
    return .none
  }

  // MARK: Headers

  private static func headerNames(_ call: Call) throws -> Reply {
    .keys(try call.active.state.responseHeaders.value.names.sorted().map(canonicalHeaderName))
  }

  /// The header name with a capital letter at the start of each part, such as `X-Custom`.
  private static func canonicalHeaderName(_ name: String) -> String {
    let parts = name.lowercased().utf8.split(separator: UInt8(ascii: "-"), omittingEmptySubsequences: false)
    return parts.map { part in
      let part = Substring(part)
      return part.prefix(1).uppercased() + part.dropFirst()
    }.joined(separator: "-")
  }

  private static func header(_ call: Call) throws -> Reply {
    guard let values = try call.active.state.responseHeaders.value[call.capture("header")]?.arrayValue
    else { return .none }
    if try call[Fields.multivalue] == true { return .data(["values": .array(values)]) }
    return .data(["value": values.first ?? ""])
  }

  private static func setHeader(_ call: Call) throws -> Reply {
    let name = call.capture("header")
    let values = try call[Fields.values] ?? []
    guard !values.isEmpty else { throw EngineError.invalid("header and values must be specified") }
    guard !name.hasPrefix("x-vault-") else { throw EngineError.invalid("X-Vault headers cannot be set") }
    guard name.utf8.allSatisfy(\.isTokenCharacter) else { throw EngineError.invalid("invalid header name") }
    for text in values where text.utf8.contains(where: { $0 < 0x20 || $0 == 0x7F }) {
      throw EngineError.invalid("a header cannot contain control characters")
    }
    try call.active.state.responseHeaders.change { $0[name] = .strings(values) }
    guard name == "content-security-policy" else { return .data(.null) }
    return .warning("overriding default Content-Security-Policy which is secure by default, proceed with caution")
  }

  private static func removeHeader(_ call: Call) throws -> Reply {
    try call.active.state.responseHeaders.change { $0[call.capture("header")] = nil }
    return .none
  }

  private static func reload(_ call: Call) throws -> Reply {
    let subsystem = call.capture("subsystem")
    guard ["license", "log", "listener"].contains(subsystem) else {
      throw EngineError.unsupportedPath
    }
    try call.session.node.composition.reload(subsystem)
    return .none
  }
}
