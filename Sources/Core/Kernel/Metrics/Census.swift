internal import EngineAPI
internal import Identity
internal import JSONText
internal import Primitives
internal import ServerProblems
internal import Tokens

/// One count of what the namespaces store. It reminds subscribers of the problems that it comes across.
struct Census {
  typealias Labels = NamespaceLabels.Labels

  enum Figure: String, CaseIterable {
    case tokens = "vault.token.count"
    case tokensByMethod = "vault.token.count.by_auth"
    case tokensByPolicy = "vault.token.count.by_policy"
    case tokensByTTL = "vault.token.count.by_ttl"
    case entities = "vault.identity.entity.count"
    case aliases = "vault.identity.entity.alias.count"
    case policies = "vault.policy.configured.count"
    case mounts = "vault.core.mount_table.num_entries"
    case namespaces = "vault.namespace.count"
    case secrets = "vault.secret.kv.count"
    case overdueSecrets = "vault.secret.kv.overdue"
    case expiringIssuers = "vault.secret.pki.expiring_issuers"
  }

  private let active: ActiveState
  private let namespaces: NamespaceLabels
  private let now: Timestamp
  private var sums: [Figure: [[ByteKey]: (labels: Labels, value: Double)]] = [:]
  /// Those of the root. Operators can do nothing about a tenant's.
  private(set) var problems: [ServerProblem] = []

  init(active: ActiveState, namespaces: NamespaceLabels, now: Timestamp) {
    self.active = active
    self.namespaces = namespaces
    self.now = now
  }

  /// Anybody can read the status, so these texts name neither mounts nor issuers.
  var warnings: [String] {
    let texts: [(kind: ProblemKind, one: String, several: String, rest: String)] = [
      (.secretsOverdue, "secret is", "secrets are", "overdue for rotation: coffer kv stale"),
      (.secretsExpiring, "secret expires", "secrets expire", "within 30 days, or may have expired: coffer kv stale"),
      (.issuerExpiring, "PKI issuer needs", "PKI issuers need", "a successor: coffer read MOUNT/issuers/expiring"),
    ]
    return texts.compactMap { text in
      let count = problems.count { $0.kind == text.kind }
      return count == 0 ? nil : "\(count) \(count == 1 ? text.one : text.several) \(text.rest)"
    }
  }

  private mutating func note(
    _ kind: ProblemKind, of name: String, in mount: MountEntry, since: Timestamp?, _ cause: String
  ) {
    var problem = ServerProblem(kind, cause, of: mount.requestPath + name)
    problem.since = since
    problem.scope = ServerProblem.Scope(mount.requestPath)
    problems.append(problem)
  }

  private static func time(_ value: JSONValue?) -> Timestamp? { value?.stringValue.flatMap { Timestamp(rfc3339: $0) } }

  func values(of figure: Figure) -> [(labels: Labels, value: Double)] { Array((sums[figure] ?? [:]).values) }

  private mutating func add(_ count: Int, to figure: Figure, _ labels: Labels) {
    sums[figure, default: [:]][labels.map { ByteKey($0.1) }, default: (labels, 0)].value += Double(count)
  }

  mutating func count(_ namespace: Namespace) throws {
    add(namespace.id.isRoot ? 0 : 1, to: .namespaces, [])
    let engines = namespace.mounts.all(.secret).map(\.entry)
    for (type, mounts) in [("logical", engines), ("auth", namespace.mounts.all(.auth).map(\.entry))] {
      for isLocal in [false, true] {
        add(mounts.count { $0.local == isLocal }, to: .mounts, [("local", String(isLocal)), ("type", type)])
      }
    }
    countEntities(in: namespace)
    add(try namespace.policies.names().count, to: .policies, [("policy_type", "acl")])
    for mount in engines where mount.type == "kv" { try countSecrets(of: mount, in: namespace) }
    for mount in engines where mount.type == "pki" { try countIssuers(of: mount, in: namespace) }
  }

  mutating func countTokens() throws {
    var tallies: [NamespaceID: (total: Int, methods: Tally, ttls: Tally)] = [.root: (0, Tally(), Tally())]
    var policies = Tally()
    try active.tokens.forEachStored { entry in
      guard let namespace = try? active.namespace(of: entry) else { return }
      tallies[namespace.id, default: (0, Tally(), Tally())].total += 1
      tallies[namespace.id]?.methods.add(namespace.mounts.resolve(entry.path)?.mount.snapshot.entry.type ?? "")
      tallies[namespace.id]?.ttls.add(TTLBucket.name(entry.creationTTL))
      for policy in entry.policies where namespace.id.isRoot { policies.add(policy) }
    }
    for (name, count) in policies.counts {
      add(count, to: .tokensByPolicy, [("policy", name)] + namespaces.labels(.root))
    }
    for (id, tally) in tallies {
      guard let labels = active.namespaces.path(of: id).map({ namespaces.labels($0) }) else { continue }
      add(tally.total, to: .tokens, labels)
      for (name, count) in tally.methods.counts { add(count, to: .tokensByMethod, [("auth_method", name)] + labels) }
      for (name, count) in tally.ttls.counts { add(count, to: .tokensByTTL, [("creation_ttl", name)] + labels) }
    }
  }

  private mutating func countEntities(in namespace: Namespace) {
    let ids = namespace.identity.entityIDs
    add(ids.count, to: .entities, namespaces.labels(namespace.path))
    var aliases = Tally()
    for id in ids { for alias in namespace.identity.entity(id: id)?.aliases ?? [] { aliases.add(alias.mountAccessor) } }
    for (accessor, count) in aliases.counts {
      let mount = namespace.mounts.mount(accessor: accessor)?.entry
      let labels = namespaces.labels(namespace.path, mount: mount?.requestPath ?? "")
      add(count, to: .aliases, [("auth_method", mount?.type ?? "")] + labels)
    }
  }

  private mutating func countSecrets(of mount: MountEntry, in namespace: Namespace) throws {
    let labels = namespaces.labels(namespace.path, mount: mount.requestPath)
    guard mount.options?["version"] == "2" else {
      return add(try countKeys(below: mount.requestPath, in: namespace), to: .secrets, labels)
    }
    guard let list = try namespace.ask(.list, mount.requestPath + "rotation/", now: now) else { return }
    let late = list["keys"]?.arrayValue?.count ?? 0
    add(Int(clamping: list["secrets"]?.int64Value ?? 0), to: .secrets, labels)
    add(late, to: .overdueSecrets, labels)
    active.events.remind(ofSecretsIn: list, from: mount, in: namespace.path, now: now)
    guard namespace.id.isRoot else { return }
    for secret in list["key_info"]?.objectValue?.members ?? [] {
      let cause = "\(mount.requestPath)\(secret.name) is overdue for rotation: coffer kv stale"
      note(.secretsOverdue, of: secret.name, in: mount, since: Self.time(secret.value["due"]), cause)
    }
    for secret in list["expiring"]?.objectValue?.members ?? [] {
      let end = Self.time(secret.value["expires"])
      let fact = end.map { "\($0 < now ? "expired" : "expires") at \($0.rfc3339)" } ?? "has an unreadable expiry date"
      let since = [end.map { $0 - .hours(30 * 24) }, Self.time(secret.value["rotated"])].compactMap(\.self).max()
      let cause = "\(mount.requestPath)\(secret.name) \(fact): coffer kv stale"
      note(.secretsExpiring, of: secret.name, in: mount, since: since, cause)
    }
  }

  private mutating func countIssuers(of mount: MountEntry, in namespace: Namespace) throws {
    let issuers =
      try namespace.ask(.read, mount.requestPath + "issuers/expiring", now: now)?["issuers"]?.arrayValue ?? []
    add(issuers.count, to: .expiringIssuers, namespaces.labels(namespace.path, mount: mount.requestPath))
    for issuer in issuers where namespace.id.isRoot {
      let id = issuer["issuer_id"]?.stringValue ?? ""
      let name = issuer["issuer_name"]?.stringValue.flatMap { $0.isEmpty ? nil : $0 } ?? id
      let cause =
        "the PKI issuer \(name) of \(mount.requestPath) is valid until \(issuer["expiration"]?.stringValue ?? ""), "
        + "and needs a successor"
      note(.issuerExpiring, of: id, in: mount, since: Self.time(issuer["since"]), cause)
    }
    active.events.remind(ofExpiring: issuers, from: mount, in: namespace.path, now: now)
  }

  private func countKeys(below root: String, in namespace: Namespace) throws -> Int {
    var folders: [String] = [root]
    var count = 0
    while let folder = folders.popLast() {
      let names = try namespace.ask(.list, folder, now: now)?["keys"]?.arrayValue ?? []
      for name in names.compactMap(\.stringValue) {
        if name.hasSuffix("/") { folders.append(folder + name) } else { count += 1 }
      }
    }
    return count
  }
}

/// Counts occurrences. Vault limits the number of values of a label, too.
private struct Tally {
  private static let maximumValues: Int = 500

  private(set) var counts: StringMap<Int> = [:]

  mutating func add(_ value: String) {
    if counts[value] != nil || counts.count < Self.maximumValues { counts[value, default: 0] += 1 }
  }
}
