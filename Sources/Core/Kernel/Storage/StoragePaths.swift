internal import Primitives

/// The storage keys of the kernel. The barrier encrypts all values unless noted otherwise. The data of mounts is below
/// `logical/` and `auth/`.
package enum StoragePaths {
  /// Not encrypted, because a sealed node reads it.
  package static let sealConfiguration = "core/seal/config"
  /// Not encrypted, because a sealed node reads it.
  static let migration = "core/seal/takeover"
  /// Not encrypted, because a restore may not have the keys. See `DataHistory`.
  static let restoreMark: String = "core/seal/restored"
  /// Not encrypted, for the same reason. See `RestoreReceipt`.
  static let restoreReceipt: String = "core/seal/restored-from"
  /// Not encrypted, so that the keyring vouches for its presence and its absence.
  static let openRootGeneration: String = "core/seal/open-root-generation"
  static let history: String = "core/history/"
  static let currentEpoch: String = history + "current"
  static let endedEpochs: String = history + "ended/"
  static let cluster = "core/cluster"
  /// Can have a key for each format of the data, so that a snapshot tells it without being decrypted.
  static let formats: String = "core/formats/"
  /// Exists from a node's own initialisation until its first configuration is applied.
  static let firstConfiguration = "core/first-configuration"
  static let recoveryKey = "core/recovery-key"
  static let rootGenerationNeedsToken = "core/root-generation-needs-token"
  /// The records of additional sets of unseal keys.
  static let unsealKeys = "core/unseal-keys/"
  /// Used to check single shares of the first set of unseal keys, or of the recovery key.
  static let shareTags = "core/share-tags"
  /// Key shares that are encrypted for PGP keys.
  static let unsealShareBackup = "core/share-backup/unseal"
  static let recoveryShareBackup = "core/share-backup/recovery"
  /// When people last verified seals and keys.
  static let keyVerification = "core/key-verification"
  /// When somebody last showed a copy of the static seal's key.
  static let sealKeyCopy: String = keyVerification + "-copy"
  static let namespaces: String = "core/namespaces/"
  /// The IDs of all namespaces that have ever existed.
  static let namespaceIDs: String = "core/namespace-ids/"
  static let mounts = "core/mounts/"
  static let plugins: String = "core/plugins"
  static let auditDevices = "core/audit/"
  /// Exists from the initialisation until the audit devices that only new servers get are enabled.
  static let firstAuditDevices: String = "core/first-audit-devices"
  package static let auditMemory = "core/audit-memory/"
  static let auditedHeaders = "core/audited-headers"
  static let cors = "core/cors"
  static let responseHeaders = "core/response-headers"
  static let emergencyAccess = "core/emergency-access"
  static let approvals: String = "sys/approvals/"
  static let policies = "sys/policy/"
  static let passwordEntropy = "sys/password-entropy/"
  static let passwordPolicies = "sys/password-policy/"
  static let lockedUsers = "core/locked-users/"
  static let autopilot = "core/raft/autopilot"
  /// The next eight are in this folder, because standbys of all releases ignore its changes.
  package static let trustedTime = "core/raft/time"
  package static let problems: String = "core/raft/problems"
  static let watchers: String = "core/raft/watchers/"
  static let acceptedWarnings: String = "core/raft/accepted/"
  static let configurationOwners: String = "core/raft/owners/"
  /// See `UseRecord`. Each namespace has its own.
  package static let uses: String = "core/raft/uses/"
  static let useCounting: String = uses + "counting"
  /// See `UseStore.start`.
  static let countedTime: String = uses + "time"
  package static let snapshotSchedules = "core/snapshots/schedules/"
  /// The settings of schedules that have left their bucket before the server could take over there.
  package static let formerSchedules: String = "core/snapshots/former/"
  package static let snapshotStatus = "core/snapshots/status/"
  /// See `StoredStanding`.
  package static let standing: String = "core/snapshots/server/"
  /// Schedules that were stopped, because a second server of this cluster used their folder. Only read and deleted.
  package static let stoppedSchedules: String = "core/snapshots/stopped/"
  static let lastRestore: String = "core/snapshots/restore"
  static let quotas = "core/quotas/rate-limit/"
  static let leaseCounts = "core/quotas/lease-count/"
  static let quotaConfiguration = "core/quotas/config"
  static let versions = "core/versions/"
}
