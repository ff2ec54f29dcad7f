import Primitives
import ServerMetrics
import Testing

@testable import Events

struct EventQueueTests {
  @Test func wakesOnceUntilTheStreamTakes() {
    var queue = EventQueue()
    let wakes = [queue.add(.sample()), queue.add(.sample())]
    #expect(wakes == [true, false])
    guard case .events(let events) = queue.take() else {
      Issue.record("no events")
      return
    }
    #expect(events.count == 2)
    guard case .nothing = queue.take() else {
      Issue.record("not empty")
      return
    }
    let wakesAgain = queue.add(.sample())
    #expect(wakesAgain)
  }

  @Test func slowReadersAreToldThatTheyMissedEvents() {
    var queue = EventQueue()
    for _ in 0...EventQueue.capacity { _ = queue.add(.sample()) }
    // The first reason stays.
    _ = queue.close(.sealed)
    guard case .end(let end) = queue.take() else {
      Issue.record("the stream goes on")
      return
    }
    #expect(end == .tooSlow)
  }
}

struct EventBusTests {
  private let metrics = MetricsRegistry()

  private func subscription(_ holder: String = "a", _ type: String = "*") throws -> Subscription {
    Subscription(try EventSelection(type: type), holder: holder)
  }

  private func count(_ subscription: Subscription) -> Int {
    if case .events(let events) = subscription.next() { events.count } else { 0 }
  }

  @Test func passesEventsOnToMatchingSubscriptions() throws {
    let bus = EventBus(metrics: metrics)
    #expect(!bus.isObserved)
    let (all, leases) = (try subscription(), try subscription("b", "lease/*"))
    let wakes = Locked(0)
    all.start { wakes.withLock { $0 += 1 } }
    try bus.add(all)
    try bus.add(leases)
    #expect(bus.isObserved)
    bus.publish(.sample())
    bus.publish(.sample())
    #expect(wakes.withLock { $0 } == 1)
    #expect(count(all) == 2)
    #expect(count(leases) == 0)
    #expect(metrics.gauge("vault.events.streams").value == 2)
    bus.remove(all)
    bus.remove(all)
    bus.remove(leases, end: .tooSlow)
    #expect(!bus.isObserved)
    #expect(metrics.gauge("vault.events.streams").value == 0)
    #expect(metrics.counter("vault.events.dropped_streams").total == 1)
  }

  @Test func limitsStreams() throws {
    var limits = EventBus.Limits()
    (limits.perToken, limits.total) = (2, 3)
    let bus = EventBus(limits: limits, metrics: metrics)
    let first = try subscription()
    try bus.add(first)
    try bus.add(subscription())
    #expect(throws: EventBus.Refusal.tooManyOfToken(limit: 2)) { try bus.add(subscription()) }
    try bus.add(subscription("b"))
    #expect(throws: EventBus.Refusal.tooMany) { try bus.add(subscription("c")) }
    bus.remove(first)
    try bus.add(subscription())
  }

  @Test func oneTenantCannotTakeAllStreams() throws {
    var limits = EventBus.Limits()
    limits.perTenant = 1
    let bus = EventBus(limits: limits, metrics: metrics)
    let all = try EventSelection(type: "*")
    let (first, second) = (Subscription(all, holder: "1", tenant: "a"), Subscription(all, holder: "2", tenant: "a"))
    try bus.add(first)
    #expect(throws: EventBus.Refusal.tooManyOfTenant(limit: 1)) { try bus.add(second) }
    try bus.add(Subscription(all, holder: "3", tenant: "b"))
    bus.remove(first)
    try bus.add(second)
  }

  @Test func closingEndsAllStreams() throws {
    let bus = EventBus(metrics: metrics)
    let open = try subscription()
    try bus.add(open)
    bus.close(.sealed)
    guard case .end(.sealed) = open.next() else {
      Issue.record("the stream goes on")
      return
    }
    #expect(throws: EventBus.Refusal.closed) { try bus.add(subscription()) }
  }

  @Test func revokedTokensWakeOnlyTheirStreams() throws {
    let bus = EventBus(metrics: metrics)
    let woken = Locked<[String]>([])
    for holder in ["a", "b"] {
      let subscription = try subscription(holder)
      subscription.start { woken.withLock { $0.append(holder) } }
      try bus.add(subscription)
    }
    bus.recheck(holder: "b")
    #expect(woken.withLock { $0 } == ["b"])
  }
}
