package import EngineAPI
internal import Primitives

/// The permissions that a route requires.
extension MountedEngine.BoundRoute {
  /// True if the route works without a token.
  func isOpen(_ settings: @autoclosure () -> NodeSettings, _ state: ActiveState) -> Bool {
    traits.contains(.unauthenticated)
      || (traits.contains(.unauthenticatedIfConfigured) && settings().allowsUnauthenticatedRekey)
      || (traits.contains(.rootGenerationAttempt) && state.rootGeneration.isOpen)
  }

  func needsSudo(_ operation: Operation) -> Bool { traits.contains(.sudo) || sudoOperations.contains(operation) }

  /// The path for which policies are evaluated.
  func policyPath(mountPoint: String, rest: String) -> String {
    mountPoint + (traits.contains(.caseInsensitiveName) ? pattern.normalizingName(in: rest) : rest)
  }
}

/// The permissions that a path requires, determined without a request.
package struct PathRights: Sendable {
  /// The path for which policies are evaluated.
  package private(set) var path: String
  package private(set) var isMounted = false
  /// True if the mount's engine has a route for the path.
  package private(set) var hasRoute = false
  package private(set) var isOpen = false
  /// True if every token may use the path, whatever its policies are.
  package private(set) var isForAnyToken = false
  package private(set) var needsSudo = false
  /// True if a write can be a create or an update.
  package private(set) var distinguishesCreate = false

  package init(_ operation: Operation, path: String, node: Node, state: ActiveState) {
    self.path = operation == .list && !path.hasSuffix("/") ? path + "/" : path
    guard let (mount, rest) = state.mounts.resolve(self.path) else { return }
    isMounted = true
    guard let (route, _) = mount.engine.route(rest) else { return }
    hasRoute = true
    let mountPoint = mount.entry.requestPath
    if self.path.hasPrefix(mountPoint) { self.path = route.policyPath(mountPoint: mountPoint, rest: rest) }
    isOpen = route.isOpen(node.settings, state)
    isForAnyToken = route.traits.contains(.noPolicy)
    needsSudo = route.needsSudo(operation)
    distinguishesCreate = route.exists != nil
  }
}
