internal import Primitives

package enum ProblemSeverity: String, Sendable {
  /// The severity of a problem that keeps something from working now.
  case failure
  /// The severity of a problem that will cause a failure later, or that somebody should look at.
  case warning
}

/// The severity, summary and remedy for each kind of problem. These texts contain no details of a particular server, so
/// anybody may see them.
extension ProblemKind {
  package var severity: ProblemSeverity { texts.severity }
  package var summary: String { texts.summary }
  package var remedy: String { "\(texts.remedy) (\(runbook))" }
  package var runbook: String { "docs/operate/runbooks.md#\(texts.runbook)" }

  /// The remedy without its runbook, and the runbook's title in lower case.
  var remedyParts: (text: String, runbook: String) { (texts.remedy, texts.runbook.replacing("-", with: " ")) }

  private var texts: (severity: ProblemSeverity, summary: String, remedy: String, runbook: String) {
    switch self {
    case .stopped:
      (.failure, "the node has stopped its work", "remove the cause in its log, and restart it", "a-failing-node")
    case .stalled:
      (
        .failure, "the node cannot store or commit changes",
        "look for a hanging or full volume, also on the other nodes", "a-failing-node"
      )
    case .behind:
      (.warning, "the node has lost changes, and fetches them again", "wait until it has caught up", "a-failing-node")
    case .damaged: (.failure, "the node has damaged data", "check its disk, and repair or restore it", "a-failing-node")
    case .clock: (.failure, "the node has a wrong clock", "set it by NTP", "a-wrong-clock")
    case .sealed:
      (.failure, "the node is sealed", "bring its seal back, or run `coffer operator unseal`", "a-sealed-server")
    case .volumeLow:
      (
        .warning, "the data volume has little free space", "enlarge it, or delete other files on it",
        "a-full-data-volume"
      )
    case .volumeFull:
      (.failure, "the data volume is full", "enlarge it, or delete secrets or other files on it", "a-full-data-volume")
    case .volumeFilling:
      (
        .warning, "the data volume will be full within 30 days", "enlarge it, or stop what fills it",
        "a-full-data-volume"
      )
    case .volumeReadOnly:
      (
        .failure, "the data volume is read-only", "check the disk, mount it for writing, and restart the node",
        "a-failing-node"
      )
    case .peerUnreachable:
      (.warning, "the node cannot reach another node", "start that node, or mend the network", "lost-quorum")
    case .noLeader:
      (
        .failure, "the node has no leader",
        "start and unseal the other nodes; if their volumes are lost, recover the cluster as the runbook says",
        "lost-quorum"
      )
    case .notInitialized:
      (
        .failure, "the server waits before it initializes itself", "`coffer status` says for what",
        "a-server-that-waits"
      )
    case .migration: (.warning, "a migration is not finished", "`coffer status` says what is left", "other-problems")
    case .auditBlocked:
      (
        .failure, "the node refuses requests, because it cannot audit them",
        "free space on its audit volume, or start the device's receiver", "a-blocked-audit-device"
      )
    case .auditFailing:
      (
        .failure, "an audit device loses entries", "free space on its volume, or start its receiver",
        "a-blocked-audit-device"
      )
    case .auditVolumeLow:
      (
        .warning, "an audit volume will be full within 30 days", "enlarge it, or keep the files for a shorter time",
        "a-blocked-audit-device"
      )
    case .certificateExpiring:
      (.warning, "the certificate of a listener has to be renewed", "replace its files", "an-expiring-certificate")
    case .certificateExpired:
      (.failure, "the node has no valid certificate", "replace the files of its listeners", "an-expiring-certificate")
    case .sealTokenExpiring:
      (
        .warning, "the token of a seal ends within 21 days", "give the seal a periodic token, and restart the node",
        "a-lost-kms-key"
      )
    case .configurationInvalid:
      (
        .failure, "the node could not start with its configuration files", "correct them before it restarts",
        "other-problems"
      )
    case .notificationFailed:
      (
        .warning, "notifications do not arrive", "correct the URL; `coffer write -f sys/problems/test` tries it",
        "other-problems"
      )
    case .checkFailed:
      (
        .failure, "a check could not run, so problems may be hidden", "remove the cause that `coffer doctor` names",
        "other-problems"
      )
    case .nodeUnhealthy:
      (.failure, "a node of the cluster is silent or behind", "start it, or replace it if it is lost", "lost-quorum")
    case .sealFailing:
      (
        .failure, "a seal does not work, so it could not unseal a node",
        "do not restart; bring it back, and run `coffer operator verify-seal`", "a-lost-kms-key"
      )
    case .keys: (.warning, "seals or unseal keys need attention", "`coffer status` says what to do", "other-problems")
    case .emergencyAccess:
      (
        .warning, "an emergency access is blocked, expires soon, or has expired",
        "`coffer emergency list` names it; replace or delete it", "emergency-access-was-used"
      )
    case .snapshotFailed:
      (.failure, "a scheduled snapshot has failed", "correct its storage or its schedule", "a-missing-snapshot")
    case .snapshotLate:
      (.failure, "a schedule has no recent snapshot", "look for a storage that hangs", "a-missing-snapshot")
    case .snapshotFolder:
      (
        .warning, "the folder of a snapshot schedule needs attention", "`coffer doctor` says what is wrong with it",
        "a-missing-snapshot"
      )
    case .leasesIrrevocable:
      (
        .failure, "leases cannot be revoked, so their secrets still work", "`coffer lease failures` shows why",
        "too-many-leases"
      )
    case .leasesRetrying:
      (
        .warning, "the revocation of leases has failed, and is repeated", "`coffer lease failures` shows why",
        "too-many-leases"
      )
    case .leaseQuotaLow:
      (
        .warning, "a quota for leases is nearly used up", "revoke leases that nobody needs, or raise its max_leases",
        "too-many-leases"
      )
    case .leaseQuotaFull:
      (
        .failure, "a quota refuses new leases", "revoke leases that nobody needs, or raise its max_leases",
        "too-many-leases"
      )
    case .issuerExpiring:
      (
        .warning, "a PKI issuer expires soon, or has expired", "create a successor, and make it the default",
        "an-expiring-issuer"
      )
    case .secretsOverdue:
      (
        .warning, "a secret is overdue for rotation", "replace its value; `coffer kv stale` lists all such secrets",
        "overdue-secrets"
      )
    case .secretsExpiring:
      (
        .warning, "a secret expires soon, or has expired",
        "replace its value; `coffer kv stale` lists all such secrets", "overdue-secrets"
      )
    case .rotationFailed:
      (
        .failure, "the rotation of a password or key has failed", "start the other system, or correct the account",
        "a-rotation-that-fails"
      )
    case .rotationUnverified:
      (
        .warning, "a new password is unproven", "let the account log in from the server's address, and rotate again",
        "a-rotation-that-fails"
      )
    case .rotationLeftover:
      (.warning, "a key that is not in use may still be valid", "revoke it at its vendor", "a-rotation-that-fails")
    case .accountConflict:
      (.failure, "roles collide on one account", "give each role an account of its own", "a-rotation-that-fails")
    case .connectionFailed:
      (
        .failure, "another system does not work for a mount, so its logins or credentials fail",
        "start that system, or correct the mount's configuration",
        "a-system-that-does-not-answer"
      )
    case .filesNotApplied:
      (
        .failure, "the files of the configuration cannot be applied", "correct the file that `coffer doctor` names",
        "files-that-are-not-applied"
      )
    case .watcherSilent:
      (
        .failure, "nothing applies the files of the configuration any more", "start the watch again",
        "files-that-are-not-applied"
      )
    case .backupStale:
      (
        .warning, "changes are not in the backup yet", "look for a storage that hangs, or raise the schedule's limits",
        "a-missing-snapshot"
      )
    case .secondCluster:
      (
        .failure, "two servers of one cluster use the same snapshot folder", "stop the one that should not run",
        "two-servers-of-one-cluster"
      )
    case .restored:
      (
        .warning, "the server was restored from a snapshot, and has lost all later changes",
        "repeat them, and accept this warning", "after-a-restore"
      )
    case .valuesGenerated:
      (
        .warning, "values were generated since a restore, and may replace lost ones",
        "put back those that applications already use, and accept this warning", "after-a-restore"
      )
    case .secretsFrozen:
      (
        .warning, "a Kubernetes Secret is held, because it may have the last copy of a value",
        "run `coffer kubernetes import-secrets` or `release-secrets`", "after-a-restore"
      )
    case .credentialOutdated:
      (
        .failure, "a restored password or key is dead, so it is not served",
        "make sure that the earlier server is gone, and call `rotate-role`", "after-a-restore"
      )
    case .credentialRefused:
      (
        .failure, "a stored password or key no longer works", "set it in the other system again, or call `rotate-role`",
        "a-rotation-that-fails"
      )
    case .credentialExpiring:
      (
        .warning, "a credential that a mount uses expires soon, or has expired",
        "write a new one to the mount's configuration", "a-system-that-does-not-answer"
      )
    case .roleFailing:
      (
        .failure, "a role can no longer issue credentials",
        "correct the role, or what blocks it in the other system, such as lost rights", "a-system-that-does-not-answer"
      )
    case .emergencyLogin:
      (
        .failure, "somebody has logged in with an emergency access",
        "find out who it was; then replace or delete the access that `coffer emergency list` shows",
        "emergency-access-was-used"
      )
    case .deliveryFailing:
      (
        .warning, "a Kubernetes resource that was ready no longer delivers its secret",
        "remove the cause that `coffer kubernetes status` names", "a-secret-out-of-sync"
      )
    case .operatorSilent:
      (
        .failure, "the Kubernetes operator does not run, so no Secret is updated",
        "start it, or delete its Lease coffer-operator if it is uninstalled", "a-missing-operator"
      )
    case .problemsOmitted:
      (
        .warning, "there are more problems than the list has room for",
        "repair the listed ones, and the next ones appear", "other-problems"
      )
    case .credentialUnverified:
      (
        .failure, "a restored password or key is unverified, so it is not served",
        "start the other system, or correct the engine's own login", "after-a-restore"
      )
    }
  }
}
