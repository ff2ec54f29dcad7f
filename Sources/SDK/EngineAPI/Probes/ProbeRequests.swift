internal import Glibc
package import Primitives
internal import Synchronization

/// Takes the results of a mount's real requests, and its requests for probes of its systems. See `ProbedEngine`.
package final class ProbeRequests: Sendable {
  /// The name of the system of a mount that has only one.
  package static let onlySystem: String = "config"

  let schedule: Locked<ProbeSchedule> = Locked(ProbeSchedule())
  /// False for an engine without probes.
  let isServed: Atomic<Bool> = Atomic(false)
  /// The threads that run a check. Their calls say nothing about a client's request that runs at the same time.
  private let checkingThreads: Locked<[pthread_t]> = Locked([])
  private let failedCalls: Atomic<UInt64> = Atomic(0)
  private let goodCalls: Atomic<UInt64> = Atomic(0)
  private let clock: WallClock
  private let requestCheck: @Sendable (Timestamp) -> Void

  init(clock: WallClock, requestCheck: @escaping @Sendable (Timestamp) -> Void) {
    self.clock = clock
    self.requestCheck = requestCheck
  }

  package func isFailing(_ system: String) -> Bool { schedule.withLock { $0.isFailing(system) } }

  /// Ends the failure of a system, because real work has succeeded there.
  package func noteSuccess(_ system: String = onlySystem) {
    let now = clock.now()
    if schedule.withLock({ $0.noteSuccess(system, now: now) }) { requestCheck(now) }
  }

  /// Asks for a probe, because real work has failed in a system: a login, a credential, a renewal, a revocation or a
  /// rotation. If the probe fails too, that is a failure.
  /// - Parameter isUrgent: true for failures that no client can cause at will, such as those of background work.
  package func noteFailure(_ system: String = onlySystem, isUrgent: Bool = false) {
    guard isServed.load(ordering: .relaxed) else { return }
    reschedule { $0.noteFailure(system, isUrgent: isUrgent, now: $1) }
  }

  /// Asks for a probe without a failure of real work, as a check does. If the probe fails, that is a warning.
  package func request(_ system: String = onlySystem, isUrgent: Bool = false) {
    guard isServed.load(ordering: .relaxed) else { return }
    reschedule { $0.request(system, isUrgent: isUrgent, now: $1) }
  }

  /// Asks for a call of `ProbedEngine.checkCredentials`.
  package func requestCredentialCheck(at time: Timestamp) { requestCheck(time) }

  // MARK: Calls by HTTP

  /// Runs real work, and notes a failure if it throws after a failed call.
  /// - Returns: also whether it has reached another system without any failure. A login with cached keys has not.
  func watchingHTTP<R>(_ body: () throws -> R) rethrows -> (result: R, hasReachedSystem: Bool) {
    let failed = failedCalls.load(ordering: .relaxed)
    let good = goodCalls.load(ordering: .relaxed)
    do {
      let result = try body()
      return (result, failedCalls.load(ordering: .relaxed) == failed && goodCalls.load(ordering: .relaxed) != good)
    } catch {
      if failedCalls.load(ordering: .relaxed) != failed { noteFailure() }
      throw error
    }
  }

  /// Runs a check, which must have its thread to itself.
  func checking<R>(_ body: () throws -> R) rethrows -> R {
    let thread = pthread_self()
    checkingThreads.withLock { $0.append(thread) }
    defer { checkingThreads.withLock { $0.removeAll { $0 == thread } } }
    return try body()
  }

  func noteCall(hasFailed: Bool) {
    if checkingThreads.withLock({ $0.contains(pthread_self()) }) { return }
    if hasFailed {
      failedCalls.wrappingAdd(1, ordering: .relaxed)
      request()
    } else {
      goodCalls.wrappingAdd(1, ordering: .relaxed)
    }
  }

  func reschedule(_ change: (inout ProbeSchedule, Timestamp) -> Void) {
    let now = clock.now()
    let (before, after): (Timestamp?, Timestamp?) = schedule.withLock { schedule in
      let before = schedule.next
      change(&schedule, now)
      return (before, schedule.next)
    }
    if let after, after != before { requestCheck(after) }
  }
}
