internal import EngineAPI
internal import Identity
internal import JSONText
internal import Primitives
internal import ServerMetrics
internal import Tokens

/// Counts what an active node stores, for the gauges that Vault has. Counting reads all tokens and lists all secrets,
/// so it takes at most half a percent of the time.
final class GaugeCollection: Sendable {
  private struct State {
    var next = Timestamp(nanoseconds: .min)
    var isFilled = false
    var overdueSecrets = 0
    var expiringIssuers = 0
  }

  private static let interval = TimeSpan.minutes(1)
  private static let pauseFactor: Int64 = 200
  private static let longestCount = TimeSpan.minutes(5)
  private static let names = [
    "vault.token.count", "vault.token.count.by_auth", "vault.token.count.by_policy", "vault.token.count.by_ttl",
    "vault.identity.entity.count", "vault.identity.entity.alias.count", "vault.policy.configured.count",
    "vault.core.mount_table.num_entries", "vault.secret.kv.count", "vault.secret.kv.overdue",
    "vault.secret.pki.expiring_issuers",
  ]

  private let state = Locked(State())

  /// How many secrets are overdue for rotation.
  var overdueSecrets: Int { state.withLock { $0.overdueSecrets } }

  /// How many issuers of certificates need a successor.
  var expiringIssuers: Int { state.withLock { $0.expiringIssuers } }

  func updateIfDue(_ active: ActiveState, _ metrics: MetricsRegistry, now: Timestamp) throws {
    guard state.withLock({ now >= $0.next }) else { return }
    let start = WallClock.monotonicNanoseconds()
    defer {
      let spent = min(Int64(clamping: WallClock.monotonicNanoseconds() &- start), Self.longestCount.nanoseconds)
      let pause = TimeSpan(nanoseconds: max(Self.interval.nanoseconds, spent * Self.pauseFactor))
      state.withLock { state in
        state.next = now + pause
        state.isFilled = true
      }
    }
    countMounts(active, metrics)
    try countTokens(active, metrics)
    countEntities(active, metrics)
    metrics.setGauges(
      "vault.policy.configured.count",
      [(labels: [("policy_type", "acl")], value: Double(try active.rootNamespace.policies.names().count))])
    try countSecrets(active, metrics, now: now)
    try countExpiringIssuers(active, metrics, now: now)
  }

  /// The next update is due at once.
  func expedite() { state.withLock { $0.next = Timestamp(nanoseconds: .min) } }

  /// Another node counts them now, or none does.
  func clear(_ metrics: MetricsRegistry) {
    let wasFilled = state.withLock { state in
      defer { state = State() }
      return state.isFilled
    }
    if wasFilled { for name in Self.names { metrics.setGauges(name, []) } }
  }

  private func countMounts(_ active: ActiveState, _ metrics: MetricsRegistry) {
    let mounts = active.rootNamespace.mounts.all(.secret) + active.rootNamespace.mounts.all(.auth)
    var values: [(labels: [(String, String)], value: Double)] = []
    for (mountClass, type) in [(MountClass.secret, "logical"), (.auth, "auth")] {
      for isLocal in [false, true] {
        let count = mounts.filter { $0.entry.mountClass == mountClass && $0.entry.local == isLocal }.count
        values.append((labels: [("local", String(isLocal)), ("type", type)], value: Double(count)))
      }
    }
    metrics.setGauges("vault.core.mount_table.num_entries", values)
  }

  /// As in Vault, root tokens and the policy `default` do not count.
  private func countTokens(_ active: ActiveState, _ metrics: MetricsRegistry) throws {
    var (total, byMethod, byPolicy, byTTL) = (0, Tally(), Tally(), Tally())
    var methods: StringMap<String> = [:]
    try active.tokens.forEachStored { entry in
      if entry.isRoot || entry.isWrapping { return }
      total += 1
      let method = methods[entry.path] ?? active.rootNamespace.mounts.resolve(entry.path)?.mount.entry.type ?? ""
      if methods.count < 1000 { methods[entry.path] = method }
      byMethod.add(method)
      byTTL.add(TTLBucket.name(entry.creationTTL))
      for policy in entry.policies where policy != "default" { byPolicy.add(policy) }
    }
    metrics.setGauges("vault.token.count", [(labels: [("namespace", "root")], value: Double(total))])
    metrics.setGauges("vault.token.count.by_auth", byMethod.gauges("auth_method"))
    metrics.setGauges("vault.token.count.by_policy", byPolicy.gauges("policy"))
    metrics.setGauges("vault.token.count.by_ttl", byTTL.gauges("creation_ttl"))
  }

  private func countEntities(_ active: ActiveState, _ metrics: MetricsRegistry) {
    let entities = active.rootNamespace.identity.entities
    var aliases = Tally()
    for alias in entities.flatMap(\.aliases) { aliases.add(alias.mountAccessor) }
    metrics.setGauges("vault.identity.entity.count", [(labels: [("namespace", "root")], value: Double(entities.count))])
    metrics.setGauges(
      "vault.identity.entity.alias.count",
      aliases.counts.map { accessor, count in
        let mount = active.rootNamespace.mounts.mount(accessor: accessor)?.entry
        let labels = [
          ("auth_method", mount?.type ?? ""), ("mount_point", mount?.requestPath ?? ""), ("namespace", "root"),
        ]
        return (labels: labels, value: Double(count))
      })
  }

  private func countSecrets(_ active: ActiveState, _ metrics: MetricsRegistry, now: Timestamp) throws {
    var counts: [(labels: [(String, String)], value: Double)] = []
    var overdue: [(labels: [(String, String)], value: Double)] = []
    var totalOverdue = 0
    for mount in active.rootNamespace.mounts.all(.secret).map(\.entry) where mount.type == "kv" {
      let labels = [("mount_point", mount.requestPath), ("namespace", "root")]
      guard mount.options?["version"] == "2" else {
        counts.append((labels: labels, value: Double(try countKeys(active, below: mount.requestPath, now: now))))
        continue
      }
      guard let list = try active.rootNamespace.ask(.list, mount.requestPath + "rotation/", now: now) else { continue }
      let late = list["keys"]?.arrayValue?.count ?? 0
      counts.append((labels: labels, value: Double(list["secrets"]?.int64Value ?? 0)))
      overdue.append((labels: labels, value: Double(late)))
      totalOverdue += late
      active.events.remind(ofOverdue: list["key_info"]?.objectValue ?? [:], in: mount, now: now)
    }
    metrics.setGauges("vault.secret.kv.count", counts)
    metrics.setGauges("vault.secret.kv.overdue", overdue)
    state.withLock { $0.overdueSecrets = totalOverdue }
  }

  private func countExpiringIssuers(_ active: ActiveState, _ metrics: MetricsRegistry, now: Timestamp) throws {
    var counts: [(labels: [(String, String)], value: Double)] = []
    var total = 0
    for mount in active.rootNamespace.mounts.all(.secret).map(\.entry) where mount.type == "pki" {
      let answer = try active.rootNamespace.ask(.read, mount.requestPath + "issuers/expiring", now: now)
      let count = answer?["issuers"]?.arrayValue?.count ?? 0
      counts.append((labels: [("mount_point", mount.requestPath), ("namespace", "root")], value: Double(count)))
      total += count
      active.events.remind(ofExpiring: answer?["issuers"]?.arrayValue ?? [], in: mount, now: now)
    }
    metrics.setGauges("vault.secret.pki.expiring_issuers", counts)
    state.withLock { $0.expiringIssuers = total }
  }

  private func countKeys(_ active: ActiveState, below root: String, now: Timestamp) throws -> Int {
    var folders = [root]
    var count = 0
    while let folder = folders.popLast() {
      let names = try active.rootNamespace.ask(.list, folder, now: now)?["keys"]?.arrayValue ?? []
      for name in names.compactMap(\.stringValue) {
        if name.hasSuffix("/") { folders.append(folder + name) } else { count += 1 }
      }
    }
    return count
  }
}

/// Counts occurrences. Vault limits the number of values of a label, too.
private struct Tally {
  private static let maximumValues = 500

  private(set) var counts: StringMap<Int> = [:]

  mutating func add(_ value: String) {
    if counts[value] != nil || counts.count < Self.maximumValues { counts[value, default: 0] += 1 }
  }

  func gauges(_ label: String) -> [(labels: [(String, String)], value: Double)] {
    counts.map { (labels: [(label, $0.key), ("namespace", "root")], value: Double($0.value)) }
  }
}
