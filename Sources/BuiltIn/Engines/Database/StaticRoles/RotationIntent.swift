internal import EngineAPI
internal import Primitives
internal import SecretMemory

/// The record of an unfinished rotation. It is written before the database receives the new password, and deleted in
/// the commit that stores the password in the role. After a crash in between, the engine sets the same password again,
/// so the stored password is the one that works.
struct RotationIntent: Record, Equatable {
  var password: SecretBytes = SecretBytes(copying: "".utf8)
  /// The role at the start of the rotation. If the role is being created, it is stored after the rotation.
  var role: StaticRoleRecord = StaticRoleRecord()

  static let schema: RecordSchema<RotationIntent> = RecordSchema("a rotation of a static database role") { intent in
    intent.state(\.password, "new_password").essential()
    intent.state(\.role, "role").essential()
  }
}
