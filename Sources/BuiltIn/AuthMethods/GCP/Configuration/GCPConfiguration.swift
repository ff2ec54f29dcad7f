internal import EngineAPI
internal import ManagedAccounts
internal import Primitives
internal import SecretMemory

/// The entities and metadata of logins, and how the server reaches Google Cloud.
struct GCPConfiguration: Sendable {
  static let key = "config"

  enum AccountAlias: String, Choice {
    case roleID = "role_id"
    case uniqueID = "unique_id"
  }

  enum MachineAlias: String, Choice {
    case roleID = "role_id"
    case instanceID = "instance_id"
  }

  static let defaultMetadata = ["project_id", "role", "service_account_email"]
  /// The server has to ask Google for the ID of an account, so it is not among the default ones.
  static let metadataNames = defaultMetadata + [accountID]
  static let accountID = "service_account_id"
  /// In Vault's order.
  static let machineMetadataNames: [String] = [
    "instance_creation_timestamp", "instance_id", "instance_name", "project_id", "project_number", "role", accountID,
    "service_account_email", "zone",
  ]

  var alias = AccountAlias.roleID
  var metadata = defaultMetadata
  var machineAlias = MachineAlias.roleID
  var machineMetadata = machineMetadataNames
  /// The addresses instead of Google's own, as they were written, by the names of `GoogleCloud.Service`.
  var endpoints: StringMap<String> = [:]
  /// The key file of the server's account. Nil for the account of its machine.
  var credentials: SecretBytes?
  var details = OwnCredentialSettings()

  /// The URL of a custom endpoint. The scheme is optional. A name without a dot is an error rather than a host.
  static func url(_ endpoint: String) -> String {
    (endpoint.contains("://") || !endpoint.contains(".") ? endpoint : "https://" + endpoint).withoutTrailingSlash
  }

  // The stored record has the endpoint for public keys apart from the others.

  var publicKeysEndpoint: String {
    get { endpoints[GoogleCloud.Service.publicKeys.rawValue] ?? "" }
    set { endpoints[GoogleCloud.Service.publicKeys.rawValue] = newValue.isEmpty ? nil : newValue }
  }

  var otherEndpoints: StringMap<String> {
    get { endpoints.filter { name, _ in name != GoogleCloud.Service.publicKeys.rawValue } }
    set { for (name, url) in newValue { endpoints[name] = url } }
  }
}

extension GCPMethod {
  static let configurationRoutes: [Route<GCPMethod>] = [
    Route(
      "config", summary: "Configure the entities of logins, and the server's account",
      help: "The method works without a configuration. A write changes only the fields that it contains.",
      [.read: { engine, _ in .data(try engine.cloudAccount().configuration.responseFields) }]
    ).storing(one: \.configuration, [.update])
  ]
}
