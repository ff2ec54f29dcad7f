package import EngineAPI
package import Identity
internal import Primitives
internal import ServerLogging
internal import StorageAPI

/// The parts of an unsealed node that belong to one tenant. A namespace has no thread, and writes only to its own
/// store. Tokens, leases, quotas and audit devices are shared, and are in `ActiveState`.
package final class Namespace: Sendable {
  package let id: NamespaceID
  package let path: NamespacePath
  /// See `Exchange.compute`.
  let computation: FiberMutex<Void> = FiberMutex(())
  /// See `runningOneReport`.
  let isReporting: ConditionLocked<Bool> = ConditionLocked(false)
  /// Nil for the root.
  let parent: Namespace?
  /// Its own folder of the barrier.
  let store: any LogicalStore
  package let mounts: MountTable
  package let migrations: MountMigrations = MountMigrations()
  package let policies: PolicyStore
  package let passwordPolicies: PasswordPolicies
  package let identity: IdentityStore
  package let logins: LoginGuard
  package let secondFactors: SecondFactors
  let random: RandomSource
  /// Count a tenant's requests and commits. Its deletion closes first the one, and then the other.
  let requests: Gate = Gate()
  let writes: Gate = Gate()

  init(
    id: NamespaceID, path: NamespacePath, parent: Namespace?, barrier: any LogicalStore, context: NodeContext,
    work: MountWork, checks: MountWork, events: EventPublisher, role: any ServerRole
  ) throws {
    let store =
      id.isRoot ? barrier : MountStore(store: PrefixedStore(barrier, prefix: id.storagePrefix), writes: writes)
    self.id = id
    self.path = path
    self.parent = parent
    self.store = store
    let calendar = context.composition.clock
    let mountLog = context.log.named("mount")
    let random = context.composition.random
    self.random = random
    let passwordPolicies = PasswordPolicies(store: store)
    self.passwordPolicies = passwordPolicies
    mounts = MountTable(
      types: context.composition.engineTypes,
      plugins: id.isRoot ? try PluginCatalog(store: store, host: context.composition.pluginHost) : nil,
      dependencies: EngineDependencies(
        namespaceID: id, namespacePath: path, store: store, clock: calendar, random: random,
        systemDefaultTTL: context.settings.defaultLeaseTTL,
        systemMaxTTL: context.settings.maxLeaseTTL,
        log: { mount, message, details in
          mountLog.info(
            "\(message)",
            [("path", path.description + mount)] + details.sorted { $0.key < $1.key }.map { ($0.key, $0.value) })
        },
        password: { try passwordPolicies.generate($0, random: random) }, work: work, checks: checks,
        access: id.isRoot ? .unrestricted : .tenant(context.settings.namespaceNetworks),
        http: context.composition.http, report: { events.publish($0, from: $1, in: path) },
        hasOtherNodes: { [cluster = context.composition.cluster] in cluster?.hasOtherNodes ?? false },
        lastRestore: { role.lastRestore },
        withholdsWork: { role.withholdsWork }, isPaused: { role.isPaused },
        delaysTimedWork: { role.delaysTimedWork },
        verifiesCredentials: context.settings.verifiesCredentials, isOffline: context.settings.isDrill,
        pluginCalls: context.pluginCalls,
        mountsChanged: { events.bus.recheckAll() }))
    try mounts.load()
    policies = PolicyStore(
      of: id, store: store, cache: parent?.policies.cache ?? PolicyCache(), metrics: context.composition.metrics)
    identity = IdentityStore(store: store, random: random) { [mounts] in mounts.mount(accessor: $0) != nil }
    try identity.load()
    mounts.plugins?.connect(identity, mounts)
    logins = LoginGuard(store: store, rules: context.settings.userLockout)
    try logins.load(now: context.time.settled)
    secondFactors = SecondFactors(store: store, identity: identity, mounts: mounts, calendar: calendar, random: random)
    try secondFactors.configuration.load()
  }
}
