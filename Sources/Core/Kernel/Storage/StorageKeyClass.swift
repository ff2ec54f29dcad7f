internal import Barrier
internal import EngineAPI
internal import Primitives

/// The kind of data that a storage key names. Code that treats kinds differently switches over this type, so that it
/// has to decide about each new one.
package enum StorageKeyClass: Sendable {
  // Each namespace has its own.
  case mountTable, mountData, policy, passwordPolicy, identity, secondFactor, lockout, approval

  /// The record of a namespace, or its whole folder. Only `StorageKey` yields this.
  case namespace

  // All namespaces share these.
  case token, lease, leaseQuota, keyring, seal, snapshotSchedule
  /// Raft's own records, the settings of its autopilot, and the trusted time.
  case consensus
  /// What the node notes about its past: versions, used IDs, verifications of keys, and the state of audit devices.
  case history
  /// The other settings of the node, and keys that this version does not know.
  case other

  /// No prefix begins with another one. The most frequent ones come first.
  private static let prefixes: [(prefix: String, keyClass: StorageKeyClass)] = [
    (MountClass.secret.storageFolder, .mountData),
    (MountClass.auth.storageFolder, .mountData),
    ("sys/token/", .token),
    ("sys/lease/", .lease),
    ("identity/entity/", .identity),
    ("identity/group/", .identity),
    ("identity/mfa/", .secondFactor),
    (StoragePaths.mounts, .mountTable),
    (StoragePaths.policies, .policy),
    (StoragePaths.passwordPolicies, .passwordPolicy),
    (StoragePaths.passwordEntropy, .passwordPolicy),
    (StoragePaths.lockedUsers, .lockout),
    (StoragePaths.approvals, .approval),
    (StoragePaths.leaseCounts, .leaseQuota),
    ("core/keyring", .keyring),
    (SealedBarrier.unsealedPrefix, .seal),
    ("core/snapshots/", .snapshotSchedule),
    ("raft/", .consensus),
    ("core/raft/", .consensus),
    (StoragePaths.auditMemory, .history),
    (StoragePaths.history, .history),
    (StoragePaths.keyVerification, .history),
    (StoragePaths.namespaceIDs, .history),
    (StoragePaths.versions, .history),
  ]

  /// - Parameter key: a key or a folder. A folder that contains several classes is `other`.
  init(_ key: String) { self = Self.prefixes.first { key.hasPrefix($0.prefix) }?.keyClass ?? .other }
}
