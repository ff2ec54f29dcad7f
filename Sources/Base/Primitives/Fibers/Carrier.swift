internal import CSystem
internal import Glibc
internal import Synchronization

/// One event of an epoll instance (epoll_ctl(2)).
package struct CarrierEvent: Sendable {
  package let token: UInt64
  package let flags: UInt32
}

/// A thread that takes events from an epoll instance and runs a fiber for each. Carriers can share the instance.
///
/// The order is: resumed fibers, new events, fibers that called `yield`, and finally, a few at a time, fibers that
/// called `yieldUntilIdle` before a long computation.
package final class Carrier: @unchecked Sendable {
  // Unchecked because only the carrier's thread changes the state, except for atomics and the inbox.

  /// If so many fibers have yielded, they run before new events.
  private static let yieldedLimit = 16
  /// While a long computation waits, at most so many events run before it.
  private static let eventsBeforeComputing = 16
  /// The number of long computations in a row. One at a time would delay others less, but each would take longer,
  /// because other work would evict its data from the processor's caches.
  private static let computationBatch = 8
  /// Free fibers that `shrink` keeps for the next burst.
  private static let spareFibers = 4
  /// Milliseconds until the carrier tries again to allocate a stack.
  private static let memoryRetryDelay: Int32 = 10
  /// Memory that must remain available after the allocation of a stack. A failed allocation ends the process.
  private static let reservedBytes = 64 << 20

  let makeWorker: @Sendable () -> any FiberWorker
  let helpers: ThreadPool
  private let epoll: Int32
  private let limit: Int
  private let outbound: OutboundLimit
  private let hasMemory: @Sendable () -> Bool
  /// Fibers that wait for other systems. They do not count towards `limit`.
  private var callingOut = 0
  /// The carrier's own context, outside of its fibers.
  private(set) var mainContext: OpaquePointer?
  private var thread: Int32 = 0

  private var resumed: [Fiber] = []
  private var yielded: [Fiber] = []
  /// Fibers before a long computation, in the order of arrival.
  private var computing: [Fiber] = []
  /// New events that may run before the next long computation.
  private var eventsLeft = eventsBeforeComputing
  /// The fibers that run now, one after the other. Empty between batches.
  private var batch: [Fiber] = []
  /// An event that waits for a free fiber, because there was no memory for another one.
  private var postponed: CarrierEvent?
  private var free: [Fiber] = []
  private var all: [ObjectIdentifier: Fiber] = [:]
  /// The minimum of free fibers since the last `shrink`.
  private var minFree = 0

  /// Fibers that other threads have resumed.
  private let inbox = Locked<[Fiber]>([])
  private let hasInbox = Atomic(false)
  private let isAsleep = Atomic(false)
  private let isStopping = Atomic(false)
  private let mayShrink = Atomic(false)
  private let fibers = Atomic(0)
  private let busy = Atomic(0)

  /// - Parameters:
  ///   - limit: the maximum of fibers that process events, without those that wait for other systems. More events wait.
  ///   - outbound: shared by all carriers of a server.
  ///   - hasMemory: whether there is memory for another fiber. Nil asks the system.
  ///   - makeWorker: called once on each new fiber.
  package init(
    epoll: Int32, limit: Int, outbound: OutboundLimit, helpers: ThreadPool,
    hasMemory: (@Sendable () -> Bool)? = nil,
    makeWorker: @escaping @Sendable () -> any FiberWorker
  ) {
    self.epoll = epoll
    self.limit = max(1, limit)
    self.outbound = outbound
    self.hasMemory = hasMemory ?? { coffer_has_memory(Self.reservedBytes) == 1 }
    self.helpers = helpers
    self.makeWorker = makeWorker
  }

  /// The number of all fibers, and of those that process an event.
  package var counts: (fibers: Int, busy: Int) {
    (fibers.load(ordering: .relaxed), busy.load(ordering: .relaxed))
  }

  /// Stops taking events. `run` returns when the current ones are done.
  package func stop() {
    isStopping.store(true, ordering: .sequentiallyConsistent)
    wake()
  }

  /// Ends half of the fibers that were free since the last call.
  package func shrink() {
    guard fibers.load(ordering: .relaxed) > Self.spareFibers else { return }
    mayShrink.store(true, ordering: .sequentiallyConsistent)
    wake()
  }

  /// Turns the calling thread into the carrier.
  package func run() {
    mainContext = coffer_fiber_of_thread()
    thread = coffer_thread_id()
    coffer_carrier_prepare()
    Stripe.claim()
    // This fiber always exists, so a postponed event runs eventually, even without memory for more fibers.
    if let first = makeFiber() { free.append(first) }
    while true {
      takeInbox()
      if !resumed.isEmpty {
        swap(&batch, &resumed)
        runBatch()
        continue
      }
      let stops = isStopping.load(ordering: .relaxed)
      if acceptsEvent, let event = nextEvent(stops: stops) {
        if !computing.isEmpty { eventsLeft -= 1 }
        serve(event)
        continue
      }
      if !yielded.isEmpty {
        swap(&batch, &yielded)
        runBatch()
        continue
      }
      if !computing.isEmpty {
        eventsLeft = Self.eventsBeforeComputing
        batch = Array(computing.prefix(Self.computationBatch))
        computing.removeFirst(batch.count)
        runBatch()
        continue
      }
      if mayShrink.exchange(false, ordering: .relaxed) { releaseHalf() }
      if stops, free.count == all.count, postponed == nil { break }
      sleep(acceptsEvents: !stops && hasCapacity)
    }
    release(free.count)
    if let mainContext { coffer_fiber_free(mainContext) }
    mainContext = nil
  }

  // MARK: For fibers

  func didFinish(_ fiber: Fiber) {
    free.append(fiber)
    busy.subtract(1, ordering: .relaxed)
  }

  func didYield(_ fiber: Fiber) { yielded.append(fiber) }

  func willCompute(_ fiber: Fiber) { computing.append(fiber) }

  /// False if too many fibers of all carriers wait for other systems.
  func beginCallingOut() -> Bool {
    guard outbound.enter() else { return false }
    callingOut += 1
    return true
  }

  func endCallingOut() {
    callingOut -= 1
    outbound.leave()
  }

  func didResume(_ fiber: Fiber, isLocal: Bool) {
    if isLocal {
      resumed.append(fiber)
      return
    }
    inbox.withLock { $0.append(fiber) }
    hasInbox.store(true, ordering: .sequentiallyConsistent)
    wake()
  }

  // MARK: The thread

  private var hasCapacity: Bool { all.count - free.count - callingOut < limit }

  private var acceptsEvent: Bool {
    hasCapacity && yielded.count < Self.yieldedLimit && (computing.isEmpty || eventsLeft > 0)
  }

  private func runBatch() {
    for fiber in batch { fiber.enter() }
    batch.removeAll(keepingCapacity: true)
  }

  private func takeInbox() {
    guard hasInbox.load(ordering: .relaxed), hasInbox.exchange(false, ordering: .acquiringAndReleasing) else { return }
    inbox.withLock { inbox in
      resumed += inbox
      inbox.removeAll(keepingCapacity: true)
    }
  }

  private func nextEvent(stops: Bool) -> CarrierEvent? {
    if let event = postponed {
      if free.isEmpty, let fiber = makeFiber() { free.append(fiber) }
      if free.isEmpty { return nil }
      postponed = nil
      return event
    }
    if stops { return nil }
    var event = epoll_event()
    guard epoll_wait(epoll, &event, 1, 0) == 1 else { return nil }
    return CarrierEvent(token: event.data.u64, flags: event.events)
  }

  private func sleep(acceptsEvents: Bool) {
    isAsleep.store(true, ordering: .sequentiallyConsistent)
    defer { isAsleep.store(false, ordering: .relaxed) }
    // From now on, other threads wake this one, so check once more for work that arrived before.
    let hasWork =
      hasInbox.load(ordering: .sequentiallyConsistent)
      || isStopping.load(ordering: .sequentiallyConsistent)
        && free.count == all.count && postponed == nil
    if hasWork { return }
    var event = epoll_event()
    let acceptsEvents = acceptsEvents && postponed == nil
    let pause = postponed == nil ? -1 : Self.memoryRetryDelay
    guard coffer_carrier_wait(acceptsEvents ? epoll : -1, &event, pause) == 1 else { return }
    isAsleep.store(false, ordering: .relaxed)
    serve(CarrierEvent(token: event.data.u64, flags: event.events))
  }

  private func wake() {
    if isAsleep.exchange(false, ordering: .sequentiallyConsistent) { coffer_carrier_wake(thread) }
  }

  private func serve(_ event: CarrierEvent) {
    guard let fiber = free.popLast() ?? makeFiber() else {
      // Don't run it on the carrier's own stack: it could wait for another fiber of this carrier, forever.
      postponed = event
      return
    }
    minFree = min(minFree, free.count)
    busy.add(1, ordering: .relaxed)
    fiber.enter(with: event)
  }

  private func makeFiber() -> Fiber? {
    // The first fiber is always created, see `run`.
    guard all.isEmpty || hasMemory(), let fiber = Fiber(carrier: self) else { return nil }
    all[ObjectIdentifier(fiber)] = fiber
    fibers.add(1, ordering: .relaxed)
    return fiber
  }

  private func releaseHalf() {
    release(max(0, minFree - Self.spareFibers + 1) / 2)
    minFree = free.count
  }

  /// Ends the fibers that have been free for the longest time.
  private func release(_ count: Int) {
    for fiber in free.prefix(count) {
      fiber.enter()
      all[ObjectIdentifier(fiber)] = nil
    }
    free.removeFirst(count)
    fibers.subtract(count, ordering: .relaxed)
  }
}
