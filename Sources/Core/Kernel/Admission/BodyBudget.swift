internal import Primitives

/// Limits the bytes of large request bodies that the node reads and processes at a time. A body takes several times its
/// size in memory until its request ends.
///
/// The budget is divided among tenants and mounts like the workers, by an `AdmissionQueue`. A body that waits stays in
/// its socket, and occupies no worker.
package final class BodyBudget: Sendable {
  /// The claim of one body on the budget. Releasing the last reference ends it.
  package final class Reservation: Sendable {
    private let budget: BodyBudget
    private let claim: Claim

    fileprivate init(_ claim: Claim, on budget: BodyBudget) {
      self.claim = claim
      self.budget = budget
    }

    deinit { budget.end(claim) }

    /// Nil while the body has to wait, and false if it is refused.
    package var isGranted: Bool? { budget.decision(on: claim) }

    /// Whether other bodies wait for the bytes of this one.
    package var isContended: Bool { budget.state.withLock { $0.queue.isContended(claim.owner) } }
  }

  fileprivate struct Claim: Sendable {
    let id: UInt64
    let owner: ShareOwner
    let bytes: Int
    let wake: @Sendable () -> Void
  }

  private struct State {
    var queue: AdmissionQueue<Claim>
    var lastID: UInt64 = 0
    /// Whether each claim that no longer waits was granted.
    var decisions: [UInt64: Bool] = [:]

    mutating func decide(_ claims: [Claim], isGranted: Bool) -> [Claim] {
      for claim in claims { decisions[claim.id] = isGranted }
      return claims
    }
  }

  /// The number of bodies that may run or wait. The beginning of each is in memory.
  private static let places: Int = 1024

  /// The most that one body counts. So the largest body is admitted, and leaves room for others.
  private let maxCost: Int
  private let state: Locked<State>

  init(bytes: Int) {
    maxCost = bytes / 8 * 3
    state = Locked(
      State(
        queue: AdmissionQueue(
          running: ShareUsage(capacity: bytes, guaranteed: 0), present: ShareUsage(capacity: Self.places))))
  }

  /// - Parameters:
  ///   - length: nil if it is unknown.
  ///   - wake: is called when a body that had to wait is granted or refused.
  func reserve(_ length: Int?, for owner: ShareOwner, wake: @escaping @Sendable () -> Void) -> Reservation {
    let claim = state.withLock { state in
      state.lastID += 1
      let claim = Claim(id: state.lastID, owner: owner, bytes: min(length ?? .max, maxCost), wake: wake)
      let decision = state.queue.arrive(owner, cost: claim.bytes, now: WallClock.monotonicNanoseconds()) { claim }
      if decision != .wait { state.decisions[claim.id] = decision == .run }
      return claim
    }
    return Reservation(claim, on: self)
  }

  private func decision(on claim: Claim) -> Bool? {
    let (decision, refused) = state.withLock { state -> (Bool?, [Claim]) in
      if let decision = state.decisions[claim.id] { return (decision, []) }
      let refused = state.decide(state.queue.expire(now: WallClock.monotonicNanoseconds()), isGranted: false)
      return (state.decisions[claim.id], refused)
    }
    for other in refused { other.wake() }
    return decision
  }

  private func end(_ claim: Claim) {
    let granted = state.withLock { state -> [Claim] in
      let started =
        state.decisions.removeValue(forKey: claim.id) == true
        ? state.queue.finish(claim.owner, cost: claim.bytes, now: WallClock.monotonicNanoseconds())
        : state.queue.cancel(claim.owner) { $0.id == claim.id }
      return state.decide(started, isGranted: true)
    }
    for other in granted { other.wake() }
  }
}
