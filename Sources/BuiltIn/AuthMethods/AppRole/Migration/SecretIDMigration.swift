internal import Cryptography
package import EngineAPI
internal import JSONText
internal import Primitives
internal import SecretMemory
package import VaultRecords

extension AppRole {
  /// Converts the SecretIDs of a Vault's mount. The roles must exist already.
  ///
  /// The SecretIDs themselves are not stored. So each role keeps the key by which Vault has hashed them.
  package static func migrateSecretIDs(
    _ folder: VaultFolder, context: MountContext, into converted: ConvertedData
  ) throws {
    let engine = AppRoleMethod(context: context)
    try folder.folder("role/").forEachObject { name, record in
      guard var role = try engine.roles[name.lowercased()].get(), let key = record["hmac_key"]?.stringValue,
        !key.isEmpty
      else { return }
      role.secretIDKey = key
      try engine.roles[role.name].put(role)

      let hmac = HMACKey(SecretBytes(copying: key.utf8))
      // Vault has hashed the name in lower case only since it stores it so.
      let nameHash = Hex.encode(hmac.authenticate(record["lower_case_role_name"] == true ? name.lowercased() : name))
      let prefix = record["secret_id_prefix"]?.stringValue ?? ""
      try folder.folder((prefix.isEmpty ? "secret_id/" : prefix) + nameHash + "/").forEachObject { digest, record in
        guard let secretID = SecretID(vault: record) else { return }
        try converted.put(AppRoleMethod.secretIDs(role) + digest, secretID.encoded)
        try converted.put(AppRoleMethod.accessors(role) + secretID.accessor, Array(digest.utf8))
        converted.count("SecretIDs")
      }
    }
  }
}

extension SecretID {
  /// Nil if the record has no accessor.
  fileprivate init?(vault record: JSONObject) {
    guard let accessor = record["secret_id_accessor"]?.stringValue else { return nil }
    let created = record["creation_time"]?.vaultTime ?? Timestamp(seconds: 0)
    let requested = record["secret_id_ttl"]?.vaultSpan ?? .zero
    // The end counts, because the TTL can be longer than the mount allows.
    let ttl = record["expiration_time"]?.vaultTime.map { max(TimeSpan(nanoseconds: 1), $0 - created) } ?? .zero
    self.init(
      accessor: accessor, usesLeft: record["secret_id_num_uses"]?.int64Value ?? 0, ttl: ttl, requestedTTL: requested,
      created: created, metadata: record["metadata"]?.stringMap ?? [:], blocks: record["cidr_list"]?.strings ?? [],
      tokenBlocks: record["token_cidr_list"]?.strings ?? [])
    updated = record["last_updated_time"]?.vaultTime ?? created
  }
}
