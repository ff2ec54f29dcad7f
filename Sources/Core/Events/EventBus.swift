internal import Primitives
package import ServerMetrics
internal import Synchronization

/// Passes events on to all clients that subscribe to them.
package final class EventBus: Sendable {
  package struct Limits: Sendable {
    /// Streams of one token.
    package var perToken = 32
    /// Streams of the tokens of a top-level namespace and its descendants.
    package var perTenant: Int = 2500
    package var total = 10_000

    package init() {}
  }

  package enum Refusal: Error, Equatable {
    case tooManyOfToken(limit: Int)
    case tooManyOfTenant(limit: Int)
    case tooMany
    case closed
  }

  private struct State {
    var subscriptions: [ObjectIdentifier: Subscription] = [:]
    var countByHolder: StringMap<Int> = [:]
    var countByTenant: StringMap<Int> = [:]
    var isClosed = false
  }

  private let state = Locked(State())
  /// The number of subscriptions. Requests read it without a lock.
  private let count = Atomic<Int>(0)
  private let limits: Limits
  private let streams: Gauge
  private let dropped: Counter

  package init(limits: Limits = Limits(), metrics: MetricsRegistry) {
    self.limits = limits
    streams = metrics.gauge("vault.events.streams")
    dropped = metrics.counter("vault.events.dropped_streams")
    streams.set(0)
  }

  /// False if no client would get an event. Then nobody needs to create it.
  package var isObserved: Bool { count.load(ordering: .relaxed) > 0 }

  /// Whether a client has subscribed to this type in this namespace.
  package func isObserved(type: String, in namespace: String) -> Bool {
    isObserved && all.contains { $0.selection.includes(type: type, in: namespace) }
  }

  package func publish(_ event: Event) { for subscription in all { subscription.offer(event) } }

  /// Adds a subscription. It gets all events from now on. Call `remove` once for it.
  package func add(_ subscription: Subscription) throws(Refusal) {
    try state.withLock { state throws(Refusal) in
      if state.isClosed { throw .closed }
      if state.subscriptions.count >= limits.total { throw .tooMany }
      let ofToken = state.countByHolder[subscription.holder] ?? 0
      if ofToken >= limits.perToken { throw .tooManyOfToken(limit: limits.perToken) }
      if let tenant = subscription.tenant {
        let ofTenant = state.countByTenant[tenant] ?? 0
        if ofTenant >= limits.perTenant { throw .tooManyOfTenant(limit: limits.perTenant) }
        state.countByTenant[tenant] = ofTenant + 1
      }
      state.countByHolder[subscription.holder] = ofToken + 1
      state.subscriptions[ObjectIdentifier(subscription)] = subscription
      count.add(1, ordering: .relaxed)
    }
    streams.add(1)
  }

  /// - Parameter end: the reason for which the server has ended the stream, if it did.
  package func remove(_ subscription: Subscription, end: SubscriptionEnd? = nil) {
    let isRemoved = state.withLock { state in
      guard state.subscriptions.removeValue(forKey: ObjectIdentifier(subscription)) != nil else { return false }
      let left = (state.countByHolder[subscription.holder] ?? 1) - 1
      state.countByHolder[subscription.holder] = left > 0 ? left : nil
      if let tenant = subscription.tenant, let ofTenant = state.countByTenant[tenant] {
        state.countByTenant[tenant] = ofTenant > 1 ? ofTenant - 1 : nil
      }
      count.subtract(1, ordering: .relaxed)
      return true
    }
    if isRemoved { streams.add(-1) }
    if end == .tooSlow { dropped.increment() }
  }

  /// A token was revoked. Its streams check their tokens.
  package func recheck(holder: String) {
    guard isObserved else { return }
    for subscription in all where subscription.holder == holder { subscription.recheck() }
  }

  /// The same for all streams.
  package func recheckAll() { for subscription in all { subscription.recheck() } }

  /// Ends all streams and accepts no more.
  package func close(_ end: SubscriptionEnd) {
    state.withLock { $0.isClosed = true }
    for subscription in all { subscription.close(end) }
  }

  private var all: [Subscription] { Array(state.withLock { $0.subscriptions }.values) }
}
