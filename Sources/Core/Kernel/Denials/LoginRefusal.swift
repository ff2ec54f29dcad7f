internal import EngineAPI
package import JSONText
internal import Primitives

/// Why a login was refused, for operators. Anybody can cause one, so its texts are short.
package struct LoginRefusal: Sendable, Equatable {
  package let status: Int
  package let reason: String
  /// The path and type of the auth method. Empty if a second factor names no pending login.
  let mount: String
  let mountType: String
  /// The name and API path of a role or user that exists. Otherwise empty.
  let role: String
  let rolePath: String
  let subject: LoginNotes.Subject?

  package var json: JSONObject {
    [
      "status": .int(status), "reason": .string(reason), "mount": .string(mount), "mount_type": .string(mountType),
      "role": .string(role), "role_path": .string(rolePath), "subject": .string(subject?.name ?? ""),
      "subject_kind": .string(subject?.kind.rawValue ?? ""), "subject_verified": .bool(subject?.isVerified ?? false),
    ]
  }
}
