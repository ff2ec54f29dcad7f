package import Identity
internal import Primitives
internal import ServerLogging
internal import StorageAPI

/// The parts of an unsealed node that belong to one tenant. A namespace has no thread, and writes only to its own
/// store. Tokens, leases, quotas and audit devices are shared, and are in `ActiveState`.
package final class Namespace: Sendable {
  package let mounts: MountTable
  package let migrations: MountMigrations = MountMigrations()
  package let policies: PolicyStore
  package let passwordPolicies: PasswordPolicies
  package let identity: IdentityStore
  package let logins: LoginGuard
  package let secondFactors: SecondFactors
  let random: RandomSource

  /// - Parameter store: for the root, the barrier without a prefix.
  init(store: any LogicalStore, node: Node, work: MountWork, events: EventPublisher) throws {
    let calendar: WallClock = node.composition.clock
    let mountLog: Logger = node.log.named("mount")
    let random: RandomSource = node.composition.random
    self.random = random
    let passwordPolicies: PasswordPolicies = PasswordPolicies(store: store)
    self.passwordPolicies = passwordPolicies
    mounts = MountTable(
      types: node.composition.engineTypes,
      dependencies: EngineDependencies(
        store: store, clock: calendar, random: random, systemDefaultTTL: node.settings.defaultLeaseTTL,
        systemMaxTTL: node.settings.maxLeaseTTL,
        log: { path, message, details in
          mountLog.info("\(message)", [("path", path)] + details.sorted { $0.key < $1.key }.map { ($0.key, $0.value) })
        },
        password: { try passwordPolicies.generate($0, random: random) }, work: work,
        http: node.composition.http, report: { events.publish($0, from: $1) },
        hasOtherNodes: { node.composition.cluster?.hasOtherNodes ?? false }))
    try mounts.load()
    policies = PolicyStore(store: store, metrics: node.composition.metrics)
    identity = IdentityStore(store: store, random: random)
    try identity.load()
    logins = LoginGuard(store: store, rules: node.settings.userLockout)
    try logins.load(now: node.time.settled)
    secondFactors = SecondFactors(store: store, identity: identity, mounts: mounts, calendar: calendar, random: random)
    try secondFactors.configuration.load()
  }
}
