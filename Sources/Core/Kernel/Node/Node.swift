internal import Barrier
internal import EngineAPI
internal import Primitives
package import ServerLogging
internal import ServerMetrics
internal import StorageAPI

/// One server, which is sealed, active or a standby. It creates and connects its parts, which do the work.
/// `ActiveState` contains everything that exists only while it is active.
package final class Node: Sendable {
  package let composition: Composition
  package let settings: NodeSettings
  package let log: Logger
  package let time: NodeTime

  package let sealStore: SealStore
  package let lifecycle: Lifecycle
  package let initializer: Initializer
  package let migration: InPlaceMigration
  package let importer: MigrationImporter
  package let unsealer: Unsealer
  package let rekey: RekeyCeremony
  package let rootToken: RootTokenCeremony
  package let unsealKeys: UnsealKeyCeremony
  package let recoveryKeys: RecoveryKeyCreation
  package let keyVerifier: KeyVerifier
  package let restorer: SnapshotRestorer
  package let clusterRole: ClusterRole
  package let timekeeper: Timekeeper
  package let problemList: ProblemList
  package let useRecorder: UseRecorder
  package let shares: WorkerShares
  let bodies: BodyBudget
  package let profiling = Profiling()
  let followers: StandbyFollowers = StandbyFollowers()
  let pending: PendingUnsealing = PendingUnsealing()
  let wrapping: RootKeyWrapping
  let gauges: NodeGauges

  let systemEngine: MountedEngine
  /// The paths of the routes with the trait `probe`.
  let probePaths: StringSet
  let requests: Summary
  let logins: Summary

  /// - Throws: if the composition lacks the system engine.
  package init(_ configured: Composition, settings: NodeSettings) throws {
    let context = NodeContext(configured, settings: settings)
    composition = context.composition
    log = context.log
    time = context.time
    self.settings = settings
    shares = WorkerShares(outboundRequests: settings.namespaceLimits.outboundRequests)
    bodies = BodyBudget(bytes: settings.bodyBudgetBytes)

    let ceremonies = Locked(Ceremonies())
    sealStore = SealStore(context: context)
    lifecycle = Lifecycle(context: context, followers: followers, pending: pending, ceremonies: ceremonies)
    initializer = Initializer(context: context, sealStore: sealStore, lifecycle: lifecycle)
    let keySets = UnsealKeyStore(context: context, sealStore: sealStore)
    wrapping = RootKeyWrapping(context: context, sealStore: sealStore, lifecycle: lifecycle, keySets: keySets)
    migration = InPlaceMigration(context: context, sealStore: sealStore, lifecycle: lifecycle, pending: pending)
    importer = MigrationImporter(context: context, sealStore: sealStore)
    let sealChange = SealChange(
      context: context, sealStore: sealStore, lifecycle: lifecycle, pending: pending, keySets: keySets,
      wrapping: wrapping)
    unsealer = Unsealer(
      context: context, sealStore: sealStore, lifecycle: lifecycle, pending: pending, wrapping: wrapping,
      sealChange: sealChange, migration: migration)
    rekey = RekeyCeremony(
      context: context, sealStore: sealStore, keySets: keySets, wrapping: wrapping, ceremonies: ceremonies)
    rootToken = RootTokenCeremony(context: context, sealStore: sealStore, ceremonies: ceremonies)
    unsealKeys = UnsealKeyCeremony(
      context: context, sealStore: sealStore, keySets: keySets, wrapping: wrapping, ceremonies: ceremonies)
    recoveryKeys = RecoveryKeyCreation(context: context, sealStore: sealStore)
    keyVerifier = KeyVerifier(context: context, sealStore: sealStore, keySets: keySets, wrapping: wrapping)
    restorer = SnapshotRestorer(
      context: context, sealStore: sealStore, lifecycle: lifecycle, pending: pending, wrapping: wrapping)
    clusterRole = ClusterRole(
      context: context, sealStore: sealStore, lifecycle: lifecycle, followers: followers, pending: pending,
      unsealer: unsealer, sealChange: sealChange)
    problemList = ProblemList(context: context, lifecycle: lifecycle)
    useRecorder = UseRecorder(context: context, lifecycle: lifecycle)
    gauges = NodeGauges(context: context, lifecycle: lifecycle)
    timekeeper = Timekeeper(
      context: context, lifecycle: lifecycle, followers: followers, pending: pending, wrapping: wrapping,
      gauges: gauges.collection)

    requests = composition.metrics.summary("vault.core.handle_request")
    logins = composition.metrics.summary("vault.core.handle_login_request")
    composition.metrics.setClusterName(settings.clusterName)
    gauges.publishInitialValues()
    systemEngine = try Self.sealedSystemEngine(composition)
    probePaths = StringSet(
      systemEngine.routes.filter { $0.traits.contains(.probe) }.map { "sys/" + $0.pattern.description })
    if composition.cluster != nil { composition.store.observe { [weak followers] in followers?.follow($0) } }
  }

  /// Serves the routes that work without an active state.
  private static func sealedSystemEngine(_ composition: Composition) throws -> MountedEngine {
    guard let system = composition.engineTypes.first(where: { $0.name == BuiltinMounts.system }) else {
      throw EngineError.invalid("the program does not contain the system engine")
    }
    let noStore = NoStore()
    return try system.make(
      MountContext(
        path: { "sys/" }, accessor: "", uuid: "", type: BuiltinMounts.system,
        storage: StorageView(noStore, prefix: "sys/"), clock: composition.clock, random: composition.random,
        settings: { MountSettings(defaultTTL: .zero, maxTTL: .zero, options: [:]) }, log: { _, _ in }))
  }

  /// The active state; nil while the node is sealed or a standby.
  package var state: ActiveState? { lifecycle.state }

  /// Nil unless the node is unsealed and another one is the leader.
  package var standby: StandbyState? { lifecycle.standby }

  package var isSealed: Bool { lifecycle.isSealed }

  /// Also true if the node has the data of another server and will convert it.
  package var isInitialized: Bool { get throws { try sealStore.isInitialized } }

  /// The audit devices that this node writes to, also as a standby. Nil if it writes no entries now.
  package var audit: AuditTable? { state?.audit ?? followers.reads?.state.audit }

  /// See `ActiveState.isValid`. Nil if this node knows no tokens now.
  package func isValid(token: String, from address: String) -> Bool? {
    (state ?? followers.reads?.state)?.isValid(token: token, from: address)
  }

  /// Does regular maintenance of the barrier's keys, the audit files and the caches. Call this every few seconds.
  package func maintain() {
    gauges.update()
    wrapping.maintainSeals()
    migration.maintain()
    let isAhead = time.isAhead
    if !isAhead { audit?.maintain() }
    guard let state else { return }
    state.trimCaches()
    wrapping.retryIfDue()
    if !isAhead { clusterRole.removeDeadNode(state) }
    do { try state.barrier.maintain(now: composition.clock.now(), rotatesByAge: !isAhead) } catch {
      log.error("cannot maintain the barrier's keys; will retry", [("error", "\(error)")])
    }
  }
}

/// The storage for routes that work while sealed. All calls fail.
private struct NoStore: LogicalStore {
  func get(_ key: String) throws(StoreError) -> StoredValue? { throw .unavailable("Vault is sealed") }
  func list(_ prefix: String, after: String?, limit: Int) throws(StoreError) -> [String] {
    throw .unavailable("Vault is sealed")
  }
  func commit(_ batch: WriteBatch) throws(StoreError) -> CommitIndex { throw .unavailable("Vault is sealed") }
}
