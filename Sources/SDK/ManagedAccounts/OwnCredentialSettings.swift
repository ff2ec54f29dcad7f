package import EngineAPI
internal import JSONText
internal import Primitives

/// Vault Enterprise can get a mount's own credentials for a cloud by federation, and rotate them by a schedule. The
/// fields that switch this on are refused. Their details are stored, because tools compare a read with their write.
package struct OwnCredentialSettings: Record {
  package static let noFederation: String = "the server has no workload identity federation"
  private static let noSchedule: String = "nothing rotates the credentials by a schedule"

  private var tokenTTL: TimeSpan = .zero
  private var isRotationDisabled: Bool = false
  private var rotationPolicy: String = ""

  package init() {}

  package static let schema: RecordSchema<Self> = RecordSchema("the credentials", durations: .seconds) { settings in
    settings.field(\.tokenTTL, "identity_token_ttl", "Has no effect.")
    settings.field(\.isRotationDisabled, "disable_automated_rotation", "Has no effect.")
    settings.field(\.rotationPolicy, "rotation_policy", "Has no effect.")
    settings.refuse("identity_token_audience", .string, because: noFederation, shown: "")
    settings.refuse("rotation_period", .duration, because: noSchedule, shown: 0)
    settings.refuse("rotation_schedule", .string, because: noSchedule, shown: "")
    settings.refuse("rotation_window", .duration, because: noSchedule, shown: 0)
  }
}
