package import EngineAPI
internal import Primitives

/// What the gateway may know about a request before the pipeline has it.
extension Node {
  /// The active state, or that from which a standby reads.
  private var knownState: ActiveState? {
    if let state { return state }
    guard let reads: StandbyReads = followers.reads else { return nil }
    return (try? reads.refresh()) == nil ? nil : reads.state
  }

  /// True until the first namespace is created. Nil if this node cannot tell now.
  package var ignoresNamespaceHeader: Bool? { (state ?? followers.reads?.state).map { !$0.namespaces.isInUse } }

  /// The engine and the route that would serve a read. Nil if there is none.
  /// - Throws: if this node does not know the mounts now.
  package func route(of path: String, header: NamespaceHeader) throws -> (engine: String, traits: RouteTraits)? {
    guard let known: ActiveState = knownState else { throw Failures.sealed }
    do {
      let (namespace, relative): (Namespace, String) = try known.namespaces.resolve(path, header: header)
      guard let (mount, rest) = namespace.mounts.resolve(relative) else { return nil }
      return try mount.engine.match(rest, isList: false).map { (mount.type.name, $0.route.traits) }
    } catch is EngineError { return nil }
  }
}
