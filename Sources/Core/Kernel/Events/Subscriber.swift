internal import AccessPolicy
internal import EngineAPI
internal import Events
internal import Primitives
internal import Tokens

/// A token with its subscription. The subscription ends with this object.
final class Subscriber: Sendable {
  /// How often to check the rights while there are no events.
  static let reviewInterval: TimeSpan = .seconds(10)

  let state: ActiveState
  let namespace: Namespace
  let subscription: Subscription
  private let token: TokenEntry
  /// When the client wants the stream to end; nil for never.
  private let deadline: Timestamp?
  private let end: Locked<SubscriptionEnd?> = Locked(nil)

  /// Subscribes. The subscription gets all events from now on.
  /// - Parameters:
  ///   - path: of the request that subscribed.
  ///   - admit: further checks of the token's rights.
  /// - Throws: an `EngineError` if the token must not subscribe, or has too many streams.
  init(
    _ selection: any EventSelector, path: String, in namespace: Namespace, until deadline: Timestamp?,
    token: TokenEntry, state: ActiveState, admit: (EventAccess) throws -> Void = { _ in }
  ) throws {
    // No policy guards the route. Even a stream without events would tell by its overflow how busy others are.
    guard let home = namespace.lineage.first(where: { $0.id == token.namespaceID }) else {
      throw EngineError.denied
    }
    self.state = state
    self.namespace = namespace
    self.token = token
    self.deadline = deadline
    let holder = token.accessor.isEmpty ? token.parent?.accessor ?? token.clientID : token.accessor
    subscription = Subscription(selection, holder: holder, tenant: home.path.names.first)
    let access = try EventAccess(token, in: namespace, state)
    if access.denies(path) { throw EngineError.denied }
    try admit(access)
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

  var isOverdue: Bool { deadline.map { $0 <= state.clock.now() } ?? false }

  /// Nil if the token is no longer valid.
  func currentToken() throws -> TokenEntry? {
    guard let entry = try state.tokens.revalidated(token, now: state.clock.now()) else { return nil }
    return state.hasUsableEntity(entry) ? entry : nil
  }

  /// The step of a stream without news. It wakes in time for the end of its token.
  func rest(atMost limit: TimeSpan, with entry: TokenEntry) -> MessageStep {
    let next = [deadline, entry.expireTime].compactMap(\.self).min()
    return .nothing(atMost: min(next.map { $0 - state.clock.now() } ?? limit, limit))
  }

  func close(_ end: SubscriptionEnd) -> MessageStep {
    self.end.withLock { $0 = end }
    return .end(code: end.code, reason: end.reason)
  }
}
