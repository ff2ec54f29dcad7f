package import AccessPolicy
internal import JSONText
package import Primitives
package import ServerMetrics
package import StorageAPI

/// Stores the named policies and caches the compiled policies of tokens.
package final class PolicyStore: Sendable {
  /// Everything that compiled rules depend on, apart from the policies' texts.
  private struct CompiledKey: Hashable {
    let names: [ByteKey]
    let subject: ByteKey?
    let subjectGeneration: UInt64?
  }

  private struct Cache {
    /// Increases with each change, so that results from outdated policies are not cached.
    var generation: UInt64 = 0
    var compiled: [CompiledKey: CompiledACL] = [:]
    var policies: StringMap<Policy?> = [:]
  }

  /// Policies that clients cannot list, assign or change.
  package static let immutable: StringSet = ["root", "response-wrapping", "control-group"]

  private static let cacheCapacity = 10_000
  private let store: any LogicalStore
  private let cache = Locked(Cache())
  private let metrics: MetricsRegistry?

  /// - Parameter metrics: nil if nobody reads them.
  package init(store: any LogicalStore, metrics: MetricsRegistry? = nil) {
    self.store = store
    self.metrics = metrics
  }

  /// Stores the built-in policies that do not exist yet. Edited ones are kept.
  func prepare() throws {
    for (name, text) in [
      ("default", BuiltinPolicies.default), ("response-wrapping", BuiltinPolicies.responseWrapping),
      ("control-group", BuiltinPolicies.controlGroup),
    ] where try store.get(StoragePaths.policies + name) == nil {
      var batch = WriteBatch()
      batch.put(StoragePaths.policies + name, Array(text.utf8))
      _ = try store.commit(batch)
    }
  }

  package func policy(_ name: String) throws -> Policy? {
    if let cached = cache.withLock({ $0.policies[name] }) { return cached }
    let start = WallClock.monotonicNanoseconds()
    defer { metrics?.summary("vault.policy.get_policy").observe(since: start) }
    let generation = cache.withLock { $0.generation }
    var policy: Policy?
    if let stored = try store.get(StoragePaths.policies + name) {
      do { policy = try Policy(name: name, text: String(decoding: stored.bytes, as: UTF8.self)) } catch {
        throw StoreError.damaged("a stored policy cannot be read; write it again")
      }
    }
    cache.withLock { cache in
      guard cache.generation == generation else { return }
      if cache.policies.count >= Self.cacheCapacity { cache.policies = [:] }
      cache.policies[name] = .some(policy)
    }
    return policy
  }

  /// The names of all policies that can be assigned, sorted.
  package func names() throws -> [String] {
    try store.names(below: StoragePaths.policies).filter { !Self.immutable.contains($0) }
  }

  package func exists(_ name: String) throws -> Bool { try name == "root" || policy(name) != nil }

  package func put(_ policy: Policy) throws {
    let start = WallClock.monotonicNanoseconds()
    defer { metrics?.summary("vault.policy.set_policy").observe(since: start) }
    var batch = WriteBatch()
    batch.put(StoragePaths.policies + policy.name, Array(policy.text.utf8))
    _ = try store.commit(batch)
    invalidateCache()
  }

  package func delete(_ name: String) throws {
    var batch = WriteBatch()
    batch.delete(StoragePaths.policies + name)
    _ = try store.commit(batch)
    invalidateCache()
  }

  /// Increases with each change of a policy since the node was unsealed.
  package var generation: UInt64 { cache.withLock { $0.generation } }

  func invalidateCache() {
    cache.withLock { cache in
      cache.generation += 1
      cache.compiled = [:]
      cache.policies = [:]
    }
  }

  /// The entity that adds its policies, and whose values replace the placeholders in policy templates.
  struct Subject {
    let id: String
    /// Increases with each change of any identity, so that outdated policies and values are not used.
    let generation: UInt64
    /// The token's policies together with those of the entity. Only asked when the rules are compiled.
    let allPolicies: () -> [String]
    let fields: () -> TemplateSubject?
  }

  /// The compiled rules of the named policies. Names without a policy are ignored.
  func acl(_ names: [String], for subject: Subject? = nil) throws -> CompiledACL {
    let key = CompiledKey(
      names: names.map(ByteKey.init), subject: subject.map { ByteKey($0.id) }, subjectGeneration: subject?.generation)
    if let cached = cache.withLock({ $0.compiled[key] }) { return cached }
    let generation = cache.withLock { $0.generation }
    let all = subject?.allPolicies() ?? names
    let compiled = CompiledACL(try all.compactMap { try policy($0) }, subject: subject?.fields())
    cache.withLock { cache in
      guard cache.generation == generation else { return }
      if cache.compiled.count >= Self.cacheCapacity { cache.compiled = [:] }
      cache.compiled[key] = compiled
    }
    return compiled
  }
}
