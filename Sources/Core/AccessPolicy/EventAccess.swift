internal import Primitives

/// Which events a token may get. There are two rules for it. With `read`, its holder can find out about changes anyway.
/// `subscribe` is Vault's own rule.
extension CompiledACL {
  /// Whether the policies allow an event.
  /// - Parameters:
  ///   - path: the path at which clients read the changed object.
  ///   - isNamed: the client has named exactly this path. Otherwise the event also reveals the path, like a list.
  ///   - subscription: the path of the request that subscribed.
  package func allowsEvent(_ type: String, path: String, isNamed: Bool, subscription: String) -> Bool {
    if isRoot { return true }
    if ceiling?.allowsEvent(type, path: path, isNamed: isNamed, subscription: subscription) == false { return false }
    guard let permissions = rule(for: .read, path: path)?.permissions else { return false }
    let capabilities = permissions.uncontrolled
    // The event would reveal a name that the filter may hide.
    let mayList = capabilities.contains(.list) && (isNamed || permissions.keyFilters.isEmpty)
    if isNamed || mayList, capabilities.contains(.read), permissions.refusal(.read, [:], nil, wrapTTL: nil) == nil {
      return true
    }
    return mayList && capabilities.contains(.subscribe)
      && permissions.eventTypes.contains { Glob.matches($0, type) }
      && decide(.read, path: subscription, parameters: [:], wrapTTL: nil).isAllowed
  }

  /// Whether the policies allow any events of a path that a client names for its subscription.
  package func allowsSubscription(path: String, isPattern: Bool) -> Bool {
    if isRoot { return true }
    if ceiling?.allowsSubscription(path: path, isPattern: isPattern) == false { return false }
    guard let capabilities = rule(for: .read, path: path)?.permissions.uncontrolled else { return false }
    return capabilities.isSuperset(of: isPattern ? [.read, .list] : .read)
      || capabilities.isSuperset(of: [.list, .subscribe])
  }
}
