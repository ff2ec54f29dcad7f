package import AccessPolicy
package import EngineAPI
package import JSONText
package import Primitives

/// The permissions that a route requires.
extension MountedEngine.BoundRoute {
  /// True if the route works without a token.
  func isOpen(_ settings: @autoclosure () -> NodeSettings, _ state: ActiveState) -> Bool {
    traits.contains(.unauthenticated)
      || (traits.contains(.unauthenticatedIfConfigured) && settings().allowsUnauthenticatedRekey)
      || (traits.contains(.rootGenerationAttempt) && state.rootGeneration.isOpen)
  }

  func needsSudo(_ operation: Operation) -> Bool { traits.contains(.sudo) || sudoOperations.contains(operation) }

  func requirement(for operation: Operation, isOpen: Bool) -> RouteRequirement {
    RouteRequirement(
      isOpen: isOpen, needsRule: !traits.contains(.noPolicy), needsSudo: needsSudo(operation),
      hasOwnCheck: permits != nil)
  }
}

/// The permissions that a path requires, determined without a request.
package struct PathRights: Sendable {
  /// The normal form, for which policies are evaluated.
  package private(set) var path: String
  package private(set) var meaning = RequestMeaning()
  package private(set) var isMounted = false
  /// True if the mount's engine has a route for the path.
  package private(set) var hasRoute = false
  /// True if a plugin serves the mount. Its routes take all paths, also those that it does not have.
  package private(set) var isForPlugin: Bool = false
  /// True if the route exists, but not in this namespace.
  package private(set) var isForRootNamespace: Bool = false
  package private(set) var hasOtherPaths = false
  /// True if the request moves to the namespace of its token or lease.
  package private(set) var followsObject: Bool = false
  /// True if a write can be a create or an update.
  package private(set) var distinguishesCreate = false
  private var requirement: RouteRequirement = RouteRequirement()
  private let parameters: JSONObject

  /// - Parameter acl: the policies that the question is about.
  package init(
    _ operation: Operation, path: String, parameters: JSONObject = [:], acl: CompiledACL? = nil, in session: Session
  ) {
    self.path = operation.listsNames && !path.hasSuffix("/") ? path + "/" : path
    self.parameters = parameters
    guard let state = session.state, let namespace = session.namespace,
      let (mount, rest) = namespace.mounts.resolve(self.path), mount.enter()
    else { return }
    defer { mount.leave() }
    isMounted = true
    isForPlugin = mount.engine.external != nil
    guard let match = try? mount.engine.match(rest, isList: operation.listsNames) else { return }
    let route = match.route
    let mountPoint = mount.entry.requestPath
    guard namespace.offers(route, of: mount) else {
      isForRootNamespace = true
      return
    }
    hasRoute = true
    hasOtherPaths = route.otherPaths != nil
    if self.path.hasPrefix(mountPoint) { self.path = mountPoint + match.path }
    requirement = route.requirement(for: operation, isOpen: route.isOpen(session.node.settings, state))
    followsObject = !route.traits.isDisjoint(with: [.followsCaller, .followsToken, .followsLease])
    distinguishesCreate = route.exists != nil
    meaning = match.meaning(in: mount.engine, at: mountPoint, isList: operation.listsNames)
    guard hasOtherPaths else { return }
    let inbound = InboundRequest.question(operation, path: path, now: state.clock.now())
    let call = Call(
      id: "", operation: operation, mountPoint: mountPoint, path: match.path, captures: match.captures,
      fields: parameters, rawBody: [], headers: [:], remoteAddress: "", now: inbound.received, principal: nil,
      wrapTTL: nil,
      origin: Session(node: session.node, state: state, namespace: namespace, inbound: inbound, token: nil, acl: acl))
    meaning.otherPaths = (try? match.otherPaths(of: call, in: mount.engine)) ?? []
  }

  package func request(_ operation: AccessOperation, wrapTTL: TimeSpan? = nil) -> AccessRequest {
    var request = AccessRequest(operation, path: path, parameters: parameters, wrapTTL: wrapTTL, meaning: meaning)
    request.route = requirement
    return request
  }
}

extension InboundRequest {
  /// A request that nobody has sent.
  fileprivate static func question(_ operation: Operation, path: String, now: Timestamp) -> InboundRequest {
    InboundRequest(
      id: "", operation: operation, path: path, query: [:], body: [], contentType: "", headers: NoHeaders(), token: "",
      wrapTTL: nil, wrapsAsJWT: false, remoteAddress: "", remotePort: 0, received: now, limits: .unlimited)
  }
}
