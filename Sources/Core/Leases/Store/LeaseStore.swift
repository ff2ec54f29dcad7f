package import EngineAPI
package import Primitives
package import ServerMetrics
package import StorageAPI
package import Tokens

/// The mount whose engine created a lease.
package struct LeasedMount: Sendable {
  /// For example `database/`.
  package var path: String
  package var engine: MountedEngine
  package var settings: MountSettings

  package init(path: String, engine: MountedEngine, settings: MountSettings) {
    self.path = path
    self.engine = engine
    self.settings = settings
  }
}

/// The services that leases need from the node.
package struct LeaseDependencies: Sendable {
  package var store: any LogicalStore
  package var tokens: TokenStore
  /// The time by which workers revoke leases.
  package var clock: WallClock
  package var random: RandomSource
  package var metrics: MetricsRegistry
  /// The mount with this accessor. The lease ID contains the mount's path at the time of the lease's creation. Nil if
  /// the mount no longer exists or this program does not have its engine.
  package var mount: @Sendable (_ accessor: String, _ leaseID: String) -> LeasedMount?
  package var log: @Sendable (_ message: String, _ details: [(String, String)]) -> Void
  /// Called after a lease has been deleted.
  package var deleted: @Sendable (_ id: String) -> Void
  /// Called after a change of a lease has been committed.
  package var changed: @Sendable (LeaseChange, Lease) -> Void
  package var namespacePath: @Sendable (NamespaceID) -> NamespacePath?
  /// While this is true, workers revoke nothing. Due leases stay queued, and requests can still revoke them.
  package var withholdsWork: @Sendable () -> Bool
  /// While this is true, workers leave expired leases alone, and complete only revocations that have begun.
  package var delaysExpiries: @Sendable () -> Bool

  package init(
    store: any LogicalStore, tokens: TokenStore, clock: WallClock, random: RandomSource, metrics: MetricsRegistry,
    mount: @escaping @Sendable (_ accessor: String, _ leaseID: String) -> LeasedMount?,
    log: @escaping @Sendable (_ message: String, _ details: [(String, String)]) -> Void,
    deleted: @escaping @Sendable (_ id: String) -> Void = { _ in },
    changed: @escaping @Sendable (LeaseChange, Lease) -> Void = { _, _ in },
    namespacePath: @escaping @Sendable (NamespaceID) -> NamespacePath? = { _ in nil },
    withholdsWork: @escaping @Sendable () -> Bool = { false },
    delaysExpiries: @escaping @Sendable () -> Bool = { false }
  ) {
    self.store = store
    self.tokens = tokens
    self.clock = clock
    self.random = random
    self.metrics = metrics
    self.mount = mount
    self.log = log
    self.deleted = deleted
    self.changed = changed
    self.namespacePath = namespacePath
    self.withholdsWork = withholdsWork
    self.delaysExpiries = delaysExpiries
  }
}

/// What has happened to a lease.
package enum LeaseChange: String, Sendable {
  case issued, renewed
  /// Its engine has revoked the secret before the lease expired.
  case revoked
  /// Its engine has revoked the secret after the lease expired.
  case expired
}

/// A lease with the index of the commit that wrote it.
struct StoredLease: Sendable {
  var lease: Lease
  var index: CommitIndex
}

/// All leases: secrets that engines must revoke later, and tokens, which clients also see as leases. Handlers use
/// `NamespaceLeases`.
///
/// A revocation has three steps. First the lease is marked as revoked in storage, and is invalid from then on. Then its
/// engine revokes the secret. Finally the lease is deleted. Interrupted revocations continue, also after a restart. So
/// an engine may have to revoke the same secret more than once, but no secret is left behind.
package final class LeaseStore: Sendable {
  let store: any LogicalStore
  let tokens: TokenStore
  let dependencies: LeaseDependencies
  let work = ConditionLocked(LeaseWork())
  let meters: LeaseMetrics
  let tidying: TidyQueue = TidyQueue()

  package init(_ dependencies: LeaseDependencies) {
    self.dependencies = dependencies
    store = dependencies.store
    tokens = dependencies.tokens
    meters = LeaseMetrics(dependencies.metrics)
    let tokens = tokens
    // Weak, to avoid a reference cycle: the token store keeps this closure.
    tokens.onRevoked(
      { [weak tokens] entry in
        guard entry.hasLeases, let owner = try? tokens?.ownerID(accessor: entry.accessor) else { return [] }
        return [.marker(LeasePaths.revokedOwners + owner)]
      },
      committed: { [weak self] entry in
        if entry.hasLeases { self?.work.update { $0.expectOrphaned() } }
      })
    tokens.onLeaseCountChanged { [gauge = meters.leases] in gauge.add(Double($0)) }
  }

  // MARK: Creating

  /// Creates a lease for a secret.
  /// - Parameters:
  ///   - path: the path of the request, for example `database/creds/shop`.
  ///   - token: the token of the request.
  ///   - isRevoked: marks the new lease as revoked. The caller starts the revocation next.
  /// - Throws: if the lease could not be stored. The caller must then revoke the secret immediately.
  package func register(
    _ request: LeaseRequest, in namespace: NamespaceID, path: String, mountAccessor: String, settings: MountSettings,
    token: TokenEntry?, isRevoked: Bool = false, now: Timestamp
  ) throws -> (lease: Lease, warnings: [String]) {
    let start = WallClock.monotonicNanoseconds()
    var limits = EffectiveTTL.Limits(defaultTTL: settings.defaultTTL, maxTTL: settings.maxTTL)
    limits.methodMaxTTL = request.maxTTL
    guard let effective = EffectiveTTL.granted(request.ttl, within: limits, age: .zero) else {
      throw EngineError.invalid("no time to live is left")
    }
    let owner = try token.flatMap { try tokens.owner(of: $0) }
    var folder = path[...]
    while folder.last == "/" { folder.removeLast() }
    let name = dependencies.random.base62(24) + namespace.suffix
    var lease = Lease(
      id: folder + "/" + name, mountAccessor: mountAccessor, kind: request.kind,
      data: request.internalData, issued: now, expires: now + effective.ttl, ttl: effective.ttl, maxTTL: request.maxTTL,
      renewable: request.renewable, owner: owner?.id ?? "",
      ownerExpires: token?.type == .batch || token?.purpose == .access ? token?.expireTime : nil)
    lease.limitToOwner(from: now)
    if isRevoked { lease.revocation = Lease.Revocation(due: workersTime(now)) }

    var batch = request.writesWithLease.prefixed(by: namespace.storagePrefix)
    batch.put(LeasePaths.lease(lease.id), LeaseRecord.encode(lease))
    batch.writes += schedulingWrites(lease)
    if owner != nil { batch.put(LeasePaths.owner(lease.owner) + lease.name, Array(lease.id.utf8)) }
    if let owner {
      guard try tokens.commit(batch, ownedBy: owner) else {
        throw EngineError.invalidToken
      }
    } else {
      _ = try store.commit(batch)
    }
    schedule(lease)
    meters.leases.add(1)
    meters.registration.observe(since: start)
    dependencies.changed(.issued, lease)
    return (lease, effective.warnings)
  }

  // MARK: Looking up

  /// The lease or token with this ID; nil if there is none.
  func summary(_ id: String, now: Timestamp) throws -> LeaseSummary? {
    if TokenStore.isTokenLease(id) {
      guard let entry = try tokens.entry(leaseID: id, now: now), let expires = entry.expireTime else { return nil }
      return LeaseSummary(
        id: id, issued: entry.issueTime, expires: expires, lastRenewal: entry.lastRenewal, renewable: entry.renewable)
    }
    guard let lease = try read(id)?.lease else { return nil }
    return LeaseSummary(
      id: id, issued: lease.issued, expires: lease.expires, lastRenewal: lease.lastRenewal,
      renewable: lease.renewable)
  }

  /// Calls `body` with the ID of every lease of an engine, in all namespaces.
  package func forEachStored(_ body: (String) throws -> Void) throws {
    for namespace in try namespaces(below: NamespaceID.storageFolder) { try eachLease(below: "", in: namespace, body) }
  }

  /// The root, and the namespaces after which subfolders are named.
  func namespaces(below folder: String) throws -> [NamespaceID] {
    let names = try store.list(folder, after: nil, limit: .max)
    return [.root] + names.compactMap { $0.hasSuffix("/") ? NamespaceID(String($0.dropLast())) : nil }
  }

  // MARK: Reading and writing

  func read(_ id: String) throws -> StoredLease? {
    guard !id.isEmpty, let stored = try store.get(LeasePaths.lease(id)) else { return nil }
    guard let lease = LeaseRecord.decode(stored.bytes, id: id) else {
      throw StoreError.damaged("a lease's record cannot be read")
    }
    return StoredLease(lease: lease, index: stored.index)
  }

  /// Commits if the leases have not changed since they were read. Returns false if they have; nothing was written.
  func commit(_ batch: WriteBatch, ifUnchanged leases: [StoredLease]) throws -> Bool {
    var batch = batch
    for stored in leases {
      batch.preconditions.append(.unchanged(key: LeasePaths.lease(stored.lease.id), since: stored.index))
    }
    do {
      _ = try store.commit(batch)
      return true
    } catch {
      if error == .conflict { return false }
      throw error
    }
  }

  /// The writes that replace a lease.
  func replacement(_ old: Lease, by new: Lease) -> [WriteBatch.Write] {
    [.put(key: LeasePaths.lease(new.id), value: LeaseRecord.encode(new))] + unschedulingWrites(old)
      + schedulingWrites(new)
  }

  /// The writes that delete a lease.
  func removal(_ lease: Lease) -> [WriteBatch.Write] {
    var writes: [WriteBatch.Write] = [.delete(key: LeasePaths.lease(lease.id))]
    if !lease.owner.isEmpty { writes.append(.delete(key: LeasePaths.owner(lease.owner) + lease.name)) }
    return writes + unschedulingWrites(lease)
  }

  func schedulingWrites(_ lease: Lease) -> [WriteBatch.Write] {
    var writes: [WriteBatch.Write] = []
    if let due = lease.due {
      writes.append(.put(key: LeasePaths.due.key(lease.name, at: due), value: DueEntry(time: due, id: lease.id).bytes))
    }
    if let state = FailureState(lease) {
      writes.append(.put(key: state.folder(in: lease.namespaceID) + lease.name, value: Array(lease.id.utf8)))
    }
    return writes
  }

  private func unschedulingWrites(_ lease: Lease) -> [WriteBatch.Write] {
    var writes: [WriteBatch.Write] = []
    if let due = lease.due { writes.append(.delete(key: LeasePaths.due.key(lease.name, at: due))) }
    if let state = FailureState(lease) { writes.append(.delete(key: state.folder(in: lease.namespaceID) + lease.name)) }
    return writes
  }

  /// Call this after the commit that set the lease's due time.
  func schedule(_ lease: Lease) {
    let wakeUps = work.withLock { work in
      let before = work.wakeUps
      work.schedule(lease.id, at: lease.due)
      return work.wakeUps != before
    }
    if wakeUps { work.update { _ in } }
  }

  /// The path of the lease's mount. If the mount no longer exists, the first segment of the lease ID.
  func mountPath(of lease: Lease) -> String {
    dependencies.mount(lease.mountAccessor, lease.id)?.path ?? String(lease.id.prefix { $0 != "/" }) + "/"
  }

  static func folder(_ path: String) -> String {
    var path = path[...]
    while path.first == "/" { path.removeFirst() }
    while path.last == "/" { path.removeLast() }
    return path.isEmpty ? "" : path + "/"
  }
}

extension Lease {
  mutating func limitToOwner(from now: Timestamp) {
    guard let ownerExpires, ownerExpires < expires else { return }
    expires = ownerExpires
    ttl = expires - now
  }
}

/// The metrics of leases.
struct LeaseMetrics: Sendable {
  let leases: Gauge
  private let retrying: Gauge
  private let irrevocable: Gauge
  let revocations: Counter
  let failures: Counter
  let registration: Summary
  let renewal: Summary
  let revocation: Summary
  /// The delay between the expiry and the revocation of a lease.
  let lateness: Summary

  init(_ metrics: MetricsRegistry) {
    leases = metrics.gauge("vault.expire.num_leases")
    retrying = metrics.gauge("vault.expire.num_retrying_leases")
    irrevocable = metrics.gauge("vault.expire.num_irrevocable_leases")
    revocations = metrics.counter("vault.expire.lease_expiration")
    failures = metrics.counter("vault.expire.lease_expiration.error")
    registration = metrics.summary("vault.expire.register")
    renewal = metrics.summary("vault.expire.renew")
    revocation = metrics.summary("vault.expire.revoke")
    lateness = metrics.summary("vault.expire.lease_expiration.time_in_queue")
  }

  func gauge(_ state: FailureState) -> Gauge { state == .retrying ? retrying : irrevocable }
}
