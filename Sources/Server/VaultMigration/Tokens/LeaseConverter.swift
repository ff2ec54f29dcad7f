internal import AWSEngine
internal import DatabaseEngine
internal import EngineAPI
internal import JSONText
internal import Kernel
internal import KubernetesEngine
internal import LDAPEngine
internal import Leases
internal import PKIEngine
internal import PluginAPI
internal import Primitives
internal import SSHEngine
internal import VaultData
internal import VaultRecords

/// Converts the leases of secrets. Those of tokens are part of the tokens.
struct LeaseConverter {
  let source: VaultNamespace
  let state: ActiveState
  let writer: BatchWriter
  /// The UUIDs of mounts whose data is kept for a plugin.
  let unconverted: StringSet

  func convert(into report: MigrationReport) throws {
    try source.vault.forEach(below: VaultTokens.leases) { id, value in
      let record = try VaultJSON.parse(value, VaultTokens.leases + id)
      guard record["auth"]?.isNull ?? true, let secret = record["secret"]?.objectValue else { return }
      guard let mount = source.mounts.first(where: { id.hasPrefix($0.entry.requestPath) }) else {
        return report.note("the lease \(id) belongs to no mount, so it was left out")
      }
      // The year 1 means that a lease never ends. Vault itself does not revoke such a lease either.
      guard let expires = record["expire_time"]?.vaultTime else { return }
      let issued = record["issue_time"]?.vaultTime ?? expires
      let (kind, data) = try self.data(secret, record, mount, expires: expires, report)
      var lease = Lease(
        id: id, mountAccessor: mount.entry.accessor, kind: kind, data: data, issued: issued, expires: expires,
        ttl: secret["lease"]?.vaultSpan ?? .zero, maxTTL: secret["max_ttl"]?.vaultSpan ?? .zero,
        renewable: secret["renewable"] == true)
      lease.lastRenewal = record["last_renewal_time"]?.vaultTime
      // The token was valid when it got the lease. If it has expired since, it still revokes its leases.
      let owner = try state.migrationStores.tokens.lookup(
        record["client_token"]?.stringValue ?? "", now: issued)
      if owner?.type == .batch { lease.ownerExpires = owner?.expireTime }
      try writer.append(try state.migrationStores.leases.migratedRecords(of: lease, owner: owner))
      report.count("leases of secrets")
    }
  }

  /// What the engine needs to renew or revoke the secret.
  private func data(
    _ secret: JSONObject, _ record: JSONValue, _ mount: VaultMount, expires: Timestamp, _ report: MigrationReport
  ) throws -> (kind: String, data: JSONObject) {
    let data = secret["internal_data"]?.objectValue ?? [:]
    if unconverted.contains(mount.entry.uuid) {
      let secret = PluginSecretRecord(
        path: mount.relative(record["path"]?.stringValue ?? ""), internalData: data,
        response: record["data"]?.objectValue ?? [:])
      return (PluginSecretRecord.leaseKind, secret.stored)
    }
    switch mount.entry.type {
    case "database": if let lease = Database.lease(vault: data) { return lease }
    case "pki": if let lease = PKI.lease(vault: data) { return lease }
    case "kubernetes": return KubernetesSecrets.lease(vault: data)
    case "aws": return AWSSecrets.lease(vault: data)
    case "ldap":
      if let lease = LDAPSecrets.lease(vault: data, random: state.random) { return lease }
      report.note("the lease \(record["lease_id"]?.stringValue ?? "") cannot delete its account: do that yourself")
    case "ssh":
      guard let password = data["otp"]?.stringValue else { break }
      let converted = ConvertedData(
        put: { try writer.put(mount.storagePrefix + $0, $1) }, count: { report.count($0, $1) },
        note: { report.note($0) })
      let data = try SSH.migratePassword(
        password, response: record["data"]?.objectValue ?? [:], path: record["path"]?.stringValue ?? "",
        expires: expires,
        in: VaultFolder(source.vault, path: mount.folder), into: converted)
      return (SSH.passwordLeaseKind, data)
    default: break
    }
    return (data["secret_type"]?.stringValue ?? "", data)
  }
}
