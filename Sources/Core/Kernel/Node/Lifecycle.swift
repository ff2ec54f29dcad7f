internal import Barrier
internal import EngineAPI
package import Primitives
internal import SecretMemory
internal import ServerMetrics

/// Whether the node is sealed, a standby or active, and the changes between these states.
package final class Lifecycle: NodePart {
  package static let sealLimit: TimeSpan = .seconds(10)

  let context: NodeContext
  private let followers: StandbyFollowers
  private let pending: PendingUnsealing
  private let ceremonies: Locked<Ceremonies>
  private let active: Locked<ActiveState?> = Locked(nil)
  /// That of the active state, already while that state starts.
  let activeBarrier: Locked<Barrier?> = Locked(nil)
  private let standbyState: Locked<StandbyState?> = Locked(nil)
  /// Allows one initialisation, unsealing or sealing at a time. Never call a seal while holding it: a seal that hangs
  /// must not prevent sealing.
  let mutex: FiberMutex<Void> = FiberMutex(())
  private let watcher: Locked<(any LifecycleWatcher)?> = Locked(nil)
  /// The audit devices in the current configuration.
  let declaredAuditDevices: Locked<[AuditTableEntry]>

  init(context: NodeContext, followers: StandbyFollowers, pending: PendingUnsealing, ceremonies: Locked<Ceremonies>) {
    self.context = context
    self.followers = followers
    self.pending = pending
    self.ceremonies = ceremonies
    declaredAuditDevices = Locked(context.settings.auditDevices)
  }

  /// The active state; nil while the node is sealed or a standby.
  var state: ActiveState? { active.withLock { $0 } }

  /// Nil unless the node is unsealed and another one is the leader.
  var standby: StandbyState? { standbyState.withLock { $0 } }

  var isSealed: Bool { state == nil && standby == nil }

  private func setStandby(_ state: StandbyState?) { standbyState.withLock { $0 = state } }

  /// Applies a reloaded configuration: immediately if the node is unsealed, otherwise at the next unsealing.
  package func declare(auditDevices: [AuditTableEntry]) throws {
    declaredAuditDevices.withLock { $0 = auditDevices }
    try state?.audit.apply(auditDevices, isReload: true)
  }

  package func watch(_ watcher: any LifecycleWatcher) { self.watcher.withLock { $0 = watcher } }

  // MARK: Unsealing

  /// Enters the cluster, and unseals the node if it is still sealed.
  func open(rootKey: SecretBytes) throws {
    // Other nodes may respond late, so this happens before the lock.
    try composition.cluster?.enter(rootKey: rootKey)
    try mutex.withLock { (_) throws in if isSealed { try activate(rootKey: rootKey) } }
  }

  /// Unseals the storage and starts to process requests, unless another node is the leader. The caller must hold
  /// `mutex`.
  func activate(rootKey: SecretBytes) throws {
    defer { composition.cluster?.setUnsealed(!isSealed) }
    context.useLedger.open(now: time.expiry)
    if composition.cluster?.isLeading == false {
      try becomeStandby(rootKey: rootKey)
      log.info("unsealed as a standby")
      return announceUnsealed()
    }
    followers.closeReads()
    let barrier = try context.sealedBarrier.unseal(rootKey: rootKey)
    do {
      let check = PlaintextCheck(context: context, barrier: barrier)
      try check.repair()
      check.upgrade()
      activeBarrier.withLock { $0 = barrier }
      let state = try ActiveState(barrier: barrier, context: context)
      try state.start { declaredAuditDevices.withLock { $0 } }
      active.withLock { $0 = state }
      context.hasHadLeader.withLock { $0 = true }
      setStandby(nil)
    } catch {
      activeBarrier.withLock { $0 = nil }
      barrier.seal()
      throw error
    }
    log.info("unsealed")
    composition.metrics.gauge("vault.core.active").set(1)
    announceUnsealed()
  }

  /// The caller must hold `mutex`.
  func becomeStandby(rootKey: SecretBytes) throws {
    let barrier = try context.sealedBarrier.unseal(rootKey: rootKey)
    try PlaintextCheck(context: context, barrier: barrier).checkedReceipt()
    context.restore.withLock { $0 = nil }
    let identity = try ClusterIdentity.load(from: barrier)
    followers.closeReads()
    setStandby(StandbyState(cluster: identity, rootKey: rootKey, barrier: barrier))
  }

  private func announceUnsealed() {
    if let cluster = state?.cluster ?? standby?.cluster { composition.metrics.setClusterName(cluster.name) }
    pending.forgetShares()
    composition.metrics.gauge("vault.core.unsealed").set(1)
    watcher.withLock { $0 }?.unsealed()
  }

  // MARK: Planned stops

  /// Lets plugins begin nothing new until `resumePlugins`, and waits for their running work, within its own limit.
  /// Other mounts go on serving.
  package func pausePlugins(atMost limit: TimeSpan? = nil) {
    let calls = context.pluginCalls
    if calls.pause(waitingUntil: Deadline(after: min(limit ?? calls.limit, calls.limit))) { return }
    log.warn("a plugin has not finished its work in time")
  }

  package func resumePlugins() { context.pluginCalls.resume() }

  // MARK: Sealing

  /// Refuses new requests, waits for the running ones, and deletes all keys from memory. Does nothing on a sealed node.
  /// - Parameters:
  ///   - remaining: the number of requests that this does not wait for, such as the request to seal the node.
  ///   - limit: for all waits together.
  package func seal(leaving remaining: Int = 0, atMost limit: TimeSpan = sealLimit) {
    let end = Deadline(after: limit)
    state?.refuseRequests()
    context.pluginCalls.pause(waitingUntil: Deadline(after: .zero))
    defer { context.pluginCalls.resume() }
    saveUnsavedChanges(atMost: min(.seconds(3), limit))
    mutex.withLock { _ in
      sealNow(leaving: remaining, until: end)
      pending.retry.withLock { $0 = nil }
    }
  }

  /// Lets a leader that is about to stop complete its backups.
  package func saveUnsavedChanges(atMost limit: TimeSpan) { state?.backups.saveUnsavedChanges(atMost: limit) }

  /// The caller must hold `mutex`.
  func sealNow(leaving remaining: Int, until end: Deadline = .never) {
    if let state { close(state, leaving: remaining, until: end) }
    if standby != nil {
      followers.closeReads()
      setStandby(nil)
      announceSealed()
    }
    context.hasHadLeader.withLock { $0 = false }
    composition.cluster?.setUnsealed(false)
  }

  /// Runs `body` while no other caller can seal or unseal the node.
  /// - Throws: 503 if the node is sealed.
  func exclusively(_ body: (ActiveState) throws -> Void) throws {
    try mutex.withLock { (_) throws in
      guard let state else { throw EngineError.sealed }
      try body(state)
    }
  }

  /// The caller must hold `mutex`.
  /// - Parameters:
  ///   - limit: for requests and plugins.
  ///   - end: also for background work.
  func close(
    _ state: ActiveState, leaving remaining: Int, atMost limit: TimeSpan = .seconds(30), until end: Deadline = .never
  ) {
    active.withLock { $0 = nil }
    state.refuseRequests()
    let requestsEnd = min(Deadline(after: limit), end)
    context.pluginCalls.pause(waitingUntil: requestsEnd)
    state.stop(leaving: remaining, atMost: requestsEnd.remaining, until: end)
    context.pluginCalls.resume()
    activeBarrier.withLock { $0 = nil }
    ceremonies.withLock { $0 = Ceremonies() }
    composition.metrics.gauge("vault.core.active").set(0)
    if standby == nil { announceSealed() }
  }

  private func announceSealed() {
    pending.sealChange.withLock { $0 = nil }
    pending.forgetShares()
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
