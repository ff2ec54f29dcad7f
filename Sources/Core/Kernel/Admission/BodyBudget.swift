internal import Primitives

/// Limits the bytes of large request bodies that the node reads and processes at a time. A body takes several times its
/// size in memory until its request ends.
///
/// The budget is divided among tenants and mounts like the workers, by an `AdmissionQueue`. A body that waits stays in
/// its socket, and occupies no worker.
///
/// A body that is too large for a share is oversized. Such bodies run one at a time, in a queue of their own. So their
/// memory does not add up, and one that arrives slowly keeps no ordinary body waiting.
package final class BodyBudget: Sendable {
  /// The claim of one body on the budget. Releasing the last reference ends it.
  package final class Reservation: Sendable {
    private let budget: BodyBudget
    private let claim: Claim
    /// Whether the length is unknown, so that the body can turn out to be oversized.
    private let canGrow: Bool

    fileprivate init(_ claim: Claim, on budget: BodyBudget, canGrow: Bool = false) {
      self.claim = claim
      self.budget = budget
      self.canGrow = canGrow
    }

    deinit { budget.end(claim) }

    /// Nil while the body has to wait, and false if it is refused.
    package var isGranted: Bool? { budget.decision(on: claim) }

    /// Whether other bodies wait for the bytes of this one.
    package var isContended: Bool { budget.state.withLock { $0[claim.lane].isContended(claim.owner) } }

    /// The reservation that replaces this one, if a body of unknown length has turned out to be oversized.
    package func outgrown(by received: Int) -> Reservation? {
      guard canGrow, received > claim.cost else { return nil }
      return Reservation(budget.claimOversized(wake: claim.wake), on: budget)
    }
  }

  fileprivate enum Lane { case shared, oversized }

  fileprivate struct Claim: Sendable {
    let id: UInt64
    let lane: Lane
    let owner: ShareOwner
    /// Bytes, or 1 for an oversized body.
    let cost: Int
    let wake: @Sendable () -> Void
  }

  private struct State {
    var shared: AdmissionQueue<Claim>
    var oversized: AdmissionQueue<Claim>
    var lastID: UInt64 = 0
    /// Whether each claim that no longer waits was granted.
    var decisions: [UInt64: Bool] = [:]

    subscript(lane: Lane) -> AdmissionQueue<Claim> {
      get { lane == .shared ? shared : oversized }
      _modify {
        switch lane {
        case .shared: yield &shared
        case .oversized: yield &oversized
        }
      }
    }

    mutating func decide(_ claims: [Claim], isGranted: Bool) -> [Claim] {
      for claim in claims { decisions[claim.id] = isGranted }
      return claims
    }
  }

  /// The number of bodies that may run or wait. The beginning of each is in memory.
  private static let places: Int = 1024

  /// The largest body that is not oversized. It leaves room for others.
  private let maxCost: Int
  private let state: Locked<State>

  init(bytes: Int) {
    maxCost = bytes / 8 * 3
    let present = ShareUsage(capacity: Self.places)
    let shared = AdmissionQueue<Claim>(running: ShareUsage(capacity: bytes, guaranteed: 0), present: present)
    let oversized = AdmissionQueue<Claim>(
      running: ShareUsage(capacity: 1, guaranteed: 0), present: present, refusesStalled: false)
    state = Locked(State(shared: shared, oversized: oversized))
  }

  /// - Parameters:
  ///   - length: nil if it is unknown.
  ///   - wake: is called when a body that had to wait is granted or refused.
  func reserve(_ length: Int?, for owner: ShareOwner, wake: @escaping @Sendable () -> Void) -> Reservation {
    // A large body without a token is never parsed, and must not keep those with a token waiting.
    let isParsed = owner != .unauthenticated
    if isParsed, let length, length > maxCost { return Reservation(claimOversized(wake: wake), on: self) }
    let shared = claim(min(length ?? .max, maxCost), in: .shared, for: owner, wake: wake)
    return Reservation(shared, on: self, canGrow: isParsed && length == nil)
  }

  /// All have the same owner, so they run in the order of their arrival.
  private func claimOversized(wake: @escaping @Sendable () -> Void) -> Claim {
    claim(1, in: .oversized, for: ShareOwner(), wake: wake)
  }

  private func claim(_ cost: Int, in lane: Lane, for owner: ShareOwner, wake: @escaping @Sendable () -> Void) -> Claim {
    state.withLock { state in
      state.lastID += 1
      let claim = Claim(id: state.lastID, lane: lane, owner: owner, cost: cost, wake: wake)
      let decision = state[lane].arrive(owner, cost: cost, now: WallClock.monotonicNanoseconds()) { claim }
      if decision != .wait { state.decisions[claim.id] = decision == .run }
      return claim
    }
  }

  private func decision(on claim: Claim) -> Bool? {
    let (decision, refused) = state.withLock { state -> (Bool?, [Claim]) in
      if let decision = state.decisions[claim.id] { return (decision, []) }
      let refused = state.decide(state[claim.lane].expire(now: WallClock.monotonicNanoseconds()), isGranted: false)
      return (state.decisions[claim.id], refused)
    }
    for other in refused { other.wake() }
    return decision
  }

  private func end(_ claim: Claim) {
    let granted = state.withLock { state -> [Claim] in
      let started =
        state.decisions.removeValue(forKey: claim.id) == true
        ? state[claim.lane].finish(claim.owner, cost: claim.cost, now: WallClock.monotonicNanoseconds())
        : state[claim.lane].cancel(claim.owner) { $0.id == claim.id }
      return state.decide(started, isGranted: true)
    }
    for other in granted { other.wake() }
  }
}
