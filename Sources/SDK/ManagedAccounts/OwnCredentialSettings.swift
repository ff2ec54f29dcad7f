package import EngineAPI
package import JSONText
internal import Primitives

/// Vault Enterprise can get a mount's own credentials for a cloud by federation, and rotate them by a schedule. The
/// fields that switch this on are refused. Their details are stored, because tools compare a read with their write.
package struct OwnCredentialSettings: Sendable {
  private static let help = "Has no effect."
  private static let tokenTTL = Field.duration("identity_token_ttl", help)
  private static let isRotationDisabled = Field.bool("disable_automated_rotation", help)
  private static let rotationPolicy = Field.string("rotation_policy", help)
  package static let noFederation = "the server has no workload identity federation"
  private static let noSchedule = "nothing rotates the credentials by a schedule"

  package static let fields: [FieldDescription] = [
    tokenTTL.description, isRotationDisabled.description, rotationPolicy.description,
    .refused("identity_token_audience", .string, because: noFederation),
    .refused("rotation_period", .duration, because: noSchedule),
    .refused("rotation_schedule", .string, because: noSchedule),
    .refused("rotation_window", .duration, because: noSchedule),
  ]

  private var values: JSONObject = [
    "disable_automated_rotation": false, "identity_token_audience": "", "identity_token_ttl": 0, "rotation_period": 0,
    "rotation_policy": "", "rotation_schedule": "", "rotation_window": 0,
  ]

  /// - Parameter record: a stored result of `added(to:)`.
  package init(_ record: JSONValue = .null) {
    for name in values.names { values[name] = record[name] ?? values[name] }
  }

  package mutating func update(from call: Call) throws(EngineError) {
    if let value = try call[Self.tokenTTL] { values[Self.tokenTTL.name] = .int(value.seconds) }
    if let value = try call[Self.isRotationDisabled] { values[Self.isRotationDisabled.name] = .bool(value) }
    if let value = try call[Self.rotationPolicy] { values[Self.rotationPolicy.name] = .string(value) }
  }

  /// A response or a record with these settings.
  package func added(to object: JSONObject) -> JSONObject {
    JSONObject(members: object.members + values.members).sorted
  }
}
