internal import Barrier
import EngineAPI
internal import JSONText
internal import OpenPGP
package import Primitives
import SealAPI
import SecretMemory
package import ServerLogging
import ServerMetrics
import StorageAPI

/// One server, which is sealed, active or a standby. `ActiveState` contains everything that exists only while it is
/// active.
package final class Node: Sendable {
  package let composition: Composition
  package let settings: NodeSettings
  package let log: Logger
  package let time: NodeTime
  let systemEngine: MountedEngine

  private let active = Locked<ActiveState?>(nil)
  private let standbyState = Locked<StandbyState?>(nil)
  let followers = Locked(Followers())
  /// The shares that people have entered to unseal.
  let unsealing = Locked(UnsealAttempt())
  /// When a node of a cluster tries to unseal itself again, because the cluster has got another root key or seal. Nil if
  /// there is no reason to.
  let nextUnsealing = Locked<Timestamp?>(nil)
  let approvedSealChange = Locked<ApprovedSealChange?>(nil)
  let takeoverRun = ConditionLocked(TakeoverRun())
  /// The cached seal configuration.
  private let cachedSealConfiguration = Locked<StoredSealConfiguration?>(nil)
  let initializationWarning = Locked<String?>(nil)
  let wrappings = Locked(WrappingReport())
  /// Hold this lock only briefly, never while using the storage or a seal.
  let ceremonies = Locked(Ceremonies())
  let requests: Summary
  let logins: Summary
  private let timings: BarrierTimings
  let gauges = GaugeCollection()
  package let profiling = Profiling()
  /// Allows one initialisation, unsealing or sealing at a time. Never call a seal while holding it: a seal that hangs
  /// must not prevent sealing.
  let lifecycle = TurnLock(())
  private let watcher = Locked<(any LifecycleWatcher)?>(nil)
  /// The audit devices in the current configuration.
  private let declaredAuditDevices: Locked<[AuditTableEntry]>

  /// - Throws: if the composition lacks the system engine.
  package init(_ composition: Composition, settings: NodeSettings) throws {
    var composition = composition
    composition.seals.limitCalls()
    let time = NodeTime(composition)
    self.time = time
    composition.clock = WallClock { time.calendar }
    self.composition = composition
    self.settings = settings
    declaredAuditDevices = Locked(settings.auditDevices)
    log = composition.log.logger("core")
    requests = composition.metrics.summary("vault.core.handle_request")
    logins = composition.metrics.summary("vault.core.handle_login_request")
    timings = BarrierTimings(composition.metrics, hasLog: composition.storageStatus != nil)
    composition.metrics.setClusterName(settings.clusterName)
    composition.metrics.gauge("vault.core.unsealed").set(0)
    // Alerts compare the counts of rare events with 0.
    _ = composition.metrics.summary("vault.core.leadership_lost")
    _ = composition.metrics.counter("vault.core.emergency_access.used")
    _ = composition.metrics.counter("vault.audit.log_request_failure")
    _ = composition.metrics.counter("vault.audit.log_response_failure")
    guard let system = composition.engineTypes.first(where: { $0.name == BuiltinMounts.system }) else {
      throw EngineError.invalid("the program does not contain the system engine")
    }
    let noStore = NoStore()
    systemEngine = try system.make(
      MountContext(
        path: { "sys/" }, accessor: "", uuid: "", type: BuiltinMounts.system,
        storage: StorageView(noStore, prefix: "sys/"), clock: composition.clock, random: composition.random,
        settings: { MountSettings(defaultTTL: .zero, maxTTL: .zero, options: [:]) }, log: { _, _ in }))
    if composition.cluster != nil { composition.store.observe { [weak self] in self?.follow($0) } }
  }

  var sealedBarrier: SealedBarrier {
    SealedBarrier(
      store: composition.store, clock: composition.clock, random: composition.random, timings: timings)
  }

  /// The active state; nil while the node is sealed or a standby.
  package var state: ActiveState? { active.withLock { $0 } }

  /// Nil unless the node is unsealed and another one is the leader.
  package var standby: StandbyState? { standbyState.withLock { $0 } }

  func setStandby(_ state: StandbyState?) { standbyState.withLock { $0 = state } }

  package var isSealed: Bool { state == nil && standby == nil }

  var auditDevices: [AuditTableEntry] { declaredAuditDevices.withLock { $0 } }

  /// The audit devices that this node writes to, also as a standby. Nil if it writes no entries now.
  package var audit: AuditTable? { state?.audit ?? standbyReads?.state.audit }

  /// The mounts of the root namespace, also on a standby that serves reads.
  package var knownMounts: MountTable? { (state ?? standbyReads?.state)?.rootNamespace.mounts }

  /// See `ActiveState.isValid`. Nil if this node knows no tokens now.
  package func isValid(token: String, from address: String) -> Bool? {
    (state ?? standbyReads?.state)?.isValid(token: token, from: address)
  }

  /// Applies a reloaded configuration: immediately if the node is unsealed, otherwise at the next unsealing.
  package func declare(auditDevices: [AuditTableEntry]) throws {
    declaredAuditDevices.withLock { $0 = auditDevices }
    try state?.audit.apply(auditDevices)
  }

  package func watch(_ watcher: any LifecycleWatcher) { self.watcher.withLock { $0 = watcher } }

  // MARK: Status

  /// The seal configuration; nil before the node is initialised.
  func sealConfiguration() throws -> StoredSealConfiguration? {
    guard let stored = try composition.store.get(StoragePaths.sealConfiguration) else {
      let joined = composition.cluster?.sealConfigurationOfJoinedCluster
      return try joined.map { try StoredSealConfiguration(StoredValue(bytes: $0, index: 0)) }
    }
    // Health checks read this often, and it almost never changes.
    if let cached = cachedSealConfiguration.withLock({ $0 }), cached.bytes == stored.bytes, cached.index == stored.index
    {
      return cached
    }
    let configuration = try StoredSealConfiguration(stored)
    cachedSealConfiguration.withLock { $0 = configuration }
    return configuration
  }

  /// Also true if the node has the data of another server and will convert it.
  package var isInitialized: Bool {
    get throws { try sealConfiguration() != nil || pendingTakeover != nil }
  }

  package struct SealStatus: Sendable {
    package var type: String
    package var isInitialized: Bool
    /// The node has only the data of another server, which it has not converted yet.
    package var awaitsTakeover: Bool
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
    let configuration = try sealConfiguration()?.value
    let (progress, nonce) = unsealing.withLock { ($0.progress, $0.nonce) }
    let (seals, state, standby) = (composition.seals, state, standby)
    let isSealed = state == nil && standby == nil
    let takeover = configuration == nil ? try pendingTakeover : nil
    var keyWarnings = initializationWarning.withLock { $0 }.map { [$0] } ?? []
    if !isSealed, configuration?.lacksKeyHolders == true { keyWarnings.append(Self.missingRecoveryKeys) }
    return SealStatus(
      type: seals.type, isInitialized: configuration != nil || takeover != nil, awaitsTakeover: takeover != nil,
      isSealed: isSealed,
      shares: configuration?.authority ?? takeover?.shares ?? .empty, progress: progress, nonce: nonce,
      usesRecoveryKey: seals.isAutomatic,
      isMigrating: (isSealed || approvedSealChange.withLock { $0 != nil }) && configuration.map(seals.differ) == true,
      warnings: keyWarnings + (state.map(warnings) ?? []) + takeoverWarnings + clockWarnings,
      keysVerified: state == nil ? nil : wrappings.withLock { $0.verified },
      lastSnapshot: lastGoodSnapshot, cluster: state?.cluster ?? standby?.cluster)
  }

  /// The part of the seal status that load balancers ask for, many times a second.
  package func healthState() throws -> (isInitialized: Bool, isSealed: Bool, cluster: ClusterIdentity?) {
    let (state, standby) = (state, standby)
    guard state == nil && standby == nil else { return (true, false, state?.cluster ?? standby?.cluster) }
    return (try isInitialized, true, nil)
  }

  private func warnings(_ state: ActiveState) -> [String] {
    var warnings = wrappings.withLock { $0.warnings } + state.emergencyAccess.warnings(now: composition.clock.now())
    let overdue = gauges.overdueSecrets
    if overdue > 0 {
      warnings.append("\(overdue) \(overdue == 1 ? "secret is" : "secrets are") overdue for rotation: coffer kv stale")
    }
    // Anybody can read the status, so it names neither mounts nor issuers.
    let expiring = gauges.expiringIssuers
    if expiring > 0 {
      let subject = expiring == 1 ? "1 PKI issuer needs" : "\(expiring) PKI issuers need"
      warnings.append(subject + " a successor: coffer read MOUNT/issuers/expiring")
    }
    return warnings
  }

  // MARK: Initialisation

  /// Throws what `initialize` would, as far as that is known without calling the seals.
  package func checkInitialization(_ request: InitializationRequest) throws { _ = try recipients(of: request) }

  private func recipients(of request: InitializationRequest) throws -> (PGPRecipients, rootTokenKey: PGPPublicKey?) {
    if let source = composition.takeoverSource, source.exists, let refusal = source.refusal {
      throw EngineError.invalid(refusal)
    }
    if !request.isUnattended && !settings.initializationRefusal.isEmpty {
      throw EngineError.invalid(settings.initializationRefusal)
    }
    return try request.check(against: composition.seals)
  }

  /// Creates a new root key and the initial data of a node.
  ///
  /// The seal configuration is written last. If the process ends before that, the node is not initialised, and the next
  /// attempt deletes the incomplete data.
  package func initialize(_ request: InitializationRequest) throws -> InitializationResult {
    let initialized = EngineError.invalid("Vault is already initialized")
    guard try !isInitialized else { throw initialized }
    let (recipients, rootTokenKey) = try recipients(of: request)
    // Call the seals and encrypt first, so that an error changes nothing.
    let keys = try InitialKeys(request, seals: composition.seals, random: composition.random)
    let unsealShares = keys.unsealShares.isEmpty ? [] : try recipients.encrypt(keys.unsealShares)
    let recoveryShares = keys.recoveryShares.isEmpty ? [] : try recipients.encrypt(keys.recoveryShares)
    return try lifecycle.withTurn { (_) throws in
      guard try !isInitialized else { throw initialized }
      let random = composition.random
      var leftovers = WriteBatch()
      leftovers.writes.append(.deletePrefix(""))
      _ = try composition.store.commit(leftovers)

      let sealed = sealedBarrier
      try sealed.initialize(rootKey: keys.rootKey)
      let barrier = try sealed.unseal(rootKey: keys.rootKey)
      try ClusterIdentity.make(name: settings.clusterName, random: random).write(to: barrier)
      try BuiltinMounts.create(in: barrier, extra: request.extraMounts, random: random)
      try RootGenerationAccess.protect(in: barrier)

      let state = try ActiveState(barrier: barrier, node: self)
      var batch = WriteBatch()
      var rootToken = ""
      if request.isUnattended {
        batch.put(StoragePaths.firstConfiguration, Array("due".utf8))
        if !recipients.isEmpty {
          let backup = ShareBackup(nonce: random.uuid(), recipients, recoveryShares)
          batch.put(StoragePaths.shareBackup(.recovery), JSONText(backup.json).bytes)
        }
      } else {
        rootToken = try state.tokens.issueRoot(id: request.rootTokenID, now: composition.clock.now())
        if let rootTokenKey { rootToken = try rootTokenKey.encrypt(token: rootToken) }
      }
      if let recoveryKey = keys.recoveryKey {
        batch.put(StoragePaths.recoveryKey, recoveryKey.withBytes { Array($0) })
      }
      if let record = keys.recoveryRecord { batch.put(StoragePaths.unsealKeys + RecoveryKeySet.name, record.bytes) }
      let tags = ShareTags(keys.unsealShares + keys.recoveryShares, random: random)
      batch.put(StoragePaths.shareTags, JSONText(tags.json).bytes)
      if let record = time.record(after: nil) { batch.put(StoragePaths.trustedTime, record.bytes) }
      _ = try barrier.commit(batch)
      barrier.seal()
      batch = WriteBatch()
      batch.put(StoragePaths.sealConfiguration, keys.configuration.bytes)
      _ = try composition.store.commit(batch)
      log.info("initialised")
      return InitializationResult(
        rootToken: rootToken, unsealShares: unsealShares, recoveryShares: recoveryShares)
    }
  }

  // MARK: Unsealing

  /// Unseals the storage and starts to process requests, unless another node is the leader. The caller must hold
  /// `lifecycle`.
  func activate(rootKey: SecretBytes) throws {
    defer { composition.cluster?.setUnsealed(!isSealed) }
    if composition.cluster?.isLeading == false {
      try becomeStandby(rootKey: rootKey)
      log.info("unsealed as a standby")
      return announceUnsealed()
    }
    closeStandbyReads()
    let barrier = try sealedBarrier.unseal(rootKey: rootKey)
    do {
      let state = try ActiveState(barrier: barrier, node: self)
      try state.start()
      active.withLock { $0 = state }
      setStandby(nil)
    } catch {
      barrier.seal()
      throw error
    }
    log.info("unsealed")
    composition.metrics.gauge("vault.core.active").set(1)
    announceUnsealed()
  }

  private func announceUnsealed() {
    if let cluster = state?.cluster ?? standby?.cluster { composition.metrics.setClusterName(cluster.name) }
    unsealing.withLock { $0 = UnsealAttempt() }
    composition.metrics.gauge("vault.core.unsealed").set(1)
    watcher.withLock { $0 }?.unsealed()
  }

  /// Does regular maintenance of the barrier's keys and the audit files. Call this every few seconds.
  package func maintain() {
    updateGauges()
    maintainSeals()
    maintainTakeoverSource()
    let isAhead = time.isAhead
    if !isAhead { audit?.maintain() }
    guard let state else { return }
    retryWrapping()
    if !isAhead { removeDeadNode(state) }
    do { try state.barrier.maintain(now: composition.clock.now(), rotatesByAge: !isAhead) } catch {
      log.error("cannot maintain the barrier's keys; will retry", [("error", "\(error)")])
    }
  }

  // MARK: Sealing

  /// Refuses new requests, waits for the running ones, and deletes all keys from memory. Does nothing on a sealed node.
  /// - Parameter remaining: the number of requests that this does not wait for, such as the request to seal the node.
  package func seal(leaving remaining: Int = 0) {
    lifecycle.withTurn { _ in
      sealNow(leaving: remaining)
      nextUnsealing.withLock { $0 = nil }
    }
  }

  /// The caller must hold `lifecycle`.
  func sealNow(leaving remaining: Int) {
    if let state { close(state, leaving: remaining) }
    if standby != nil {
      closeStandbyReads()
      setStandby(nil)
      announceSealed()
    }
    composition.cluster?.setUnsealed(false)
  }

  /// Runs `body` while no other caller can seal or unseal the node.
  /// - Throws: 503 if the node is sealed.
  func exclusively(_ body: (ActiveState) throws -> Void) throws {
    try lifecycle.withTurn { (_) throws in
      guard let state else { throw EngineError(status: 503, messages: ["Vault is sealed"]) }
      try body(state)
    }
  }

  /// The caller must hold `lifecycle`.
  func close(_ state: ActiveState, leaving remaining: Int, atMost limit: TimeSpan = .seconds(30)) {
    active.withLock { $0 = nil }
    state.stop(leaving: remaining, atMost: limit)
    ceremonies.withLock { $0 = Ceremonies() }
    composition.metrics.gauge("vault.core.active").set(0)
    if standby == nil { announceSealed() }
  }

  private func announceSealed() {
    approvedSealChange.withLock { $0 = nil }
    unsealing.withLock { $0 = UnsealAttempt() }
    composition.metrics.gauge("vault.core.unsealed").set(0)
    log.info("sealed")
    watcher.withLock { $0 }?.sealed()
  }
}

/// Gets notifications when the node is sealed or unsealed, for the service manager and the log.
package protocol LifecycleWatcher: Sendable {
  func unsealed()
  func sealed()
}

/// The storage for routes that work while sealed. All calls fail.
private struct NoStore: LogicalStore {
  func get(_ key: String) throws(StoreError) -> StoredValue? { throw .unavailable("Vault is sealed") }
  func list(_ prefix: String, after: String?, limit: Int) throws(StoreError) -> [String] {
    throw .unavailable("Vault is sealed")
  }
  func commit(_ batch: WriteBatch) throws(StoreError) -> CommitIndex { throw .unavailable("Vault is sealed") }
}
