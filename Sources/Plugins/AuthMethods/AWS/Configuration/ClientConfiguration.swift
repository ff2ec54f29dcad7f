internal import AWSClient
internal import AWSSignature
internal import EngineAPI
internal import HTTPClientAPI
internal import JSONText
internal import ManagedAccounts
internal import Primitives
internal import RequestRetries
internal import SecretMemory
internal import StorageAPI

/// How the server reaches AWS, and what signed requests must contain.
struct ClientConfiguration: Sendable {
  static let key = "config/client"

  /// For requests to IAM and EC2. Logins of users and roles need no key of the server.
  var accessKeyID = ""
  var secretKey: SecretBytes?
  /// Empty for AWS.
  var machinesEndpoint = ""
  var usersEndpoint = ""
  var tokensEndpoint = ""
  var tokensRegion = ""
  /// What `X-Vault-AWS-IAM-Server-ID` must contain; empty to not require the header.
  var serverID = ""
  /// Names of further headers that clients may sign, in any case.
  var allowedHeaders: [String]?
  var maxRetries: Int64 = -1
  var details = OwnCredentialSettings()

  var retries: Retries { Retries.brief.repeating(atMost: maxRetries) }

  init() {}

  init(_ bytes: [UInt8]) throws(StoreError) {
    guard let record = try? JSONParser.parse(bytes, limits: .unlimited),
      let serverID = record["server_id"]?.stringValue,
      let tokensEndpoint = record["sts_endpoint"]?.stringValue
    else { throw StoreError.damaged("config/client cannot be read: write it again or restore a snapshot") }
    func text(_ name: String) -> String { record[name]?.stringValue ?? "" }
    self.serverID = serverID
    self.tokensEndpoint = tokensEndpoint
    accessKeyID = text("access_key")
    secretKey = record["secret_key"]?.stringValue.map { SecretBytes(copying: $0.utf8) }
    machinesEndpoint = text("ec2_endpoint")
    usersEndpoint = text("iam_endpoint")
    tokensRegion = text("sts_region")
    allowedHeaders = record["allowed_headers"]?.arrayValue?.compactMap(\.stringValue)
    maxRetries = record["max_retries"]?.int64Value ?? -1
    details = OwnCredentialSettings(record)
  }

  var encoded: [UInt8] {
    var record: JSONObject = [
      "access_key": .string(accessKeyID), "ec2_endpoint": .string(machinesEndpoint),
      "iam_endpoint": .string(usersEndpoint),
      "sts_endpoint": .string(tokensEndpoint), "sts_region": .string(tokensRegion), "server_id": .string(serverID),
      "max_retries": .int(maxRetries),
    ]
    if let secretKey { record["secret_key"] = .string(secretKey.withBytes { String(decoding: $0, as: UTF8.self) }) }
    if let allowedHeaders { record["allowed_headers"] = .strings(allowedHeaders) }
    return JSONText(details.added(to: record)).bytes
  }

  var responseFields: JSONObject {
    details.added(to: [
      "access_key": .string(accessKeyID),
      "allowed_sts_header_values": allowedHeaders.map { .strings($0.map(Self.canonical)) } ?? .null,
      "endpoint": .string(machinesEndpoint), "iam_endpoint": .string(usersEndpoint),
      "iam_server_id_header_value": .string(serverID),
      "max_retries": .int(maxRetries), "role_arn": "", "sts_endpoint": .string(tokensEndpoint),
      "sts_region": .string(tokensRegion), "use_sts_region_from_client": false,
    ])
  }

  /// `X-Custom` for `x-custom`, as Go spells the names of headers.
  private static func canonical(_ header: String) -> String {
    header.split(separator: "-", omittingEmptySubsequences: false)
      .map { $0.prefix(1).uppercased() + $0.dropFirst().lowercased() }.joined(separator: "-")
  }
}

private enum Fields {
  static let accessKey = Field.string(
    "access_key",
    "The ID of the server's access key. Only roles with unique IDs or wildcards, and those for machines need it. By "
      + "default, the credentials of the server's own environment or machine.")
  static let secretKey = Field.string("secret_key", "The secret of the access key.", secret: true)
  static let machinesEndpoint = Field.string("endpoint", "The URL of EC2. That of AWS by default.").asFreeText
  static let usersEndpoint = Field.string("iam_endpoint", "The URL of IAM. That of AWS by default.").asFreeText
  static let tokensEndpoint = Field.string("sts_endpoint", "The URL of STS. That of AWS by default.").asFreeText
  static let tokensRegion = Field.string("sts_region", "The region of STS, if sts_endpoint is not set.")
  static let serverID = Field.string(
    "iam_server_id_header_value",
    "The value that clients must sign in the header X-Vault-AWS-IAM-Server-ID, such as the server's name. Without it, "
      + "a request that was signed for another server also works here.")
  static let allowedHeaders = Field.commaStrings(
    "allowed_sts_header_values", "Further headers that signed requests can contain.")
  static let maxRetries = Field.int(
    "max_retries", "How often a failed request to AWS is repeated, at most 10 times. -1 for twice.")
  static let clientRegion = Field.bool(
    "use_sts_region_from_client", "Not supported: clients do not choose where their requests go.")

  static let all = [
    accessKey.description, secretKey.description, machinesEndpoint.description, usersEndpoint.description,
    tokensEndpoint.description,
    tokensRegion.description, serverID.description, allowedHeaders.description, maxRetries.description,
    clientRegion.description,
  ]

  static let refused: [FieldDescription] =
    OwnCredentialSettings.fields + [.refused("role_arn", .string, because: OwnCredentialSettings.noFederation)]
}

extension AWSMethod {
  static let clientRoutes: [Route<AWSMethod>] = [
    Route(
      "config/client", fields: Fields.all + Fields.refused, summary: "Configure the connection to AWS",
      help: "A write changes only the fields that it contains.",
      exists: { engine, _ in try engine.storage.get(ClientConfiguration.key) != nil },
      [
        .read: { engine, _ in
          guard let stored = try engine.storage.get(ClientConfiguration.key) else { return .none }
          return .data(try ClientConfiguration(stored.bytes).responseFields)
        },
        .update: { engine, call in
          try engine.storage.transaction { transaction in
            var configuration =
              try transaction.get(ClientConfiguration.key).map { try ClientConfiguration($0) } ?? ClientConfiguration()
            try configuration.update(from: call)
            transaction.put(ClientConfiguration.key, configuration.encoded)
          }
          return .none
        },
        .delete: { engine, _ in
          try engine.storage.delete(ClientConfiguration.key)
          return .none
        },
      ])
  ]
}

extension ClientConfiguration {
  mutating func update(from call: Call) throws(EngineError) {
    if try call[Fields.clientRegion] == true {
      throw .invalid("use_sts_region_from_client is not supported: set sts_endpoint or sts_region")
    }
    if let value = try call[Fields.accessKey] { accessKeyID = value }
    if let value = try call[Fields.secretKey] { secretKey = value.isEmpty ? nil : SecretBytes(copying: value.utf8) }
    if let value = try call[Fields.machinesEndpoint] {
      machinesEndpoint = try Self.url(value, Fields.machinesEndpoint.name)
    }
    if let value = try call[Fields.usersEndpoint] { usersEndpoint = try Self.url(value, Fields.usersEndpoint.name) }
    if let value = try call[Fields.tokensEndpoint] { tokensEndpoint = try Self.url(value, Fields.tokensEndpoint.name) }
    if let value = try call[Fields.tokensRegion] {
      guard AWSPartition.isRegion(value) else {
        throw .invalid("sts_region must be a region such as eu-central-1")
      }
      tokensRegion = value
    }
    if let value = try call[Fields.serverID] { serverID = value }
    if let value = try call[Fields.allowedHeaders] {
      let names = value.filter { !$0.isEmpty }.map { $0.lowercased() }
      for name in names where !HeaderField.isName(name) || HeaderField.isFraming(name) {
        throw .invalid("allowed_sts_header_values contains \"\(name)\", which is not allowed")
      }
      allowedHeaders = names
    }
    if let value = try call[Fields.maxRetries] { maxRetries = value }
    try details.update(from: call)
  }

  private static func url(_ text: String, _ field: String) throws(EngineError) -> String {
    guard AWSEndpoint.isValid(text) else { throw .invalid("\(field) must be a URL") }
    return text
  }
}
