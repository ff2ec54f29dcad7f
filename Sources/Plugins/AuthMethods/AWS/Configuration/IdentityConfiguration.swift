internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

/// What identifies the entity of a login, and its metadata.
struct IdentityConfiguration: Sendable {
  static let key = "config/identity"

  enum Alias: String, Sendable, CaseIterable {
    case roleID = "role_id"
    case uniqueID = "unique_id"
    case fullARN = "full_arn"
    case canonicalARN = "canonical_arn"
  }

  enum MachineAlias: String, Sendable, CaseIterable {
    case roleID = "role_id"
    case machineID = "instance_id"
    case imageID = "image_id"
  }

  static let metadataNames =
    standardMetadata + [
      "canonical_arn", "client_arn", "client_user_id", "inferred_aws_region", "inferred_entity_id",
      "inferred_entity_type",
    ]
  static let machineMetadataNames = standardMetadata + ["ami_id", "instance_id", "region"]
  static let standardMetadata = ["account_id", "auth_type"]

  var alias = Alias.roleID
  var metadata = standardMetadata
  var machineAlias = MachineAlias.roleID
  var machineMetadata = standardMetadata

  private static let damaged = StoreError.damaged(
    "config/identity cannot be read: write it again or restore a snapshot")

  init() {}

  init(_ bytes: [UInt8]) throws(StoreError) {
    guard let record = try? JSONParser.parse(bytes, limits: .unlimited),
      let alias = record["alias"]?.stringValue.flatMap(Alias.init), let metadata = record["metadata"]?.arrayValue
    else { throw Self.damaged }
    self.alias = alias
    self.metadata = metadata.compactMap(\.stringValue)
    if let value = record["machine_alias"]?.stringValue {
      guard let alias = MachineAlias(rawValue: value) else { throw Self.damaged }
      machineAlias = alias
    }
    if let names = record["machine_metadata"]?.arrayValue { machineMetadata = names.compactMap(\.stringValue) }
  }

  var encoded: [UInt8] {
    JSONText(
      [
        "alias": .string(alias.rawValue), "metadata": .strings(metadata),
        "machine_alias": .string(machineAlias.rawValue), "machine_metadata": .strings(machineMetadata),
      ] as JSONObject
    ).bytes
  }

  private static let aliasField = Field.string(
    "iam_alias",
    "What identifies the entity of a user or role: role_id (all logins with a role are one entity), unique_id, "
      + "canonical_arn or full_arn.")
  private static let metadataField = Field.commaStrings(
    "iam_metadata",
    "The metadata of tokens and aliases of users and roles: default, or some of "
      + "\(metadataNames.joined(separator: ", ")).")
  private static let machineAliasField = Field.string(
    "ec2_alias",
    "What identifies the entity of a machine: role_id (all logins with a role are one entity), instance_id or image_id."
  )
  private static let machineMetadataField = Field.commaStrings(
    "ec2_metadata",
    "The metadata of tokens and aliases of machines: default, or some of "
      + "\(machineMetadataNames.joined(separator: ", ")).")
  static let fields = [
    aliasField.description, metadataField.description, machineAliasField.description, machineMetadataField.description,
  ]

  mutating func update(from call: Call) throws(EngineError) {
    if let value = try call[Self.aliasField] {
      guard let alias = Alias(rawValue: value) else {
        throw .invalid(
          "iam_alias of \"\(value)\" not in set of allowed values: "
            + "[\(Alias.allCases.map(\.rawValue).joined(separator: " "))]")
      }
      self.alias = alias
    }
    if let value = try call[Self.metadataField] { metadata = try Self.metadata(value, from: Self.metadataNames) }
    if let value = try call[Self.machineAliasField] {
      guard let alias = MachineAlias(rawValue: value) else {
        throw .invalid(
          "ec2_alias of \"\(value)\" not in set of allowed values: "
            + "[\(MachineAlias.allCases.map(\.rawValue).joined(separator: " "))]")
      }
      machineAlias = alias
    }
    if let value = try call[Self.machineMetadataField] {
      machineMetadata = try Self.metadata(value, from: Self.machineMetadataNames)
    }
  }

  private static func metadata(_ value: [String], from allowed: [String]) throws(EngineError) -> [String] {
    let names = value == ["default"] ? Self.standardMetadata : value.filter { !$0.isEmpty }
    if let unknown = names.first(where: { !allowed.contains($0) }) {
      throw .invalid(
        "\"\(unknown)\" contains an unavailable field, please select from \"\(allowed.joined(separator: ", "))\"")
    }
    return StringSet(names).sorted()
  }
}

extension AWSMethod {
  static let identityRoutes: [Route<AWSMethod>] = [
    Route(
      "config/identity", fields: IdentityConfiguration.fields, summary: "Configure the entities of logins",
      help: "A write changes only the fields that it contains.",
      [
        .read: { engine, _ in
          let configuration = try engine.identityConfiguration()
          return .data([
            "iam_alias": .string(configuration.alias.rawValue), "iam_metadata": .strings(configuration.metadata),
            "ec2_alias": .string(configuration.machineAlias.rawValue),
            "ec2_metadata": .strings(configuration.machineMetadata),
          ])
        },
        .update: { engine, call in
          try engine.storage.transaction { transaction in
            var configuration =
              try transaction.get(IdentityConfiguration.key).map { try IdentityConfiguration($0) }
              ?? IdentityConfiguration()
            try configuration.update(from: call)
            transaction.put(IdentityConfiguration.key, configuration.encoded)
          }
          return .none
        },
      ])
  ]
}
