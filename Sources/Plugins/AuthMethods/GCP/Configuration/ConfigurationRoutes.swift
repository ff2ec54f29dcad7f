internal import CloudCredentials
internal import EngineAPI
internal import HTTPClientAPI
internal import JSONText
internal import ManagedAccounts
internal import Primitives
internal import SecretMemory
internal import StorageAPI

private enum Fields {
  private static func names(_ values: [String]) -> String { values.joined(separator: ", ") }

  static let credentials = Field.string(
    "credentials",
    "The key file of a service account, in JSON. Only roles that bind labels or instance groups, group aliases and IDs "
      + "of accounts need it. By default, the account of the server's own machine.", secret: true
  ).asFreeText
  static let alias = Field.string(
    "iam_alias",
    "What identifies the entity of a service account: role_id (all logins with a role are one entity) or "
      + "unique_id.")
  static let metadata = Field.commaStrings(
    "iam_metadata",
    "The metadata of tokens and aliases of service accounts: default, or some of "
      + names(GCPConfiguration.metadataNames) + ".")
  static let machineAlias = Field.string(
    "gce_alias",
    "What identifies the entity of a machine: role_id (all logins with a role are one entity) or "
      + "instance_id.")
  static let machineMetadata = Field.commaStrings(
    "gce_metadata",
    "The metadata of tokens and aliases of machines: default, or some of "
      + names(GCPConfiguration.machineMetadataNames) + ".")
  static let endpoints = Field.keyValues(
    "custom_endpoint",
    "URLs instead of Google's, for private networks, by the names "
      + names(GoogleCloud.Service.allCases.map(\.rawValue)) + ".")
  static let all = [
    credentials.description, alias.description, metadata.description, machineAlias.description,
    machineMetadata.description, endpoints.description,
  ]

  static let refused: [FieldDescription] =
    OwnCredentialSettings.fields + [
      .refused("service_account_email", .string, because: OwnCredentialSettings.noFederation)
    ]
}

extension GCPMethod {
  static let configurationRoutes: [Route<GCPMethod>] = [
    Route(
      "config", fields: Fields.all + Fields.refused,
      summary: "Configure the entities of logins, and the server's account",
      help: "The method works without a configuration. A write changes only the fields that it contains.",
      [
        .read: { engine, _ in .data(try engine.configuration().responseFields) },
        .update: { engine, call in
          try engine.storage.transaction { transaction in
            var configuration =
              try transaction.get(GCPConfiguration.key).map { try GCPConfiguration($0) } ?? GCPConfiguration()
            try configuration.update(from: call)
            transaction.put(GCPConfiguration.key, configuration.encoded)
          }
          return .none
        },
      ])
  ]
}

extension GCPConfiguration {
  mutating func update(from call: Call) throws(EngineError) {
    if let value = try call[Fields.alias] {
      guard let alias = value.isEmpty ? .roleID : AccountAlias(rawValue: value) else {
        throw .invalid("iam_alias \"\(value)\" is not supported: use role_id or unique_id")
      }
      self.alias = alias
    }
    if let value = try call[Fields.machineAlias] {
      guard let alias = value.isEmpty ? .roleID : MachineAlias(rawValue: value) else {
        throw .invalid("gce_alias \"\(value)\" is not supported: use role_id or instance_id")
      }
      machineAlias = alias
    }
    if let value = try call[Fields.metadata] {
      metadata = try Self.metadata(value, Fields.metadata.name, Self.metadataNames, default: Self.standardMetadata)
    }
    if let value = try call[Fields.machineMetadata] {
      let names = Self.machineMetadataNames
      machineMetadata = try Self.metadata(value, Fields.machineMetadata.name, names, default: names)
    }
    if let value = try call[Fields.endpoints] { endpoints = try Self.endpoints(value) }
    if let value = try call[Fields.credentials] {
      credentials = value.isEmpty ? nil : try Self.credentials(value)
    }
    try details.update(from: call)
  }

  private static func metadata(
    _ value: [String], _ field: String, _ allowed: [String], default standard: [String]
  ) throws(EngineError) -> [String] {
    if value == ["default"] { return standard }
    let names = value.filter { !$0.isEmpty }
    if let unknown = names.first(where: { !allowed.contains($0) }) {
      throw .invalid(
        "\(field) \"\(unknown)\" contains an unavailable field, please select from \"\(allowed.joined(separator: ", "))\""
      )
    }
    return StringSet(names).sorted()
  }

  static func endpoints(_ value: StringMap<String>) throws(EngineError) -> StringMap<String> {
    var endpoints: StringMap<String> = [:]
    for (name, text) in value {
      guard GoogleCloud.Service(rawValue: name) != nil else {
        let names = GoogleCloud.Service.allCases.map(\.rawValue).joined(separator: ", ")
        throw .invalid("custom_endpoint has the member \"\(name)\": use \(names)")
      }
      let url = Self.url(text)
      if url.isEmpty { continue }
      guard url.hasPrefix("https://") || url.hasPrefix("http://") else {
        throw .invalid("custom_endpoint must have URLs, and \"\(name)\" is none")
      }
      endpoints[name] = text
    }
    return endpoints
  }

  /// The parts of a key file that the server needs.
  static func credentials(_ text: String) throws(EngineError) -> SecretBytes {
    var kept = JSONObject()
    let given = try? JSONParser.parse(text)
    for name in ["client_email", "client_id", "private_key_id", "private_key", "project_id", "token_uri"] {
      if let value = given?[name]?.stringValue, !value.isEmpty { kept[name] = .string(value) }
    }
    let file = JSONText(kept).string
    do throws(AccessTokenError) {
      _ = try AccessTokens.google(
        accountKey: file, scope: "", tokenURL: "", http: UnavailableHTTPClient(), clock: .system)
    } catch { throw .invalid("credentials must be the key file of a service account: \(error)") }
    return SecretBytes(copying: file.utf8)
  }
}
