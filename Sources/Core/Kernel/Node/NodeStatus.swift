package import Primitives
internal import ServerProblems

/// What the parts of a node report, put together for operators and health checks.
extension Node {
  package struct SealStatus: Sendable {
    package var type: String
    package var isInitialized: Bool
    /// The node has only the data of another server, which it has not converted yet.
    package var awaitsMigration: Bool
    package var isSealed: Bool
    package var shares: ShareConfiguration
    package var progress: Int
    package var nonce: String
    package var usesRecoveryKey: Bool
    /// The configuration names another seal than the one that wrapped the root key, so people must approve the
    /// migration.
    package var isMigrating: Bool
    package var warnings: [String]
    /// When people last verified seals and keys; nil on a sealed node.
    package var keysVerified: Timestamp?
    /// When the last good snapshot of a schedule was taken.
    package var lastSnapshot: Timestamp?
    package var cluster: ClusterIdentity?
  }

  package func sealStatus() throws -> SealStatus {
    let configuration = try sealStore.configuration()?.value
    let (progress, nonce) = pending.status
    let seals = composition.seals
    let state = state
    let standby = standby
    let isSealed = state == nil && standby == nil
    let source = configuration == nil ? try sealStore.pendingMigration : nil
    var keyWarnings = initializer.warning.map { [$0] } ?? []
    if !isSealed, configuration?.lacksKeyHolders == true { keyWarnings.append(RecoveryKeyCreation.missingRecoveryKeys) }
    return SealStatus(
      type: seals.type, isInitialized: configuration != nil || source != nil, awaitsMigration: source != nil,
      isSealed: isSealed,
      shares: configuration?.authority ?? source?.shares ?? .empty, progress: progress, nonce: nonce,
      usesRecoveryKey: seals.isAutomatic,
      isMigrating: (isSealed || pending.sealChange.withLock { $0 != nil }) && configuration.map(seals.differ) == true,
      warnings: keyWarnings + (state.map(warnings) ?? []) + migration.warnings + timekeeper.warnings,
      keysVerified: state == nil ? nil : wrapping.lastReport.verified,
      lastSnapshot: state?.backups.lastSuccess, cluster: state?.cluster ?? standby?.cluster)
  }

  /// The part of the seal status that load balancers ask for, many times a second.
  package func healthState() throws -> (isInitialized: Bool, isSealed: Bool, cluster: ClusterIdentity?) {
    let state = state
    let standby = standby
    guard state == nil && standby == nil else { return (true, false, state?.cluster ?? standby?.cluster) }
    return (try isInitialized, true, nil)
  }

  private func warnings(_ state: ActiveState) -> [String] {
    let hasEmergencyProblem = !state.emergencyAccess.problems(now: composition.clock.now()).isEmpty
    return wrapping.lastReport.warnings.map(\.cause) + (hasEmergencyProblem ? [EmergencyAccess.warning] : [])
      + gauges.collection.warnings
  }

  /// The warnings of the status that are not problems: nothing fails because of them, now or later.
  package func advice() throws -> [(text: String, isWarning: Bool)] {
    var advice: [(text: String, isWarning: Bool)] = settings.warnings.map { ($0, true) }
    if state?.rootGeneration.isOpenByAge == true { advice.append((RootGenerationAccess.advice, true)) }
    for seal in sealStore.health where seal.failingSince != nil && lifecycle.isSealed {
      advice.append(("the seal \"\(seal.name)\" cannot unseal this node, the server's log says why", true))
    }
    if timekeeper.problems.isEmpty { advice += timekeeper.warnings.map { ($0, true) } }
    // A server that initializes itself has administrators who need no root token.
    if try sealStore.configuration()?.value.lacksKeyHolders == true {
      advice.append((RecoveryKeyCreation.missingRecoveryKeys, !settings.initializesItself))
    }
    return advice
  }
}
