internal import AccessPolicy
internal import EngineAPI
internal import Primitives
package import Tokens

/// A token with fewer policies can have more rights, because one policy can restrict what another grants.
extension ActiveState {
  /// - Parameter draft: the new token. Most makers have no factors, and need none.
  /// - Throws: if it could do without approval what its maker needs one for.
  package func requireFactors(of maker: TokenEntry, in draft: () throws -> TokenEntry) throws {
    guard let lost = try policy(of: maker, imposing: .factors, on: draft) else { return }
    throw EngineError.invalid(
      "the new token would lose the control_group of the policy \(lost.name): keep that policy and the entity")
  }

  /// The parent's policies, if they restrict what a token for temporary access gets from its entity or from `default`.
  func policiesKept(forAccessOf parent: TokenEntry) throws -> [String] {
    var bare = parent
    bare.policies = parent.policies.filter { $0 == "default" }
    return try policy(of: parent, imposing: .all, on: { bare }) == nil ? [] : parent.policies
  }

  private func policy(
    of maker: TokenEntry, imposing restrictions: Restrictions, on draft: () throws -> TokenEntry
  ) throws -> PolicyName? {
    if maker.isRoot { return nil }
    let home = try namespace(of: maker)
    let below = try membershipsBelow(ofEntity: maker.entityID, from: home)
    for target in [home] + below.map(\.namespace) {
      let granted = try levels(of: maker, from: home, downTo: target).widened
      // Not the compiled rules: there, a `deny` hides the factors of its path.
      guard restrictions == .all || granted.flatMap(\.policies).contains(where: \.hasFactors) else { continue }
      let lost = try granted.policy(
        imposing: restrictions, on: levels(of: draft(), from: home, downTo: target).widened,
        target: target.path.description,
        routes: { try linkedRoutes(at: $0, in: home) })
      if let lost { return lost }
    }
    return nil
  }

  private func linkedRoutes(at start: String, in home: Namespace) throws -> [LinkedRoute] {
    let (namespace, rest): (Namespace, String) = try namespaces.resolve(start, below: home)
    let way = PathShape(namespace.path.relative(to: home.path)?.description ?? "")
    let routes = (namespace.mounts.all(.secret) + namespace.mounts.all(.auth))
      .filter { rest.hasPrefix($0.entry.requestPath) || $0.entry.requestPath.hasPrefix(rest) }
      .flatMap { $0.linkedRoutes(after: way) }
    // A wildcard can stand for more namespaces than a request should load, so every path in them counts.
    let children = namespaces.index { $0.children(of: namespace.path) }
    return routes
      + children.filter { $0.name.hasPrefix(rest) }.map { child in
        let all = way + PathShape(child.name + "/") + .anyText
        return LinkedRoute(paths: [all], otherNames: [], otherPaths: all)
      }
  }
}
