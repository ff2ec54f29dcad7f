internal import Primitives

extension ProblemKind {
  /// The table of all kinds. The manual's table is generated from it, and the alert rules are tested against it.
  var definition: ProblemDefinition {
    switch self {
    case .stopped:
      ProblemDefinition(
        .failure, [.pages, .outage, .makesUnhealthy], summary: "the node has stopped its work",
        remedy: "remove the cause in its log, and restart it", runbook: "a-failing-node", end: "the node works again")
    case .stalled:
      ProblemDefinition(
        .failure, [.pages, .outage, .makesUnhealthy], summary: "the node cannot store or commit changes",
        remedy: "look for a hanging or full volume, also on the other nodes", runbook: "a-failing-node",
        end: "the node stores changes again")
    case .behind:
      ProblemDefinition(
        .warning, [.makesUnhealthy], summary: "the node has lost changes, and fetches them again",
        remedy: "wait until it has caught up", runbook: "a-failing-node", end: "the node has caught up")
    case .damaged:
      ProblemDefinition(
        .failure, [.pages, .outage, .makesUnhealthy], summary: "the node has damaged data",
        remedy: "check its disk, and repair or restore it", runbook: "a-failing-node",
        end: "the node's data is sound again")
    case .repaired:
      ProblemDefinition(
        .warning, summary: "the node has repaired its data, and cannot do so again",
        remedy: "check its disk, and delete the folder `damaged` in its data folder",
        runbook: "a-damaged-cluster-member", end: "the node can repair itself again")
    case .clock:
      ProblemDefinition(
        .failure, [.makesUnhealthy], summary: "the node has a wrong clock", remedy: "set it by NTP",
        runbook: "a-wrong-clock", end: "the node's clock is right again")
    case .sealed:
      ProblemDefinition(
        .failure, [.pages], grace: .seconds(5), summary: "the node is sealed",
        remedy: "bring its seal back, or run `coffer operator unseal`", runbook: "a-sealed-server",
        end: "the node is unsealed again")
    case .volumeLow:
      ProblemDefinition(
        .warning, summary: "the data volume has little free space", remedy: "enlarge it, or delete other files on it",
        runbook: "a-full-data-volume", end: "the data volume has enough space again")
    case .volumeFull:
      ProblemDefinition(
        .failure, [.pages, .makesUnhealthy], summary: "the data volume is full",
        remedy: "enlarge it, or delete secrets or other files on it", runbook: "a-full-data-volume",
        end: "the data volume takes writes again")
    case .volumeFilling:
      ProblemDefinition(
        .warning, summary: "the data volume will be full within 30 days", remedy: "enlarge it, or stop what fills it",
        runbook: "a-full-data-volume", end: "the data volume is no longer filling up")
    case .volumeReadOnly:
      ProblemDefinition(
        .failure, [.pages, .makesUnhealthy], summary: "the data volume is read-only",
        remedy: "check the disk, mount it for writing, and restart the node", runbook: "a-failing-node",
        end: "the data volume takes writes again")
    case .peerUnreachable:
      ProblemDefinition(
        .warning, [.acceptedTogether], summary: "the node cannot reach another node",
        remedy: "start that node, or mend the network", runbook: "lost-quorum",
        end: "the node misses the other one no longer")
    case .noLeader:
      ProblemDefinition(
        .failure, [.pages, .outage], group: "cluster", grace: .seconds(5), summary: "the node has no leader",
        remedy: "start and unseal the other nodes; if their volumes are lost, recover the cluster as the runbook says",
        runbook: "lost-quorum", end: "the cluster has a leader again")
    case .notInitialized:
      ProblemDefinition(
        .failure, [.pages], summary: "the server waits before it initializes itself",
        remedy: "`coffer status` says for what", runbook: "a-server-that-waits", end: "the server is initialized")
    case .migration:
      ProblemDefinition(
        .warning, group: "status", summary: "a migration is not finished", remedy: "`coffer status` says what is left",
        runbook: "other-problems", end: "the migration is finished")
    case .auditBlocked:
      ProblemDefinition(
        .failure, [.pages, .outage, .makesUnhealthy], group: "audit",
        summary: "the node refuses requests, because it cannot audit them",
        remedy: "free space on its audit volume, or start the device's receiver", runbook: "a-blocked-audit-device",
        end: "the node audits and serves requests again")
    case .auditFailing:
      ProblemDefinition(
        .failure, [.pages], group: "audit", summary: "an audit device loses entries",
        remedy: "free space on its volume, or start its receiver", runbook: "a-blocked-audit-device",
        end: "the audit device writes again")
    case .auditVolumeLow:
      ProblemDefinition(
        .warning, group: "audit", summary: "an audit volume will be full within 30 days",
        remedy: "enlarge it, or keep the files for a shorter time", runbook: "a-blocked-audit-device",
        end: "the audit volume has enough space again")
    case .auditStanzaRefused:
      ProblemDefinition(
        .failure, group: "audit", summary: "an audit stanza is not in effect",
        remedy: "remove the cause, and reload the server", runbook: "other-problems",
        end: "the audit devices match their stanzas")
    case .certificateExpiring:
      ProblemDefinition(
        .warning, summary: "the certificate of a listener has to be renewed", remedy: "replace its files",
        runbook: "an-expiring-certificate", end: "the listener has a new certificate")
    case .certificateExpired:
      ProblemDefinition(
        .failure, [.pages, .makesUnhealthy], summary: "the node has no valid certificate",
        remedy: "replace the files of its listeners", runbook: "an-expiring-certificate",
        end: "the listener has a valid certificate again")
    case .sealTokenExpiring:
      ProblemDefinition(
        .warning, summary: "the token of a seal ends within 21 days",
        remedy: "give the seal a periodic token, and restart the node", runbook: "a-lost-kms-key",
        end: "the seal has a lasting token")
    case .sealOpenToPlugins:
      ProblemDefinition(
        .warning, [.keepsHeartbeat], summary: "plugins can use the cloud identity of a seal",
        remedy: "give the seal credentials of its own, and take its rights from the machine's identity",
        runbook: "other-problems", end: "plugins cannot use the identity of a seal")
    case .pluginMissing:
      ProblemDefinition(
        .warning, summary: "the node could not start a plugin that is in use",
        remedy: "put the registered program into plugin_directory on this node", runbook: "a-node-that-lacks-a-plugin",
        end: "the node can start the plugin, or nothing uses it")
    case .configurationInvalid:
      ProblemDefinition(
        .failure, summary: "the node could not start with its configuration files",
        remedy: "correct them before it restarts", runbook: "other-problems",
        end: "the configuration files are valid again")
    case .notificationFailed:
      ProblemDefinition(
        .warning, summary: "notifications do not arrive",
        remedy: "correct the URL; `coffer write -f sys/problems/test` tries it", runbook: "other-problems",
        end: "notifications arrive again")
    case .checkFailed:
      ProblemDefinition(
        .failure, summary: "a check could not run, so problems may be hidden",
        remedy: "remove the cause that `coffer doctor` names", runbook: "other-problems", end: "the check runs again")
    case .nodeUnhealthy:
      ProblemDefinition(
        .failure, group: "cluster", grace: .seconds(10), summary: "a node of the cluster is silent or behind",
        remedy: "start it, or replace it if it is lost", runbook: "lost-quorum",
        end: "the cluster no longer misses this node")
    case .sealFailing:
      ProblemDefinition(
        .failure, [.acceptedTogether], group: "status", summary: "a seal does not work, so it could not unseal a node",
        remedy: "do not restart; bring it back, and run `coffer operator verify-seal`", runbook: "a-lost-kms-key",
        end: "the seal works again")
    case .keys:
      ProblemDefinition(
        .warning, [.acceptedTogether], group: "status", summary: "seals or unseal keys need attention",
        remedy: "`coffer status` says what to do", runbook: "other-problems", end: "the seal or key needs nothing more")
    case .emergencyAccess:
      ProblemDefinition(
        .warning, [.acceptedTogether], group: "status",
        summary: "an emergency access is blocked, expires soon, or has expired",
        remedy: "`coffer emergency list` names it; replace or delete it", runbook: "emergency-access-was-used",
        end: "the emergency access is replaced or deleted")
    case .snapshotFailed:
      ProblemDefinition(
        .failure, group: "snapshots", summary: "a scheduled snapshot has failed",
        remedy: "remove the cause that its status names", runbook: "a-missing-snapshot",
        end: "the schedule no longer fails")
    case .snapshotLate:
      ProblemDefinition(
        .failure, group: "snapshots", summary: "a schedule has no recent snapshot",
        remedy: "look for a storage that hangs", runbook: "a-missing-snapshot", end: "the schedule is on time again")
    case .snapshotFolder:
      ProblemDefinition(
        .warning, group: "snapshots", summary: "the folder of a snapshot schedule needs attention",
        remedy: "do what the problem says, and then let the schedule save a snapshot", runbook: "a-missing-snapshot",
        end: "the snapshot folder is in order")
    case .leasesIrrevocable:
      ProblemDefinition(
        .failure, [.acceptedTogether], group: "leases",
        summary: "leases cannot be revoked, so their secrets still work", remedy: "`coffer lease failures` shows why",
        runbook: "too-many-leases", end: "no lease is left to revoke")
    case .leasesRetrying:
      ProblemDefinition(
        .warning, [.acceptedTogether], group: "leases", summary: "the revocation of leases has failed, and is repeated",
        remedy: "`coffer lease failures` shows why", runbook: "too-many-leases",
        end: "no lease waits for its revocation")
    case .leaseQuotaLow:
      ProblemDefinition(
        .warning, group: "leases", summary: "a quota for leases is nearly used up",
        remedy: "revoke leases that nobody needs, or raise its max_leases", runbook: "too-many-leases",
        end: "the quota has room again")
    case .leaseQuotaFull:
      ProblemDefinition(
        .failure, [.pages], group: "leases", summary: "a quota refuses new leases",
        remedy: "revoke leases that nobody needs, or raise its max_leases", runbook: "too-many-leases",
        end: "the quota admits leases again")
    case .issuerExpiring:
      ProblemDefinition(
        .warning, [.acceptedTogether], group: "status", summary: "a PKI issuer expires soon, or has expired",
        remedy: "create a successor, and make it the default", runbook: "an-expiring-issuer",
        end: "the issuer is replaced or no longer needed")
    case .secretsOverdue:
      ProblemDefinition(
        .warning, [.acceptedTogether], group: "status", summary: "a secret is overdue for rotation",
        remedy: "replace its value; `coffer kv stale` lists all such secrets", runbook: "overdue-secrets",
        end: "the secret is no longer overdue")
    case .rotationFailed:
      ProblemDefinition(
        .failure, group: "engines", summary: "the rotation of a password or key has failed",
        remedy: "start the other system, correct the account, or trim the transit key",
        runbook: "a-rotation-that-fails",
        end: "the rotation no longer fails")
    case .rotationUnverified:
      ProblemDefinition(
        .warning, [.keepsHeartbeat], summary: "a new password is unproven",
        remedy: "let the account log in from the server's address, and rotate again; with a plugin, accept the warning",
        runbook: "a-rotation-that-fails", end: "the password is no longer unproven")
    case .rotationLeftover:
      ProblemDefinition(
        .warning, summary: "a key that is not in use may still be valid", remedy: "revoke it at its vendor",
        runbook: "a-rotation-that-fails", end: "the unused key is dealt with")
    case .accountConflict:
      ProblemDefinition(
        .failure, summary: "roles collide on one account", remedy: "give each role an account of its own",
        runbook: "a-rotation-that-fails", end: "the roles no longer collide")
    case .secretsExpiring:
      ProblemDefinition(
        .warning, [.acceptedTogether], group: "status", summary: "a secret expires soon, or has expired",
        remedy: "replace its value; `coffer kv stale` lists all such secrets", runbook: "overdue-secrets",
        end: "the secret's expiry is dealt with")
    case .connectionFailed:
      ProblemDefinition(
        .failure, [.pages], group: "engines",
        summary: "another system does not work for a mount, so its logins or credentials fail",
        remedy: "start that system, or correct the mount's configuration; `sys/problems/check` with this ID tries once",
        runbook: "a-system-that-does-not-answer", end: "the mount has no failing connection any more")
    case .probeFailed:
      ProblemDefinition(
        .warning, [.keepsHeartbeat], group: "engines",
        summary: "the probe of another system fails, although no real request has failed there",
        remedy: "find out whether that system works for the mount; `sys/problems/check` with this ID tries once",
        runbook: "a-system-that-does-not-answer", end: "the mount has no failing probe any more")
    case .filesNotApplied:
      ProblemDefinition(
        .failure, group: "files", summary: "the files of the configuration cannot be applied",
        remedy: "correct the file that `coffer doctor` names", runbook: "files-that-are-not-applied",
        end: "the files are applied again")
    case .watcherSilent:
      ProblemDefinition(
        .failure, group: "files", summary: "nothing applies the files of the configuration any more",
        remedy: "start the watch again", runbook: "files-that-are-not-applied",
        end: "the watch reports again, or is deleted")
    case .backupStale:
      ProblemDefinition(
        .warning, group: "snapshots", summary: "changes are not in the backup yet",
        remedy: "look for a storage that hangs, or raise the schedule's limits", runbook: "a-missing-snapshot",
        end: "the backup is up to date")
    case .secondCluster:
      ProblemDefinition(
        .failure, [.pages], group: "snapshots", summary: "the server is paused, because its cluster has a second one",
        remedy: "stop the one that should not run, and resume the other", runbook: "two-servers-of-one-cluster",
        end: "the server is resumed")
    case .dataDiverged:
      ProblemDefinition(
        .failure, group: "snapshots", summary: "the server's disk was rolled back, or the server has a clone",
        remedy: "restore the newer snapshot, or stop the clone and resume the server",
        runbook: "a-rolled-back-or-cloned-disk", end: "the server is restored or resumed")
    case .restored:
      ProblemDefinition(
        .warning, summary: "the server was restored from a snapshot, and has lost all later changes",
        remedy: "repeat them, and accept this warning", runbook: "after-a-restore", end: "the restore is accepted")
    case .valuesGenerated:
      ProblemDefinition(
        .warning, summary: "values were generated since a restore, and may replace lost ones",
        remedy: "put back those that applications already use, and accept this warning", runbook: "after-a-restore",
        end: "the generated values are accepted")
    case .secretsFrozen:
      ProblemDefinition(
        .warning, [.acceptedTogether],
        summary: "a Kubernetes Secret is held, because it may have the last copy of a value",
        remedy: "run `coffer kubernetes import-secrets` or `release-secrets`", runbook: "after-a-restore",
        end: "the Secret is no longer held")
    case .credentialOutdated:
      ProblemDefinition(
        .failure, [.pages], group: "engines", summary: "a restored password or key is dead, so it is not served",
        remedy: "make sure that the earlier server is gone, and call `rotate-role`", runbook: "after-a-restore",
        end: "the password or key is served again")
    case .credentialUnverified:
      ProblemDefinition(
        .failure, [.pages], group: "engines", summary: "a restored password or key is unverified, so it is not served",
        remedy: "start the other system, or correct the engine's own login", runbook: "after-a-restore",
        end: "the password or key is checked")
    case .credentialRefused:
      ProblemDefinition(
        .failure, group: "engines", summary: "a stored password or key no longer works",
        remedy: "call `rotate-role`, or restore it in the other system and call `sys/problems/check` with this ID",
        runbook: "a-rotation-that-fails", end: "the password or key is no longer refused")
    case .credentialExpiring:
      ProblemDefinition(
        .warning, group: "engines", summary: "a credential that a mount uses expires soon, or has expired",
        remedy: "write a new one to the mount's configuration", runbook: "a-system-that-does-not-answer",
        end: "the credential is replaced")
    case .pluginFailing:
      ProblemDefinition(
        .failure, [.pages], group: "engines", summary: "a plugin does not work",
        remedy: "remove the cause that `coffer doctor` names, such as a program that plugin_directory lacks",
        runbook: "a-plugin-that-does-not-work", end: "the plugin works again")
    case .revocationUnconfirmed:
      ProblemDefinition(
        .warning, group: "engines", summary: "migrated secrets of a plugin may have outlived their leases",
        remedy: "check in the other system that they are gone, and reload the mount's plugin",
        runbook: "a-plugin-that-does-not-work", end: "the mount's plugin was reloaded")
    case .requestInterrupted:
      ProblemDefinition(
        .warning, group: "engines", summary: "a request to a plugin was interrupted",
        remedy: "look in the other system for a credential from that time: delete one without a lease, and rotate "
          + "a changed one again; then call `sys/problems/check` with this ID",
        runbook: "an-interrupted-request-to-a-plugin", end: "the warning was cleared")
    case .roleFailing:
      ProblemDefinition(
        .failure, [.pages, .acceptableFailure], group: "engines", summary: "a role can no longer issue credentials",
        remedy: "correct the role, or what blocks it in the other system, such as lost rights",
        runbook: "a-system-that-does-not-answer", end: "the role no longer fails")
    case .restrictionIneffective:
      ProblemDefinition(
        .failure, [.keepsHeartbeat], group: "engines", summary: "a stored restriction has no effect",
        remedy: "write the fields that the problem names, or remove the restriction",
        runbook: "a-restriction-without-effect", end: "the settings are corrected")
    case .checkInconclusive:
      ProblemDefinition(
        .warning, [.keepsHeartbeat], group: "engines",
        summary: "a stored password cannot be checked, so it may be dead",
        remedy: "let the account log in from the server's address", runbook: "a-rotation-that-fails",
        end: "the password is checked or replaced")
    case .accountLeftover:
      ProblemDefinition(
        .warning, group: "engines", summary: "an account without a lease cannot be deleted",
        remedy: "save what it owns, and delete it in the other system", runbook: "an-account-without-a-lease",
        end: "the account is deleted")
    case .sessionsOpen:
      ProblemDefinition(
        .warning, [.keepsHeartbeat], group: "engines",
        summary: "the sessions of a revoked database user may still be open",
        remedy: "end them, or grant the right that `coffer doctor` names",
        runbook: "sessions-that-stay-open",
        end: "the sessions are gone, or the warning was cleared")
    case .emergencyLogin:
      ProblemDefinition(
        .failure, [.pages, .toldAtOnce], group: "status", summary: "somebody has logged in with an emergency access",
        remedy: "find out who it was; then replace or delete the access that `coffer emergency list` shows",
        runbook: "emergency-access-was-used", end: "the emergency access is replaced or deleted")
    case .deliveryFailing:
      ProblemDefinition(
        .warning, [.acceptedTogether], group: "delivery",
        summary: "a Kubernetes resource that was ready no longer delivers its secret",
        remedy: "remove the cause that `coffer kubernetes status` names", runbook: "a-secret-out-of-sync",
        end: "the resource no longer fails")
    case .deadCredential:
      ProblemDefinition(
        .warning, [.acceptedTogether], group: "delivery", summary: "a pod still has a secret that no longer works",
        remedy: "replace the pods that `coffer kubernetes status` names", runbook: "a-pod-with-a-dead-credential",
        end: "no pod has a dead value of the resource any more")
    case .restartFailed:
      ProblemDefinition(
        .warning, [.acceptedTogether], group: "delivery", summary: "a workload was not restarted for its new Secret",
        remedy: "remove the cause that `coffer kubernetes status` names", runbook: "a-pod-with-a-dead-credential",
        end: "the workloads are restarted, or need no restart")
    case .operatorSilent:
      ProblemDefinition(
        .failure, [.pages], group: "delivery", summary: "the Kubernetes operator does not run, so no Secret is updated",
        remedy: "start it, or delete its Lease coffer-operator if it is uninstalled", runbook: "a-missing-operator",
        end: "the operator runs again, or is removed")
    case .problemsOmitted:
      ProblemDefinition(
        .warning, summary: "there are more problems than the list has room for",
        remedy: "repair the listed ones, and the next ones appear", runbook: "other-problems",
        end: "the list has all problems of this kind again")
    }
  }
}
