package import AccessPolicy
internal import EngineAPI
internal import JSONText
package import Primitives
internal import ServerMetrics
internal import StorageAPI

/// Stores the named policies of a namespace.
package final class PolicyStore: Sendable {
  /// Policies that clients cannot list, assign or change.
  package static let immutable: StringSet = ["root", "response-wrapping", "control-group"]

  let cache: PolicyCache
  private let namespace: NamespaceID
  private let store: any LogicalStore
  private let currentGeneration: Locked<UInt64>
  private let withFactors: Locked<(names: StringSet, isComplete: Bool)> = Locked(([], false))
  private let metrics: MetricsRegistry?

  /// - Parameter metrics: nil if nobody reads them.
  init(of namespace: NamespaceID, store: any LogicalStore, cache: PolicyCache, metrics: MetricsRegistry?) {
    self.namespace = namespace
    self.cache = cache
    currentGeneration = Locked(cache.newGeneration())
    self.store = store
    self.metrics = metrics
  }

  static let builtin: [(name: String, text: String)] = [
    ("default", BuiltinPolicies.default), ("response-wrapping", BuiltinPolicies.responseWrapping),
    ("control-group", BuiltinPolicies.controlGroup),
  ]

  /// Stores the built-in policies that do not exist yet. Edited ones are kept.
  func prepare() throws {
    for (name, text) in Self.builtin where try store.get(StoragePaths.policies + name) == nil {
      var batch = WriteBatch()
      batch.put(StoragePaths.policies + name, Array(text.utf8))
      _ = try store.commit(batch)
    }
  }

  package func policy(_ name: String) throws -> Policy? {
    let key = PolicyCache.PolicyKey(namespace: namespace, name: ByteKey(name))
    return try cache.parsed.value(for: key, version: generation) { try read(name) }
  }

  private func read(_ name: String) throws -> Policy? {
    let start = WallClock.monotonicNanoseconds()
    defer { metrics?.summary("vault.policy.get_policy").observe(since: start) }
    guard let stored = try store.get(StoragePaths.policies + name) else { return nil }
    do { return try Blocking.run { try Policy(name: name, text: String(decoding: stored.bytes, as: UTF8.self)) } } catch
    {
      throw StoreError.damaged("a stored policy cannot be read; write it again")
    }
  }

  /// The names of all policies that can be assigned, sorted.
  package func names() throws -> [String] {
    try store.names(below: StoragePaths.policies).filter { !Self.immutable.contains($0) }
  }

  /// Each write of a policy asks for them, so only the first one reads all policies.
  func namesThatMayHaveFactors() throws -> [String] {
    if !withFactors.withLock({ $0.isComplete }) {
      let found = try names().filter { (try? read($0))?.hasFactors == true }
      withFactors.withLock { $0 = (StringSet(found + $0.names.sorted()), true) }
    }
    return withFactors.withLock { $0.names.sorted() }
  }

  package func exists(_ name: String) throws -> Bool { try (name == "root" && namespace.isRoot) || policy(name) != nil }

  package func put(_ policy: Policy) throws {
    if policy.hasFactors { withFactors.withLock { _ = $0.names.insert(policy.name) } }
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

  /// Gets a new value with each change of a policy.
  package var generation: UInt64 { currentGeneration.withLock { $0 } }

  func invalidateCache() {
    let next = cache.newGeneration()
    currentGeneration.withLock { $0 = next }
  }
}
