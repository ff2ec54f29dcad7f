package import EngineAPI
package import Primitives
internal import StorageAPI
package import Tokens

/// The leases of one namespace. Those of others do not exist for it, whatever the ID or the prefix is.
package struct NamespaceLeases: Sendable {
  let leases: LeaseStore
  let namespace: NamespaceID

  package init(_ leases: LeaseStore, in namespace: NamespaceID) {
    self.leases = leases
    self.namespace = namespace
  }

  /// The suffix is enough here, because it selects the folder in which the lease is looked for.
  func contains(_ id: String) -> Bool { NamespaceID(suffixOf: id) == namespace }

  package func summary(_ id: String, now: Timestamp) throws -> LeaseSummary? {
    contains(id) ? try leases.summary(id, now: now) : nil
  }

  /// The names directly below a path in the tree of leases and tokens, sorted. Folders end in "/".
  /// - Parameter limit: for leases and for tokens each.
  package func names(below path: String, limit: Int = .max) throws -> [String] {
    let folder = LeaseStore.folder(path)
    let ofEngines = try leases.store.list(LeasePaths.leases(in: namespace) + folder, after: nil, limit: limit)
    let ofTokens = try NamespaceTokens(leases.tokens, in: namespace).leaseNames(below: folder, limit: limit)
    // Both lists are sorted, or nearly, which makes sorting them fast. A set would shuffle them.
    let known = StringSet(ofEngines)
    return (ofEngines + ofTokens.filter { !known.contains($0) }).sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }
  }

  package func failed(_ state: FailureState, limit: Int = .max) throws -> [FailedLease] {
    try leases.failed(state, in: namespace, limit: limit)
  }

  package func failedCount(_ state: FailureState) throws -> Int { try leases.failedNames(state, in: namespace).count }

  package func renew(_ id: String, increment: TimeSpan, now: Timestamp) throws -> (lease: Lease, warnings: [String]) {
    guard contains(id) else { throw EngineError.invalid("lease not found") }
    return try leases.renew(id, increment: increment, now: now)
  }

  @discardableResult
  package func revoke(_ id: String, sync: Bool = true, now: Timestamp) throws -> [String] {
    contains(id) ? try leases.revoke(id, sync: sync, now: now) : []
  }

  /// Whether the lease exists, and ends with this token.
  package func isOwned(_ id: String, by token: TokenEntry) throws -> Bool {
    guard contains(id), let lease = try leases.read(id)?.lease else { return false }
    return try token.type == .service && lease.owner == leases.tokens.ownerID(accessor: token.accessor)
  }

  @discardableResult
  package func revokePrefix(_ path: String, sync: Bool = true, now: Timestamp) throws -> [String] {
    try leases.revokePrefix(path, in: namespace, sync: sync, now: now)
  }

  @discardableResult
  package func revokeForce(_ path: String, now: Timestamp) throws -> Int {
    try leases.revokeForce(path, in: namespace, now: now)
  }

  /// Starts tidying in the background. Returns false if it is already running.
  package func startTidying() -> Bool {
    leases.tidying.add(namespace) {
      do { try leases.tidy(in: namespace, now: leases.dependencies.clock.now()) } catch {
        leases.dependencies.log("tidying leases failed", [("error", "\(error)")])
      }
    }
  }
}
