internal import JSONText
internal import ManagedAccounts
internal import Primitives
internal import SecretMemory
internal import StorageAPI

/// The entities and metadata of logins, and how the server reaches Google Cloud.
struct GCPConfiguration: Sendable {
  static let key = "config"

  enum AccountAlias: String, Sendable, CaseIterable {
    case roleID = "role_id"
    case uniqueID = "unique_id"
  }

  enum MachineAlias: String, Sendable, CaseIterable {
    case roleID = "role_id"
    case instanceID = "instance_id"
  }

  static let standardMetadata = ["project_id", "role", "service_account_email"]
  /// The server has to ask Google for the ID of an account, so it is not among the standard ones.
  static let metadataNames = standardMetadata + [accountID]
  static let accountID = "service_account_id"
  /// In Vault's order.
  static let machineMetadataNames: [String] = [
    "instance_creation_timestamp", "instance_id", "instance_name", "project_id", "project_number", "role", accountID,
    "service_account_email", "zone",
  ]

  var alias = AccountAlias.roleID
  var metadata = standardMetadata
  var machineAlias = MachineAlias.roleID
  var machineMetadata = machineMetadataNames
  /// The addresses instead of Google's own, as they were written, by the names of `GoogleCloud.Service`.
  var endpoints: StringMap<String> = [:]
  /// The key file of the server's account. Nil for the account of its machine.
  var credentials: SecretBytes?
  var details = OwnCredentialSettings()

  init() {}

  /// The URL of a custom endpoint. The scheme is optional. A name without a dot is a mistake rather than a host.
  static func url(_ endpoint: String) -> String {
    (endpoint.contains("://") || !endpoint.contains(".") ? endpoint : "https://" + endpoint).withoutTrailingSlash
  }

  init(_ bytes: [UInt8]) throws(StoreError) {
    let damaged = StoreError.damaged("the configuration cannot be read: write it again or restore a snapshot")
    guard let record = try? JSONParser.parse(bytes, limits: .unlimited), let metadata = record["metadata"]?.arrayValue,
      let endpoint = record["endpoint"]?.stringValue
    else { throw damaged }
    self.metadata = metadata.compactMap(\.stringValue)
    if !endpoint.isEmpty { endpoints[GoogleCloud.Service.publicKeys.rawValue] = endpoint }
    for member in record["endpoints"]?.objectValue?.members ?? [] { endpoints[member.name] = member.value.stringValue }
    if let value = record["alias"]?.stringValue {
      guard let alias = AccountAlias(rawValue: value) else { throw damaged }
      self.alias = alias
    }
    if let value = record["machine_alias"]?.stringValue {
      guard let alias = MachineAlias(rawValue: value) else { throw damaged }
      machineAlias = alias
    }
    if let names = record["machine_metadata"]?.arrayValue { machineMetadata = names.compactMap(\.stringValue) }
    credentials = record["credentials"]?.stringValue.map { SecretBytes(copying: $0.utf8) }
    details = OwnCredentialSettings(record)
  }

  var encoded: [UInt8] {
    let publicKeys = GoogleCloud.Service.publicKeys.rawValue
    var record: JSONObject = [
      "metadata": .strings(metadata), "endpoint": .string(endpoints[publicKeys] ?? ""),
      "alias": .string(alias.rawValue), "machine_alias": .string(machineAlias.rawValue),
      "machine_metadata": .strings(machineMetadata),
    ]
    let others = endpoints.sorted { $0.key < $1.key }.filter { $0.key != publicKeys }
    if !others.isEmpty { record["endpoints"] = .object(JSONObject(others.map { ($0.key, .string($0.value)) })) }
    if let credentials {
      record["credentials"] = .string(credentials.withBytes { String(decoding: $0, as: UTF8.self) })
    }
    return JSONText(details.added(to: record)).bytes
  }

  var responseFields: JSONObject {
    var fields: JSONObject = [
      "iam_alias": .string(alias.rawValue), "iam_metadata": .strings(metadata),
      "gce_alias": .string(machineAlias.rawValue), "gce_metadata": .strings(machineMetadata),
    ]
    if !endpoints.isEmpty {
      let members = endpoints.sorted { $0.key < $1.key }.map { ($0.key, JSONValue.string($0.value)) }
      fields["custom_endpoint"] = .object(JSONObject(members))
    }
    let file = credentials.flatMap { $0.withBytes { try? JSONParser.parse(Array($0)) } }
    for name in ["client_email", "client_id", "private_key_id", "project_id"] {
      if let value = file?[name]?.stringValue, !value.isEmpty { fields[name] = .string(value) }
    }
    return details.added(to: fields)
  }
}
