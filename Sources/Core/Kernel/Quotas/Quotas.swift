package import EngineAPI
internal import Primitives
package import StorageAPI
internal import Synchronization

/// The rate-limit quotas. Without any quota, a request only costs reading a flag.
package final class Quotas: Sendable {
  /// The settings of `sys/quotas/config`.
  package struct Configuration: Record, Equatable {
    package var exemptPaths = Configuration.defaultExemptPaths
    package var absoluteExemptPaths: [String]?
    package var auditsRefusals = false
    package var showsHeaders = false

    package static let defaultExemptPaths = [
      "sys/generate-recovery-token/attempt", "sys/generate-recovery-token/update", "sys/generate-root/attempt",
      "sys/generate-root/update", "sys/health", "sys/seal-status", "sys/unseal",
    ]

    package init() {}

    package static let schema: RecordSchema<Configuration> = RecordSchema("the settings for quotas") { settings in
      settings.field(
        \.exemptPaths, .strings("rate_limit_exempt_paths", "Paths without rate limits, in every namespace."))
      settings.field(
        \.absoluteExemptPaths,
        .strings("absolute_rate_limit_exempt_paths", "Paths without rate limits, relative to the root namespace."))
      settings.field(
        \.auditsRefusals, "enable_rate_limit_audit_logging", "Whether the audit log contains rejected requests.")
      settings.field(
        \.showsHeaders, "enable_rate_limit_response_headers",
        "Whether responses contain headers with the remaining quota.")
    }

    func exempts(_ path: String, in namespace: NamespacePath) -> Bool {
      func covers(_ pattern: String, _ path: String) -> Bool {
        pattern.hasSuffix("*") ? path.utf8.starts(with: pattern.utf8.dropLast()) : path == pattern
      }
      return exemptPaths.contains { covers($0, path) }
        || absoluteExemptPaths?.contains { covers($0, namespace.description + path) } == true
    }
  }

  /// A quota with its counters, which are distributed over several locks to reduce contention.
  private final class Limiter: Sendable {
    let rule: RateLimit
    private let parts: [Locked<StringMap<RateLimit.Count>>]
    private static let maximumPartSize = 4096

    init(_ rule: RateLimit) {
      self.rule = rule
      parts = (0..<16).map { _ in Locked([:]) }
    }

    func take(_ client: String, now: UInt64) -> RateLimit.Decision {
      let key = rule.grouping == .address ? client : ""
      let part = parts[Int(UInt(bitPattern: key.hashValue) % UInt(parts.count))]
      return part.withLock { counts in
        if counts.count >= Self.maximumPartSize { counts = counts.filter { !rule.isOver($0.value, now: now) } }
        return rule.take(&counts[key, default: RateLimit.Count(start: now)], now: now)
      }
    }
  }

  private struct Published: Sendable {
    private(set) var byName: StringMap<Limiter> = [:]
    /// The most specific first. Requests do not pay for the quotas of other tenants.
    private(set) var byNamespace: [NamespacePath: [Limiter]] = [:]
    var configuration = Configuration()

    mutating func add(_ rule: RateLimit) {
      remove(rule.name)
      let limiter = Limiter(rule)
      byName[rule.name] = limiter
      let place = byNamespace[rule.namespace]?.count { $0.rule.rank >= rule.rank } ?? 0
      byNamespace[rule.namespace, default: []].insert(limiter, at: place)
    }

    mutating func remove(_ name: String) {
      guard let limiter = byName[name] else { return }
      byName[name] = nil
      let others = byNamespace[limiter.rule.namespace]?.filter { $0 !== limiter } ?? []
      byNamespace[limiter.rule.namespace] = others.isEmpty ? nil : others
    }
  }

  private let store: any LogicalStore
  private let published: Locked<Published>
  private let hasRules = Atomic(false)
  /// Allows one change at a time.
  private let changing = FiberMutex(())

  package init(store: any LogicalStore) throws {
    self.store = store
    var published = Published()
    for name in try store.list(StoragePaths.quotas, after: nil, limit: .max) {
      guard let stored = try store.get(StoragePaths.quotas + name) else { continue }
      published.add(try RateLimit(encoded: stored.bytes))
    }
    if let stored = try store.get(StoragePaths.quotaConfiguration) {
      published.configuration = try Configuration(encoded: stored.bytes)
    }
    hasRules.store(!published.byName.isEmpty, ordering: .releasing)
    self.published = Locked(published)
  }

  // MARK: Rules

  /// Sorted by name.
  package var rules: [RateLimit] { published.withLock { $0.byName }.values.map(\.rule).sorted { $0.name < $1.name } }

  package var configuration: Configuration { published.withLock { $0.configuration } }

  package func rule(_ name: String) -> RateLimit? { published.withLock { $0.byName[name]?.rule } }

  /// - Throws: 400 if another quota applies to the same requests.
  package func set(_ rule: RateLimit) throws {
    try changing.withLock { (_) throws in
      if let existing = rules.first(where: { $0.hasSameScope(as: rule) }) {
        throw EngineError.invalid("quota rule with similar properties exists under the name \"\(existing.name)\"")
      }
      var batch = WriteBatch()
      batch.put(StoragePaths.quotas + rule.name, rule.encoded)
      _ = try store.commit(batch)
      publish { $0.add(rule) }
    }
  }

  package func remove(_ name: String) throws {
    try changing.withLock { (_) throws in
      guard rule(name) != nil else { return }
      var batch = WriteBatch()
      batch.delete(StoragePaths.quotas + name)
      _ = try store.commit(batch)
      publish { $0.remove(name) }
    }
  }

  private func publish(_ change: (inout Published) -> Void) {
    published.withLock { published in
      change(&published)
      hasRules.store(!published.byName.isEmpty, ordering: .releasing)
    }
  }

  package func configure(_ edit: (inout Configuration) -> Void) throws {
    try changing.withLock { (_) throws in
      var next = configuration
      edit(&next)
      var batch = WriteBatch()
      batch.put(StoragePaths.quotaConfiguration, next.encoded)
      _ = try store.commit(batch)
      published.withLock { $0.configuration = next }
    }
  }

  // MARK: Requests

  struct Finding {
    let quota: String
    var decision: RateLimit.Decision
    var configuration: Configuration
  }

  /// It takes no lock.
  var hasRateLimits: Bool { hasRules.load(ordering: .acquiring) }

  /// Counts a request. Nil if no quota applies to it.
  func count(
    path: String, in namespace: Namespace, mount: String, rest: String, client: String, role: () -> String, now: UInt64
  ) -> Finding? {
    let current = published.withLock { $0 }
    if current.configuration.exempts(path, in: namespace.path) { return nil }
    for level in sequence(first: namespace, next: { $0.parent }) {
      for limiter in current.byNamespace[level.path] ?? []
      where limiter.rule.covers(namespace.path, mount: mount, rest: rest, role: role) {
        return Finding(
          quota: limiter.rule.name, decision: limiter.take(client, now: now), configuration: current.configuration)
      }
    }
    return nil
  }

  /// Counts a request that a standby serves. Nil if there is no such quota.
  package func count(quota: String, client: String, now: UInt64) -> RateLimit.Decision? {
    published.withLock { $0.byName[quota] }?.take(client, now: now)
  }
}
