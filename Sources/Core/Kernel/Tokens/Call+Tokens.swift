package import EngineAPI
package import Leases
internal import Primitives
package import Tokens

/// How handlers reach tokens and leases.
extension Call {
  package var tokens: NamespaceTokens {
    get throws(EngineError) { NamespaceTokens(try active.state.tokens, in: try namespace.id) }
  }

  package var leases: NamespaceLeases {
    get throws(EngineError) { NamespaceLeases(try active.state.leases, in: try namespace.id) }
  }

  package var wrapping: NamespaceWrapping {
    get throws(EngineError) { NamespaceWrapping(try active.state.wrapping, in: try namespace.id) }
  }

  /// For questions about a token's rights. They cannot move to its namespace, because their paths are relative to the
  /// request's.
  /// - Throws: unless the caller may also make this request in the token's namespace.
  package func token(inQuestion text: String) throws -> TokenEntry? {
    let state = try active.state
    guard let entry = try state.tokens.lookup(text, now: now) else { return nil }
    if try entry.namespaceID == namespace.id { return entry }
    guard let home = try state.namespaces.namespace(entry.namespaceID) else { return nil }
    guard try isAllowed(in: home) else { throw Failures.denied }
    try state.namespaces.requireUnlocked(home.path)
    return state.namespaces.isAvailable(home.id) ? entry : nil
  }

  /// The stored tokens of all namespaces, for the root's audit log, which names them all.
  package func forEachAuditedToken(_ body: (TokenEntry, NamespacePath) throws -> Void) throws {
    guard try namespace.id.isRoot else { throw Failures.denied }
    let state = try active.state
    try state.tokens.forEachStored { entry in
      try state.namespaces.path(of: entry.namespaceID).map { try body(entry, $0) }
    }
  }

  /// The leases of such a token, which can be in other namespaces than its own.
  package func leases(ofAudited token: TokenEntry, limit: Int) throws -> [TokenLease] {
    guard try namespace.id.isRoot else { throw Failures.denied }
    return try active.state.leases.leases(of: token, limit: limit)
  }

  /// The failed leases of the descendants in which the caller may also make this request. The paths of their mounts are
  /// relative to the request's namespace.
  package func failedLeasesOfDescendants(_ failure: FailureState) throws -> [FailedLease] {
    let state = try active.state
    var found: [FailedLease] = []
    for id in try state.leases.namespaces(with: failure) {
      guard let below = try state.namespaces.path(of: id)?.relative(to: namespace.path), !below.isRoot,
        let descendant = try state.namespaces.namespace(id), try isAllowed(in: descendant)
      else { continue }
      for var lease in try NamespaceLeases(state.leases, in: id).failed(failure) {
        lease.mountPath = below.description + lease.mountPath
        found.append(lease)
      }
    }
    return found
  }

  func isAllowed(in other: Namespace) throws -> Bool {
    try session.moved(to: other).wouldAllow(operation, path: mountPoint + path, parameters: fields)
  }
}
