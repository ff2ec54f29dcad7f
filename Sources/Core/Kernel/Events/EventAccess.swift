internal import AccessPolicy
internal import Events
internal import Primitives
internal import Tokens

/// The current rights of a token to the events of one namespace.
struct EventAccess {
  /// The token's compiled policies. Nil for a root token, which may see all events.
  private let acl: CompiledACL?

  init(_ token: TokenEntry, in namespace: Namespace, _ state: ActiveState) throws {
    acl = token.isRoot ? nil : try state.acl(for: token, in: namespace)
  }

  func denies(_ path: String) -> Bool { acl?.denies(.read, path) ?? false }

  func allowsSubscription(path: String, isPattern: Bool) -> Bool {
    acl?.allowsSubscription(path: path, isPattern: isPattern) ?? true
  }

  func allowsSubscription(to selection: EventSelection) -> Bool {
    selection.namedPaths.allSatisfy { allowsSubscription(path: $0.0, isPattern: $0.1) }
  }

  func allowsRead(_ path: String) -> Bool { acl?.allowsEvent("", path: path, isNamed: true, subscription: "") ?? true }

  func allows(_ event: Event, isNamed: Bool, subscription: String) -> Bool {
    acl?.allowsEvent(event.type, path: event.dataPath, isNamed: isNamed, subscription: subscription) ?? true
  }
}
