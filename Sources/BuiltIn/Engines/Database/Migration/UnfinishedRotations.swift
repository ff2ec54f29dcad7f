internal import EngineAPI
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import VaultRecords

/// The rotations that a Vault has begun and not finished. The database may have their new passwords already, so each
/// continues here as an interrupted rotation.
struct UnfinishedRotations {
  /// The newest comes first.
  private let entries: [JSONObject]

  init(_ folder: VaultFolder) throws {
    var entries: [JSONObject] = []
    try folder.folder("wal/").forEachObject { _, entry in entries.append(entry) }
    self.entries = entries.sorted { $0["created_at"]?.int64Value ?? 0 > $1["created_at"]?.int64Value ?? 0 }
  }

  private func records(_ type: String) -> [JSONValue] {
    entries.filter { $0["type"]?.stringValue == type }.compactMap { $0["data"] }
  }

  /// Nil if there is none, or if the role was rotated afterwards.
  func intent(of role: StaticRoleRecord, named name: String) -> RotationIntent? {
    let record = records("staticRotationKey").first {
      $0["role_name"]?.stringValue == name && $0["username"]?.stringValue == role.username
        && $0["last_vault_rotation"]?.vaultTime == role.lastRotation
    }
    guard let password = record?["new_password"]?.stringValue, !password.isEmpty else { return nil }
    return RotationIntent(password: SecretBytes(copying: password.utf8), role: role)
  }

  /// Nil if there is none, or if the connection has got another login since.
  func newPassword(of connection: ConnectionRecord, named name: String) -> [UInt8]? {
    let record = records("rotateRootWALKey").first {
      $0["ConnectionName"]?.stringValue == name && $0["UserName"]?.stringValue == connection.rootUsername
        && $0["OldPassword"]?.stringValue.map { SecretBytes(copying: $0.utf8) } == connection.secrets["password"]
    }
    return record?["NewPassword"]?.stringValue.map { Array($0.utf8) }
  }
}
