internal import JSONText
internal import Primitives
internal import SecretMemory

/// The record of an unfinished rotation. It is written before the database receives the new password, and deleted in
/// the commit that stores the password in the role. After a crash in between, the engine sets the same password again,
/// so the stored password is the one that works.
struct RotationIntent: Sendable, Equatable {
  var password: SecretBytes
  /// The role at the start of the rotation. If the role is being created, it is stored after the rotation.
  var role: StaticRoleRecord

  var bytes: [UInt8] {
    let text = password.withBytes { String(decoding: $0, as: UTF8.self) }
    return JSONText(["new_password": .string(text), "role": .object(role.object)] as JSONObject).bytes
  }

  init(password: SecretBytes, role: StaticRoleRecord) {
    self.password = password
    self.role = role
  }

  /// Nil if the bytes are not a valid record.
  init?(bytes: [UInt8]) {
    guard let object = (try? JSONText(trusted: bytes).parsed())?.objectValue,
      let password = object["new_password"]?.stringValue,
      let role = object["role"]?.objectValue.flatMap(StaticRoleRecord.init)
    else { return nil }
    self.init(password: SecretBytes(copying: password.utf8), role: role)
  }
}
