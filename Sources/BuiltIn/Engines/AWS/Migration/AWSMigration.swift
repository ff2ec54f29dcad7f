internal import EngineAPI
package import JSONText
internal import Primitives
internal import SecretMemory
package import VaultRecords

extension AWSSecrets {
  /// Converts the static roles of a Vault's mount. Each keeps its access key and the time of its next rotation.
  package static func migrateStaticRoles(_ folder: VaultFolder, into converted: ConvertedData) throws {
    try folder.folder("static-roles/").forEachObject { name, record in
      let period = record["rotation_period"]?.vaultSpan ?? .zero
      guard let username = record["username"]?.stringValue, period > .zero,
        (record["assume_role_arn"]?.stringValue ?? "").isEmpty
      else {
        return converted.note("static-roles/\(name) was left out: it needs a rotation_period, and no assume_role_arn")
      }
      let key = try folder.json("static-creds/" + name)
      // Without a known end, the key is rotated at once.
      var role = StaticRole(
        username: username, period: period, due: key?["expiration"]?.vaultTime ?? Timestamp(seconds: 0))
      role.keyID = key?["access_key"]?.stringValue ?? ""
      role.secret = SecretBytes(copying: (key?["secret_key"]?.stringValue ?? "").utf8)
      try converted.put(StaticRole.folder + name, role.encoded)
      converted.count("static AWS roles")
    }
  }

  /// The kind and the data of a lease for credentials that Vault has issued.
  package static func lease(vault data: JSONObject) -> (kind: String, data: JSONObject) {
    if data["is_sts"] == true { return (AWSMount.temporaryKind, [:]) }
    return (AWSMount.userKind, AWSMount.account(data["username"]?.stringValue ?? ""))
  }
}
