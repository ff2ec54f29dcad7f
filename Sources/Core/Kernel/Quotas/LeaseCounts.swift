internal import EngineAPI
internal import Primitives
internal import StorageAPI
internal import Synchronization

/// The lease-count quotas with the current numbers of leases. Without any quota, creating a lease only costs reading a
/// flag, and no memory is used.
package final class LeaseCounts: Sendable {
  /// Calls its argument for every stored lease.
  typealias Enumeration = @Sendable (
    _ lease: (_ id: String, _ namespace: NamespaceID, _ path: String, _ role: String) -> Void
  ) throws -> Void

  private struct State {
    var tally = LeaseTally()
    /// The leases that were created or deleted while a new tally is being built; nil at other times.
    var changes: LeaseTally.Changes?
  }

  private let store: any LogicalStore
  private let namespaces: NamespaceTree
  private let isEnforced: Bool
  private let state = Locked(State())
  private let hasRules = Atomic(false)
  /// Allows one change at a time.
  private let changing = FiberMutex<Enumeration?>(nil)

  init(store: any LogicalStore, namespaces: NamespaceTree, isEnforced: Bool = true) {
    self.isEnforced = isEnforced
    self.store = store
    self.namespaces = namespaces
  }

  /// Loads the quotas and, if there are any, counts the existing leases.
  func load(_ enumeration: @escaping Enumeration) throws {
    try changing.withLock { storedEnumeration in
      storedEnumeration = enumeration
      var rules: [LeaseCount] = []
      for name in try store.list(StoragePaths.leaseCounts, after: nil, limit: .max) {
        guard let stored = try store.get(StoragePaths.leaseCounts + name) else { continue }
        rules.append(try LeaseCount(encoded: stored.bytes))
      }
      try replace(by: rules, enumeration)
    }
  }

  // MARK: Rules

  /// Sorted by name.
  package var rules: [LeaseCount] { state.withLock { $0.tally.rules } }

  /// The named quota and its current number of leases.
  package func rule(_ name: String) -> (rule: LeaseCount, count: Int)? {
    state.withLock { state in
      guard let rule = state.tally.rules.first(where: { $0.name == name }), let count = state.tally.count(name)
      else { return nil }
      return (rule, count)
    }
  }

  /// - Throws: 400 if another quota applies to the same requests.
  package func set(_ rule: LeaseCount) throws {
    try changing.withLock { enumeration in
      if let existing = rules.first(where: { $0.hasSameScope(as: rule) }) {
        throw EngineError.invalid("quota rule with similar properties exists under the name \"\(existing.name)\"")
      }
      var batch = WriteBatch()
      batch.put(StoragePaths.leaseCounts + rule.name, rule.encoded)
      try replace(by: rules.filter { $0.name != rule.name } + [rule], enumeration, storing: batch)
    }
  }

  package func remove(_ name: String) throws {
    try changing.withLock { enumeration in
      guard rule(name) != nil else { return }
      var batch = WriteBatch()
      batch.delete(StoragePaths.leaseCounts + name)
      try replace(by: rules.filter { $0.name != name }, enumeration, storing: batch)
    }
  }

  /// Replaces the quotas and counts all leases again, because a quota can take leases from another one. This can take
  /// long. In the meantime, and after an error, the old quotas apply.
  private func replace(
    by rules: [LeaseCount], _ enumeration: Enumeration?, storing batch: WriteBatch = WriteBatch()
  ) throws {
    // Record changes from now on. Older leases are already stored, and the enumeration finds them.
    state.withLock { $0.changes = LeaseTally.Changes() }
    hasRules.store(true, ordering: .sequentiallyConsistent)
    defer {
      state.withLock { state in
        state.changes = nil
        hasRules.store(!state.tally.isEmpty, ordering: .releasing)
      }
    }
    var newTally = LeaseTally(rules)
    if !rules.isEmpty {
      // Counting delays a failover, so it loads only the namespaces whose mounts have quotas.
      let withMounts = Set(rules.filter { !$0.mount.isEmpty }.map(\.namespace))
      try enumeration? { id, owner, path, role in
        guard let place = namespaces.path(of: owner) else { return }
        let mounts = withMounts.contains(place) ? try? namespaces.namespace(owner)?.mounts : nil
        newTally.add(Self.digest(id), at: Self.origin(path, role, in: place, mounts))
      }
    }
    if !batch.isEmpty { _ = try store.commit(batch) }
    // The old tally may be large, so free it after releasing the lock.
    newTally = state.withLock { state in
      if let changes = state.changes { newTally.inherit(state.tally, changes) }
      defer { state.tally = newTally }
      return state.tally
    }
  }

  private static func origin(_ path: String, _ role: String, in namespace: NamespacePath, _ mounts: MountTable?)
    -> LeaseTally.Origin
  {
    let found = mounts?.resolve(path)
    return LeaseTally.Origin(
      namespace: namespace, mount: found?.mount.requestPath ?? "", rest: found?.rest ?? path, role: role)
  }

  /// IDs are long and random, so collisions are not expected.
  private static func digest(_ id: String) -> UInt64 { UInt64(bitPattern: Int64(id.hashValue)) }

  // MARK: Leases

  /// Capacity for a new lease. Every reservation must be settled, even if no lease was created.
  struct Reservation: Sendable {
    fileprivate var namespace: Namespace
    fileprivate var path: String
    fileprivate var role: String
    fileprivate var rule: String?

    fileprivate var origin: LeaseTally.Origin { LeaseCounts.origin(path, role, in: namespace.path, namespace.mounts) }
  }

  /// Reserves capacity for a lease of this request path.
  /// - Throws: 429 if the quota is used up.
  func reserve(path: String, in namespace: Namespace, role: String = "") throws(EngineError) -> Reservation {
    var reservation = Reservation(namespace: namespace, path: path, role: role)
    guard hasRules.load(ordering: .acquiring), isEnforced else { return reservation }
    let origin = reservation.origin
    switch state.withLock({ $0.tally.reserve(origin) }) {
    case .free: break
    case .reserved(let name): reservation.rule = name
    case .full:
      throw EngineError(status: 429, messages: ["request path \"\(path)\": lease count quota exceeded"])
    }
    return reservation
  }

  /// - Parameter id: the ID of the new lease; nil if none was created.
  func settle(_ reservation: Reservation, id: String?) {
    guard hasRules.load(ordering: .acquiring) else { return }
    let origin = reservation.origin
    state.withLock { state in
      if let name = reservation.rule { state.tally.settle(name) }
      guard let id else { return }
      state.tally.add(Self.digest(id), at: origin)
      state.changes?.made.append((Self.digest(id), origin))
    }
  }

  func deleted(_ id: String) {
    guard hasRules.load(ordering: .acquiring) else { return }
    state.withLock { state in
      state.tally.remove(Self.digest(id))
      state.changes?.deleted.append(Self.digest(id))
    }
  }
}
