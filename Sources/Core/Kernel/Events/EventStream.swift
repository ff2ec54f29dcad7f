internal import AccessPolicy
package import EngineAPI
package import Events
package import Primitives
package import Tokens

/// The stream of events for one client. It checks the client's token and rights for each event, because both can
/// change.
package final class EventStream: MessageStream {
  /// How often to check the rights while there are no events.
  private static let reviewInterval = TimeSpan.seconds(10)

  private let state: ActiveState
  private let namespace: Namespace
  private let token: TokenEntry
  private let subscription: Subscription
  /// The path of the request that subscribed.
  private let path: String
  /// When the client wants the stream to end; nil for never.
  private let deadline: Timestamp?
  /// The ID with which the token owns leases.
  private let leaseOwner: String?
  private let end = Locked<SubscriptionEnd?>(nil)

  /// Subscribes. The stream gets all events from now on.
  /// - Throws: an `EngineError` if the token must not name these paths, or has too many streams.
  package init(
    _ selection: EventSelection, path: String, in namespace: Namespace, until deadline: Timestamp?, token: TokenEntry,
    state: ActiveState
  ) throws {
    // No policy guards the route. Even a stream without events would tell by its overflow how busy others are.
    guard let home: Namespace = namespace.lineage.first(where: { $0.id == token.namespaceID }) else {
      throw EngineError.denied
    }
    self.state = state
    self.namespace = namespace
    self.token = token
    self.path = path
    self.deadline = deadline
    leaseOwner = try state.tokens.owner(of: token)?.id
    let holder = token.accessor.isEmpty ? token.parent?.accessor ?? token.clientID : token.accessor
    subscription = Subscription(selection, holder: holder, tenant: home.path.names.first)
    let access = try EventAccess(token, in: namespace, state)
    if access.denies(path) { throw EngineError.denied }
    for (named, isPattern) in selection.namedPaths where !access.allowsSubscription(path: named, isPattern: isPattern) {
      throw EngineError.denied(
        "permission denied: events of \(named)\(isPattern ? "*" : "") need \(isPattern ? "read and list" : "read")")
    }
    do throws(EventBus.Refusal) { try state.events.bus.add(subscription) } catch {
      switch error {
      case .closed: throw EngineError(status: 503, messages: ["Vault is sealed"])
      case .tooMany: throw EngineError(status: 429, messages: ["the server has too many event streams"])
      case .tooManyOfTenant(let limit):
        throw EngineError(status: 429, messages: ["this namespace has \(limit) event streams already"])
      case .tooManyOfToken(let limit):
        throw EngineError(status: 429, messages: ["this token has \(limit) event streams already"])
      }
    }
  }

  deinit { state.events.bus.remove(subscription, end: end.withLock { $0 }) }

  package func start(wake: @escaping @Sendable () -> Void) { subscription.start(wake: wake) }

  package func next() -> MessageStep {
    while true {
      guard state.namespaces.isAvailable(namespace.id) else { return close(.namespaceClosed) }
      switch subscription.next() {
      case .end(let end): return close(end)
      case .events(let events):
        do {
          guard let entry: TokenEntry = try currentToken() else { return close(.tokenInvalid) }
          let messages = try allowed(events, for: entry).map { $0.message(for: leaseOwner) }
          if !messages.isEmpty { return .messages(messages) }
        } catch { return close(.failed) }
      case .nothing:
        let now = state.clock.now()
        if let deadline, deadline <= now { return close(.timeout) }
        do {
          guard let entry = try currentToken() else { return close(.tokenInvalid) }
          // A client that lost a right must learn it: it would wait for events forever.
          let access = try EventAccess(entry, in: namespace, state)
          guard access.allowsSubscription(to: subscription.selection) else { return close(.notAllowed) }
          let next = [deadline, entry.expireTime].compactMap(\.self).min()
          return .nothing(atMost: min(next.map { $0 - now } ?? Self.reviewInterval, Self.reviewInterval))
        } catch { return close(.failed) }
      }
    }
  }

  private func close(_ end: SubscriptionEnd) -> MessageStep {
    self.end.withLock { $0 = end }
    return .end(code: end.code, reason: end.reason)
  }

  private func currentToken() throws -> TokenEntry? {
    guard let entry = try state.tokens.revalidated(token, now: state.clock.now()) else { return nil }
    return state.hasUsableEntity(entry) ? entry : nil
  }

  /// Each event needs rights in its own namespace. A locked one shows nothing, as it would refuse a read.
  private func allowed(_ events: [Event], for entry: TokenEntry) throws -> [Event] {
    let own: EventAccess = try EventAccess(entry, in: namespace, state)
    return try events.filter { event in
      var access: EventAccess = own
      if event.source.namespace != namespace.path.description {
        guard let place: NamespacePath = NamespacePath(event.source.namespace),
          let source: Namespace = try state.namespaces.namespace(at: place), state.namespaces.isAvailable(source.id)
        else { return false }
        access = try EventAccess(entry, in: source, state)
        if access.denies(path) { return false }
      }
      return access.allows(event, isNamed: subscription.selection.namesPath(of: event), subscription: path)
    }
  }
}

/// The current rights of a token to the events of one namespace.
private struct EventAccess {
  /// Nil for a root token, which may see everything.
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

  func allows(_ event: Event, isNamed: Bool, subscription: String) -> Bool {
    acl?.allowsEvent(event.type, path: event.dataPath, isNamed: isNamed, subscription: subscription) ?? true
  }
}
