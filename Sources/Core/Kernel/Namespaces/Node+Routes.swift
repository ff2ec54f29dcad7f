internal import AccessPolicy
package import EngineAPI
internal import Primitives
internal import Tokens

/// What the gateway may know about a request before the pipeline has it.
extension Node {
  /// The active state, or that from which a standby reads.
  private var knownState: ActiveState? {
    if let state { return state }
    guard let reads = followers.reads else { return nil }
    return (try? reads.refresh()) == nil ? nil : reads.state
  }

  /// True until the first namespace is created. Nil if this node cannot tell now.
  package var ignoresNamespaceHeader: Bool? { (state ?? followers.reads?.state).map { !$0.namespaces.isInUse } }

  /// Whether the token's policies allow an update of a path of the root namespace. This counts no use of the token.
  package func grantsUpdate(of path: String, to token: String, from address: String) -> Bool {
    guard let known = knownState, known.isValid(token: token, from: address),
      let entry = try? known.tokens.identify(token, now: known.clock.now(), remoteAddress: address)
    else { return false }
    return entry.isRoot
      || (try? known.acl(for: entry, in: known.rootNamespace))?.grants(AccessRequest(.update, path: path)) == true
  }

  /// For a request that a standby serves or forwards. Nil if its share is used up.
  package func admitting<R>(_ path: String, header: NamespaceHeader, bodyBytes: Int, _ body: () -> R) -> R? {
    let ticket = shares.admit(bodyBytes: bodyBytes) { owner(of: path, header: header) }
    guard let ticket else { return nil }
    defer { shares.release(ticket) }
    return body()
  }

  /// Reserves the memory for the large body of a request with a valid token. See `BodyBudget.reserve`.
  package func reserveBody(
    _ length: Int?, for path: String, header: NamespaceHeader, wake: @escaping @Sendable () -> Void
  ) -> BodyBudget.Reservation {
    bodies.reserve(length, for: owner(of: path, header: header), wake: wake)
  }

  /// Reserves the memory for any other large body, in a share of its own, so that it keeps no mount waiting.
  package func reserveUnauthenticatedBody(_ length: Int?, wake: @escaping @Sendable () -> Void)
    -> BodyBudget.Reservation
  {
    bodies.reserve(length, for: .unauthenticated, wake: wake)
  }

  private func owner(of path: String, header: NamespaceHeader) -> ShareOwner {
    guard let (namespace, relative) = try? knownState?.namespaces.resolve(path, header: header) else {
      if case .path(let namespace) = header { return ShareOwner(unresolved: namespace) }
      return ShareOwner(unresolved: path)
    }
    guard let (mount, rest) = namespace.mounts.resolve(relative) else {
      return namespace.id.isRoot ? ShareOwner(unresolved: relative) : ShareOwner(namespace, nil, nil)
    }
    return ShareOwner(namespace, mount, try? mount.engine.match(rest, isList: false)?.route.traits)
  }

  /// Whether a plugin may serve the request.
  package func isForPlugin(_ path: String, header: NamespaceHeader) -> Bool {
    guard (state ?? followers.reads?.state)?.rootNamespace.mounts.plugins?.isEmpty == false else { return false }
    return (try? route(of: path, header: header))?.traits.isDisjoint(with: [.external, .issuesCredentials]) == false
  }

  /// The engine and the route that would serve a read. Nil if there is none.
  /// - Throws: if this node does not know the mounts now.
  package func route(of path: String, header: NamespaceHeader) throws -> (engine: String, traits: RouteTraits)? {
    guard let known = knownState else { throw Failures.sealed }
    do {
      let (namespace, relative): (Namespace, String) = try known.namespaces.resolve(path, header: header)
      guard let (mount, rest) = namespace.mounts.resolve(relative) else { return nil }
      return try mount.engine.match(rest, isList: false).map { (mount.type.name, $0.route.traits) }
    } catch is EngineError { return nil }
  }
}
