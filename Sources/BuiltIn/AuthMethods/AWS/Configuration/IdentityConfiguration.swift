internal import EngineAPI
internal import Primitives

/// What identifies the entity of a login, and its metadata.
struct IdentityConfiguration: Record {
  static let key = "config/identity"

  enum Alias: String, Choice {
    case roleID = "role_id"
    case uniqueID = "unique_id"
    case fullARN = "full_arn"
    case canonicalARN = "canonical_arn"
  }

  enum MachineAlias: String, Choice {
    case roleID = "role_id"
    case machineID = "instance_id"
    case imageID = "image_id"
  }

  static let metadataNames =
    defaultMetadata + [
      "canonical_arn", "client_arn", "client_user_id", "inferred_aws_region", "inferred_entity_id",
      "inferred_entity_type",
    ]
  static let machineMetadataNames = defaultMetadata + ["ami_id", "instance_id", "region"]
  static let defaultMetadata = ["account_id", "auth_type"]

  var alias = Alias.roleID
  var metadata = defaultMetadata
  var machineAlias = MachineAlias.roleID
  var machineMetadata = defaultMetadata

  static let schema: RecordSchema<Self> = RecordSchema("config/identity") { config in
    config.field(
      \.alias, "iam_alias",
      "What identifies the entity of a user or role: role_id (all logins with a role are one entity), unique_id, "
        + "canonical_arn or full_arn."
    ).parsed { try alias($0, of: "iam_alias") }.stored(as: "alias").essential()
    config.field(
      \.metadata, "iam_metadata",
      "The metadata of tokens and aliases of users and roles: default, or some of "
        + "\(metadataNames.joined(separator: ", "))."
    ).adjusted { try metadata($0, from: metadataNames) }.stored(as: "metadata").essential()
    config.field(
      \.machineAlias, "ec2_alias",
      "What identifies the entity of a machine: role_id (all logins with a role are one entity), instance_id or "
        + "image_id."
    ).parsed { try alias($0, of: "ec2_alias") }.stored(as: "machine_alias")
    config.field(
      \.machineMetadata, "ec2_metadata",
      "The metadata of tokens and aliases of machines: default, or some of "
        + "\(machineMetadataNames.joined(separator: ", "))."
    ).adjusted { try metadata($0, from: machineMetadataNames) }.stored(as: "machine_metadata")
  }

  private static func alias<Value: Choice>(_ sent: String, of field: String) throws(EngineError) -> Value {
    if let alias = Value(rawValue: sent) { return alias }
    let allowed = Value.allCases.map(\.rawValue).joined(separator: " ")
    throw .invalid("\(field) of \"\(sent)\" not in set of allowed values: [\(allowed)]")
  }

  private static func metadata(_ value: [String], from allowed: [String]) throws(EngineError) -> [String] {
    let names = value == ["default"] ? Self.defaultMetadata : value.filter { !$0.isEmpty }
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
      "config/identity", summary: "Configure the entities of logins",
      help: "A write changes only the fields that it contains.",
      [.read: { engine, _ in .data(try engine.identityConfiguration().responseFields) }]
    ).storing(one: \.identity, [.update])
  ]
}
