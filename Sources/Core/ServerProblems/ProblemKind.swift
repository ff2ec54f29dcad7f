internal import Primitives

/// The kinds of server problems. The raw values appear in the API, in metrics, in heartbeats and in stored records, so
/// they must not change. `ProblemTable.swift` defines each kind.
package enum ProblemKind: String, Sendable, CaseIterable {
  // The problems of a single node, which that node finds itself.
  case stopped, stalled, behind, damaged, clock, sealed
  case volumeLow = "volume_low"
  case volumeFull = "volume_full"
  case volumeFilling = "volume_filling"
  case volumeReadOnly = "volume_read_only"
  case peerUnreachable = "peer_unreachable"
  case noLeader = "no_leader"
  case notInitialized = "not_initialized"
  case migration
  case auditBlocked = "audit_blocked"
  case auditFailing = "audit_failing"
  case auditVolumeLow = "audit_volume_low"
  case certificateExpiring = "certificate_expiring"
  case certificateExpired = "certificate_expired"
  case sealTokenExpiring = "seal_token_expiring"
  case configurationInvalid = "configuration_invalid"
  case notificationFailed = "notification_failed"
  case checkFailed = "check_failed"

  // The problems of the whole cluster, which the leader finds.
  case nodeUnhealthy = "node_unhealthy"
  case sealFailing = "seal_failing"
  case keys
  case emergencyAccess = "emergency_access"
  case snapshotFailed = "snapshot_failed"
  case snapshotLate = "snapshot_late"
  case snapshotFolder = "snapshot_folder"
  case leasesIrrevocable = "leases_irrevocable"
  case leasesRetrying = "leases_retrying"
  case leaseQuotaLow = "lease_quota_low"
  case leaseQuotaFull = "lease_quota_full"
  case issuerExpiring = "issuer_expiring"
  case secretsOverdue = "secrets_overdue"
  case rotationFailed = "rotation_failed"
  case rotationUnverified = "rotation_unproven"
  case rotationLeftover = "rotation_leftover"
  case accountConflict = "account_conflict"
  case secretsExpiring = "secrets_expiring"
  case connectionFailed = "connection_failed"
  case probeFailed = "probe_failed"
  case filesNotApplied = "files_not_applied"
  case watcherSilent = "watcher_silent"
  case backupStale = "backup_stale"
  case secondCluster = "second_cluster"
  case dataDiverged = "data_diverged"
  case restored
  case valuesGenerated = "values_generated"
  case secretsFrozen = "secrets_held"
  case credentialOutdated = "credential_outdated"
  case credentialUnverified = "credential_unverified"
  case credentialRefused = "credential_refused"
  case credentialExpiring = "credential_expiring"
  case roleFailing = "role_failing"
  case checkInconclusive = "check_inconclusive"
  case accountLeftover = "account_leftover"
  case sessionsOpen = "sessions_open"
  case emergencyLogin = "emergency_login"
  case deliveryFailing = "delivery_failing"
  case deadCredential = "dead_credential"
  case restartFailed = "restart_failed"
  case operatorSilent = "operator_silent"
  case problemsOmitted = "problems_omitted"
}
