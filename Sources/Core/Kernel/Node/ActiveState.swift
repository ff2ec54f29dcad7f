package import Barrier
import EngineAPI
import Events
package import JSONText
internal import Leases
package import Primitives
import StorageAPI
package import Tokens

/// The parts of a node that exist only while it is unsealed. Each unsealing creates a new value. On the leader, `start`
/// begins the background work. A standby reads from a value that is never started (`StandbyReads`).
package final class ActiveState: Sendable {
  package let barrier: Barrier
  /// For the node's own work. Code that serves a request uses `Call.namespace`.
  let rootNamespace: Namespace
  package let namespaces: NamespaceTree
  let foreignMembers: ForeignMembers = ForeignMembers()
  let namespaceEditor: NamespaceEditor
  /// These three serve all namespaces. Handlers use the properties of `Call` with the same names.
  let tokens: TokenStore
  let wrapping: Wrapping
  let leases: LeaseStore
  package let audit: AuditTable
  package let cluster: ClusterIdentity
  package let history: DataHistory
  package let rootGeneration: RootGenerationAccess
  package let emergencyAccess: EmergencyAccess
  package let cors: StoredObject
  /// Headers that operators add to the responses of the user interface.
  package let responseHeaders: StoredObject
  /// The operators' settings for Raft's autopilot.
  package let autopilot: StoredObject
  package let quotas: Quotas
  package let leaseCounts: LeaseCounts
  package let inFlight = InFlightRequests()
  package let denials = DenialLog()
  package let latestLogins: LatestLogins
  let useLedger: UseLedger
  let uses: UseStore
  let deletedUsers: DeletedUsers = DeletedUsers()
  /// The unknown fields that the log has named, each list after its mount and route.
  let loggedFields = Locked(Set<[ByteKey]>())
  package let events: EventPublisher
  package let backups: any BackupService
  package let role: any ServerRole
  package let watchers: ConfigurationWatchers
  package let frozenSecrets: FrozenSecrets
  let tenantProblems: TenantProblems = TenantProblems()
  let systemsCheck: BackgroundJob = BackgroundJob()
  package let since: Timestamp
  /// The time by which tokens and leases expire.
  package let clock: WallClock
  package let random: RandomSource
  /// Held while the open requests of an entity are counted and one is added.
  let pendingRequestsMutex: FiberMutex<Void> = FiberMutex(())
  let gate = Gate()
  let mountWork: MountWork
  /// The checks of other systems have threads of their own, so that a silent system delays no work.
  let mountChecks: MountWork
  let outboundSlots: TenantSlots
  private let context: NodeContext

  init(barrier: Barrier, context: NodeContext) throws {
    self.barrier = barrier
    self.context = context
    let time = context.time
    let calendar = context.composition.clock
    try time.follow(barrier)
    clock = WallClock { time.expiry }
    let settled = WallClock { time.settled }
    random = context.composition.random
    since = calendar.now()
    latestLogins = LatestLogins(since: since)
    watchers = ConfigurationWatchers(store: barrier, since: since, random: random)
    frozenSecrets = FrozenSecrets(since: since)
    cluster = try ClusterIdentity.load(from: barrier)
    history = DataHistory(store: barrier, cluster: cluster.id, context: context)
    let snapshots = SnapshotWriter(context: context, barrier: barrier, clusterID: cluster.id, history: history)
    backups = try context.composition.backups(context, snapshots)
    let role = backups.role
    self.role = role
    let mountLog = context.log.named("mount")
    let events = EventPublisher(context: context)
    self.events = events
    outboundSlots = TenantSlots(capacity: context.settings.namespaceLimits.outboundRequests)
    mountWork = MountWork(clock: calendar, isPaused: { time.isAhead }) { mountLog.error("\($0)", $1) }
    mountChecks = MountWork(clock: calendar, isPaused: { time.isAhead }) { mountLog.error("\($0)", $1) }
    rootNamespace = try Namespace(
      id: .root, path: .root, parent: nil, barrier: barrier, context: context, work: mountWork, checks: mountChecks,
      events: events, role: role)
    namespaces = try NamespaceTree(
      root: rootNamespace, store: barrier, maximumMounts: context.settings.namespaceLimits.mounts
    ) { [mountWork, mountChecks] record, parent in
      try Namespace(
        id: record.id, path: record.path, parent: parent, barrier: barrier, context: context, work: mountWork,
        checks: mountChecks, events: events, role: role)
    }
    useLedger = context.useLedger
    uses = UseStore(context: context, barrier: barrier, namespaces: namespaces, role: role)
    let mounts = rootNamespace.mounts
    guard let cubbyhole = mounts.mount(.secret, "cubbyhole/") else {
      throw StoreError.damaged("the mount table does not contain cubbyhole/; restore a snapshot")
    }
    let tokenLog = context.log.named("token")
    tokens = TokenStore(
      store: barrier, cubbyholePrefix: cubbyhole.entry.storagePrefix, clock: settled, random: random,
      timings: TokenTimings(context.composition.metrics), log: { tokenLog.warn($0) })
    wrapping = Wrapping(store: barrier, tokens: tokens, address: context.settings.apiAddress, random: random)
    let leaseLog = context.log.named("lease")
    let leaseCounts = LeaseCounts(store: barrier, namespaces: namespaces, isEnforced: context.settings.enforcesQuotas)
    self.leaseCounts = leaseCounts
    leases = LeaseStore(
      LeaseDependencies(
        store: barrier, tokens: tokens, clock: settled, random: random, metrics: context.composition.metrics,
        mount: { [namespaces] accessor, id in
          try? namespaces.namespace(NamespaceID(suffixOf: id))?.mounts.leasedMount(accessor: accessor, leaseID: id)
        },
        log: { leaseLog.warn($0, $1) }, deleted: { leaseCounts.deleted($0) },
        changed: { [namespaces] change, lease in
          events.publish(change, of: lease) { try? namespaces.namespace(lease.namespaceID) }
        }, namespacePath: { [namespaces] in namespaces.path(of: $0) }, withholdsWork: { role.withholdsWork },
        delaysExpiries: { role.awaitsFirstLook }))
    namespaceEditor = NamespaceEditor(tree: namespaces, store: barrier, context: context)
    rootGeneration = try RootGenerationAccess(
      in: barrier, configured: context.settings.allowsUnauthenticatedRootGeneration)
    emergencyAccess = try EmergencyAccess(store: barrier, identity: rootNamespace.identity, random: random)
    cors = try StoredObject(StoragePaths.cors, in: barrier)
    responseHeaders = try StoredObject(StoragePaths.responseHeaders, in: barrier)
    quotas = try Quotas(store: barrier)
    autopilot = try StoredObject(StoragePaths.autopilot, in: barrier)
    audit = try AuditTable(store: barrier, context: context)
    tokens.onRevoked({ ApprovalStore.removal(with: $0) }, committed: { events.bus.recheck(holder: $0.accessor) })
  }

  /// The namespace that has issued a token, and has its policies and its entity.
  package func namespace(of token: TokenEntry) throws -> Namespace {
    guard let namespace = try namespaces.namespace(token.namespaceID) else { throw Failures.invalidToken }
    return namespace
  }

  /// Connects the lease-count quotas to leases and tokens. Tokens of auth methods and tokens created by other tokens
  /// count as leases. Tokens without an expiry and wrapping tokens do not count.
  private func countLeases() throws {
    let leases = leases
    let tokens = tokens
    let counts = leaseCounts
    @Sendable func isCounted(_ entry: TokenEntry) -> Bool {
      entry.type == .service && entry.expireTime != nil && entry.isFromAuthMethod && !entry.isWrapping
    }
    try counts.load { [weak leases, weak tokens] body in
      try leases?.forEachStored { id in body(id, NamespaceID(suffixOf: id), id, "") }
      try tokens?.forEachStored { if isCounted($0) { body($0.key, $0.namespaceID, $0.path, $0.loginRole) } }
    }
    tokens.admit { [namespaces] entry in
      guard isCounted(entry) else { return nil }
      guard let namespace = try namespaces.namespace(entry.namespaceID) else { throw Failures.invalidToken }
      let reservation = try counts.reserve(path: entry.path, in: namespace, role: entry.loginRole)
      return { counts.settle(reservation, id: $0?.key) }
    }
    tokens.onRevoked({ _ in [] }, committed: { counts.deleted($0.key) })
  }

  /// - Parameter auditDevices: those of the configuration, which can be reloaded while this runs.
  func start(auditDevices: () -> [AuditTableEntry]) throws {
    try countLeases()
    try rootNamespace.policies.prepare()
    do { try history.start() } catch { context.log.warn("cannot note the state of the data", [("error", "\(error)")]) }
    try recordVersion()
    try uses.start()
    // The process that applied the first configuration may have ended before it could do this.
    if try context.composition.store.get(StoragePaths.firstConfiguration) != nil {
      try tokens.revokeInitializationTokens()
    }
    try audit.load()
    // A copy keeps the devices of its snapshot.
    if !context.settings.isDrill { try audit.apply(auditDevices()) }
    let mounts = rootNamespace.mounts
    for mount in mounts.all(.secret) + mounts.all(.auth) where !mount.hasEngine {
      context.log.error(
        "this program does not contain the engine of a mount; its data is kept, but not available",
        [("path", mount.entry.requestPath), ("type", mount.entry.type)])
    }
    try backups.start { [weak self] in self?.handle($0) }
    tokens.startExpiry { [role] in role.awaitsFirstLook }
    leases.start()
    startMountWork(log: context.log)
  }

  private func handle(_ event: BackupEvent) {
    switch event {
    case .roleChanged: requestAllMountWork(now: context.composition.clock.now())
    case .snapshotFailed(let schedule, let lastSuccess, let time):
      guard let system = rootNamespace.mounts.resolve("sys/")?.mount.entry else { return }
      events.remind(ofFailedSnapshot: schedule, lastSuccess: lastSuccess, in: system, now: time)
    }
  }

  /// Returns the memory that a burst of different clients has left. Tokens in use keep their compiled policies.
  func trimCaches() {
    tokens.trimCache()
    rootNamespace.policies.cache.compiled.trim(above: 500)
  }

  func refuseRequests() {
    gate.refuse()
    events.bus.close(.sealed)
  }

  /// - Parameters:
  ///   - limit: for the running requests.
  ///   - end: shortens the waits for background work.
  func stop(leaving remaining: Int, atMost limit: TimeSpan, until end: Deadline = .never) {
    refuseRequests()
    gate.close(leaving: remaining, atMost: limit)
    leases.stop(atMost: min(.seconds(10), end.remaining))
    mountChecks.stop(atMost: min(.seconds(1), end.remaining))
    mountWork.stop(atMost: min(.seconds(10), end.remaining))
    backups.stop(until: end)
    for namespace in namespaces.loaded { namespace.mounts.close() }
    tokens.stopExpiry()
    audit.close()
    barrier.seal()
  }

  private func recordVersion() throws {
    let key = StoragePaths.versions + context.settings.version
    guard try barrier.get(key) == nil else { return }
    let previous = try versionHistory().last?.name
    let record: JSONObject = [
      "timestamp_installed": .string(clock.now().rfc3339), "build_date": .string(context.settings.buildDate),
      "previous_version": previous.map { .string($0) } ?? .null,
    ]
    var batch = WriteBatch()
    batch.put(key, JSONText(record).bytes)
    _ = try barrier.commit(batch)
  }

  /// The versions that have run with this storage, oldest first, with their entries of `sys/version-history`.
  package func versionHistory() throws -> [JSONObject.Member] {
    try barrier.list(StoragePaths.versions, after: nil, limit: .max).compactMap { name in
      try barrier.get(StoragePaths.versions + name).flatMap {
        try? JSONObject.Member(name: name, value: JSONParser.parse($0.bytes))
      }
    }.sorted {
      ($0.value["timestamp_installed"]?.stringValue ?? "") < ($1.value["timestamp_installed"]?.stringValue ?? "")
    }
  }
}
