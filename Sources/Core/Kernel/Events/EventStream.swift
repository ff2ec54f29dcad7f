package import EngineAPI
package import Events
package import Primitives
package import Tokens

/// The stream of events for one client. It checks the client's token and rights for each event, because both can
/// change.
package final class EventStream: MessageStream {
  private let subscriber: Subscriber
  private let selection: EventSelection
  /// The path of the request that subscribed.
  private let path: String
  /// The ID with which the token owns leases.
  private let leaseOwner: String?

  /// Subscribes. The stream gets all events from now on.
  /// - Throws: an `EngineError` if the token must not name these paths, or has too many streams.
  package init(
    _ selection: EventSelection, path: String, in namespace: Namespace, until deadline: Timestamp?, token: TokenEntry,
    state: ActiveState
  ) throws {
    self.selection = selection
    self.path = path
    leaseOwner = try state.tokens.owner(of: token)?.id
    subscriber = try Subscriber(selection, path: path, in: namespace, until: deadline, token: token, state: state) {
      for (named, isPattern) in selection.namedPaths where !$0.allowsSubscription(path: named, isPattern: isPattern) {
        throw EngineError.denied(
          "permission denied: events of \(named)\(isPattern ? "*" : "") need \(isPattern ? "read and list" : "read")")
      }
    }
  }

  package func start(wake: @escaping @Sendable () -> Void) { subscriber.subscription.start(wake: wake) }

  package func next() -> MessageStep {
    do {
      while subscriber.state.namespaces.isAvailable(subscriber.namespace.id) {
        switch subscriber.subscription.next() {
        case .end(let end): return subscriber.close(end)
        case .events(let events):
          guard let entry = try subscriber.currentToken() else { return subscriber.close(.tokenInvalid) }
          let messages = try allowed(events, for: entry).map { $0.message(for: leaseOwner) }
          if !messages.isEmpty { return .messages(messages) }
        case .nothing:
          if subscriber.isOverdue { return subscriber.close(.timeout) }
          guard let entry = try subscriber.currentToken() else { return subscriber.close(.tokenInvalid) }
          // A client that lost a right must learn it: it would wait for events forever.
          let access = try EventAccess(entry, in: subscriber.namespace, subscriber.state)
          guard access.allowsSubscription(to: selection) else { return subscriber.close(.notAllowed) }
          return subscriber.rest(atMost: Subscriber.reviewInterval, with: entry)
        }
      }
      return subscriber.close(.namespaceClosed)
    } catch { return subscriber.close(.failed) }
  }

  /// Each event needs rights in its own namespace. A locked one shows nothing, as it would refuse a read.
  private func allowed(_ events: [Event], for entry: TokenEntry) throws -> [Event] {
    let state = subscriber.state
    let namespace = subscriber.namespace
    let own = try EventAccess(entry, in: namespace, state)
    return try events.filter { event in
      var access = own
      if event.source.namespace != namespace.path.description {
        guard let place = NamespacePath(event.source.namespace),
          let source = try state.namespaces.namespace(at: place), state.namespaces.isAvailable(source.id)
        else { return false }
        access = try EventAccess(entry, in: source, state)
        if access.denies(path) { return false }
      }
      return access.allows(event, isNamed: selection.namesPath(of: event), subscription: path)
    }
  }
}
