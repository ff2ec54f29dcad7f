internal import EngineAPI
internal import Kernel
internal import Primitives
internal import StorageAPI

/// How soon a commit belongs in the backup.
enum ChangeUrgency: Comparable {
  /// The node's notes about itself. They never cause a snapshot, or an idle server would upload its own status forever.
  case bookkeeping
  /// Logins, leases, issued certificates and what goes with them. Clients get new ones by themselves.
  case routine
  case urgent

  private static let bookkeepingPrefixes: [String] = [
    StoragePaths.snapshotStatus, StoragePaths.trustedTime, StoragePaths.problems, StoragePaths.auditMemory, "raft/",
    "core/keyring-counts/",
  ]
  /// Where secrets engines note what they issue: accounts that await their lease, certificates, ACME's orders, and the
  /// running requests of plugins.
  private static let issuingFolders: [String] = [
    "creations/", "certificates/", "acme/orders/", "acme/authorizations/", "acme/validations/", "acme/certificates/",
    "unsettled-requests/",
  ]

  /// Keys alone do not tell all. Administrators also change tokens, identities and auth methods, and a KV engine can
  /// have any folder. Such requests call `UnsavedChanges.hurry`.
  init(_ writes: [WriteBatch.Write]) {
    self = .bookkeeping
    for write in writes {
      let key: StorageKey
      switch write {
      case .put(let name, _), .delete(let name), .deletePrefix(let name): key = StorageKey(name)
      }
      if Self.bookkeepingPrefixes.contains(where: { key.complete.hasPrefix($0) }) { continue }
      if key.relative.hasPrefix(StoragePaths.uses) { continue }
      switch key.keyClass {
      case .token, .lease:
        // The rest of the commit lives no longer than the token or lease.
        self = .routine
        return
      case .mountData: self = max(self, Self.isRoutine(mountData: key.relative) ? .routine : .urgent)
      case .identity, .secondFactor, .lockout, .approval, .consensus, .history: self = max(self, .routine)
      case .mountTable, .policy, .passwordPolicy, .namespace, .leaseQuota, .keyring, .seal, .snapshotSchedule, .other:
        self = .urgent
      }
    }
  }

  private static func isRoutine(mountData key: String) -> Bool {
    guard let rest = key.after(prefix: MountClass.secret.storageFolder) else { return true }
    let inMount = rest.utf8.drop { $0 != UInt8(ascii: "/") }.dropFirst()
    return issuingFolders.contains { inMount.starts(with: $0.utf8) }
  }
}
