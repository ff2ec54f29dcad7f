internal import EngineAPI
internal import Glibc
internal import Primitives
internal import Synchronization

/// Limits how many of the server's workers the requests of one tenant or mount can occupy, whatever they wait for.
///
/// The first few concurrent requests are admitted with only an atomic counter (their places are "lent"). Further
/// requests go through an `AdmissionQueue` under a lock, where they run, wait or are refused. One timer thread, which
/// exists only while requests wait, refuses those that have waited too long.
package final class WorkerShares: Sendable {
  enum Ticket {
    case lent
    case counted(ShareOwner)
  }

  private final class Waiter: Sendable {
    let latch: Latch = Latch()
    let isAdmitted: Atomic<Bool> = Atomic(false)
  }

  /// The number of concurrent requests that are admitted without being counted by tenant and mount, so that a lightly
  /// loaded server never takes the admission lock.
  private static let lendable: Int = 32
  private static let waitingPlaces: Int = 1536
  /// Extra HTTP workers beyond the admission queue's capacity. They serve the requests that bypass the queue, each
  /// tenant's guaranteed minimum of requests, health probes, sealing, and the cluster's own traffic.
  private static let reserve: Int = 256
  private static let longestWaitingBody: Int = 1 << 20
  package static let refusal: String = "too many requests of this mount or namespace are running; try again"

  /// The number of workers that an HTTP server of the node needs for all requests that may run or wait for admission at
  /// once, plus a reserve.
  package let workers: Int
  private let lent: Atomic<Int> = Atomic(0)
  private let state: Locked<(queue: AdmissionQueue<Waiter>, hasTimer: Bool)>

  init(outboundRequests: Int) {
    let running = max(256, outboundRequests)
    workers = running + Self.waitingPlaces + Self.reserve
    state = Locked((AdmissionQueue(running: running, present: running + Self.waitingPlaces), false))
  }

  /// Admits a request, which may first have to wait for room in its tenant's or mount's share of the server's workers.
  /// Returns nil if the request is refused. Otherwise the caller must pass the ticket to `release` when the request
  /// ends.
  func admit(bodyBytes: Int, owner: () -> ShareOwner) -> Ticket? {
    if lent.wrappingAdd(1, ordering: .relaxed).newValue <= Self.lendable { return .lent }
    lent.wrappingSubtract(1, ordering: .relaxed)
    let owner = owner()
    var waiter: Waiter?
    let decision = state.withLock { state in
      var hasTimer = state.hasTimer
      defer { state.hasTimer = hasTimer }
      return state.queue.arrive(owner, now: WallClock.monotonicNanoseconds()) {
        hasTimer = hasTimer || BackgroundThread { self.expireWaiters() }?.detach() != nil
        if hasTimer, bodyBytes <= Self.longestWaitingBody { waiter = Waiter() }
        return waiter
      }
    }
    guard let waiter else { return decision == .run ? .counted(owner) : nil }
    waiter.latch.wait()
    return waiter.isAdmitted.load(ordering: .relaxed) ? .counted(owner) : nil
  }

  func release(_ ticket: Ticket) {
    guard case .counted(let owner) = ticket else {
      lent.wrappingSubtract(1, ordering: .relaxed)
      return
    }
    for waiter in state.withLock({ $0.queue.finish(owner, now: WallClock.monotonicNanoseconds()) }) {
      waiter.isAdmitted.store(true, ordering: .relaxed)
      waiter.latch.open()
    }
  }

  /// Refuses requests that have waited too long for admission, and returns when none wait. One thread does this for
  /// all, because a wait with its own timeout would need a thread for each request.
  private func expireWaiters() {
    var goesOn = true
    while goesOn {
      usleep(200_000)
      let refused = state.withLock { state in
        goesOn = state.queue.hasWaiters
        state.hasTimer = goesOn
        return state.queue.expire(now: WallClock.monotonicNanoseconds())
      }
      for waiter in refused { waiter.latch.open() }
    }
  }
}
