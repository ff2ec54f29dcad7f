internal import CloudCredentials
internal import EngineAPI
internal import HTTPClientAPI
internal import JSONText
internal import ManagedAccounts
internal import Primitives
internal import SecretMemory

extension GCPConfiguration: Record {
  static let schema: RecordSchema<Self> = RecordSchema("the configuration") { config in
    func names(_ values: [String]) -> String { values.joined(separator: ", ") }

    config.field(
      \.alias, "iam_alias",
      "What identifies the entity of a service account: role_id (all logins with a role are one entity) or unique_id."
    ).stored(as: "alias").unknownChoice { "iam_alias \"\($0)\" is not supported: use role_id or unique_id" }
    config.field(
      \.machineAlias, "gce_alias",
      "What identifies the entity of a machine: role_id (all logins with a role are one entity) or instance_id."
    ).stored(as: "machine_alias").unknownChoice { "gce_alias \"\($0)\" is not supported: use role_id or instance_id" }
    config.field(
      \.metadata, "iam_metadata",
      "The metadata of tokens and aliases of service accounts: default, or some of \(names(metadataNames))."
    ).stored(as: "metadata").essential()
      .adjusted { try metadata($0, "iam_metadata", metadataNames, default: defaultMetadata) }
    config.field(
      \.machineMetadata, "gce_metadata",
      "The metadata of tokens and aliases of machines: default, or some of \(names(machineMetadataNames))."
    ).stored(as: "machine_metadata")
      .adjusted { try metadata($0, "gce_metadata", machineMetadataNames, default: machineMetadataNames) }

    let services = names(GoogleCloud.Service.allCases.map(\.rawValue))
    config.field(
      \.endpoints, "custom_endpoint", "URLs instead of Google's, for private networks, by the names \(services)."
    ).adjusted { try endpoints($0) }.shown(.unlessDefault).stored(.never)
    config.state(\.publicKeysEndpoint, "endpoint").essential()
    config.state(\.otherEndpoints, "endpoints").stored(.unlessDefault)

    config.field(
      \.credentials, "credentials",
      "The key file of a service account, in JSON. Only roles that bind labels or instance groups, group aliases and "
        + "IDs of accounts need it. By default, the account of the server's own machine."
    ).freeText().parsed { try credentials($0) }.nilIfEmpty()
    for name in ["client_email", "client_id", "private_key_id", "project_id"] {
      config.show(name) { $0.keyFile?[name] }
    }
    config.include(\.details)
    config.refuse("service_account_email", .string, because: OwnCredentialSettings.noFederation)
  }

  private var keyFile: JSONValue? { credentials?.withBytes { try? JSONParser.parse(Array($0)) } }

  private static func metadata(
    _ value: [String], _ field: String, _ allowed: [String], default fallback: [String]
  ) throws(EngineError) -> [String] {
    if value == ["default"] { return fallback }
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
