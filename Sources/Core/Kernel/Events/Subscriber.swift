internal import AccessPolicy
internal import EngineAPI
internal import Events
internal import Primitives
internal import Tokens

/// A token together with its event subscription. The subscription is removed from the event bus when this object is
/// released.
final class Subscriber: Sendable {
  /// How often an idle event stream checks that its token is still valid and allowed to subscribe.
  static let reviewInterval: TimeSpan = .seconds(10)

  let state: ActiveState
  let namespace: Namespace
  let subscription: Subscription
  private let token: TokenEntry
  /// The time at which the client wants the event stream to end. Nil if the client set no limit.
  private let deadline: Timestamp?
  private let end: Locked<SubscriptionEnd?> = Locked(nil)

  /// Subscribes a token to the selected events, starting now.
  /// - Parameters:
  ///   - path: the path of the request that subscribes.
  ///   - admit: makes further checks of the token's rights, and throws to refuse the subscription.
  /// - Throws: an `EngineError` if the token must not subscribe, or has too many streams.
  init(
    _ selection: any EventSelector, path: String, in namespace: Namespace, until deadline: Timestamp?,
    token: TokenEntry, state: ActiveState, admit: (EventAccess) throws -> Void = { _ in }
  ) throws {
    // No policy guards the subscription route, so refuse tokens that are not from this namespace or an ancestor. Even a
    // stream that delivers no events would reveal by overflowing how busy other tenants are.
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
      case .closed: throw EngineError.sealed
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

  /// Returns the current entry of the subscriber's token, or nil if the token or its entity is no longer valid.
  func currentToken() throws -> TokenEntry? {
    guard let entry = try state.tokens.revalidated(token, now: state.clock.now()) else { return nil }
    return state.hasUsableEntity(entry) ? entry : nil
  }

  /// Returns the step that lets an idle event stream sleep. The stream wakes in time for its deadline and for the
  /// expiry of its token.
  func rest(atMost limit: TimeSpan, with entry: TokenEntry) -> MessageStep {
    let next = [deadline, entry.expireTime].compactMap(\.self).min()
    return .nothing(atMost: min(next.map { $0 - state.clock.now() } ?? limit, limit))
  }

  func close(_ end: SubscriptionEnd) -> MessageStep {
    self.end.withLock { $0 = end }
    return .end(code: end.code, reason: end.reason)
  }
}
