internal import Primitives
internal import Synchronization

/// Watches the real requests of one mount, runs its probes, and turns the results of both into problems.
final class MountProbes: Sendable {
  /// Systems that no client uses at the moment are probed this often.
  private static let interval: TimeSpan = .hours(1)

  private let faults: StoredFaults
  private let roles: FailingRoles
  private let engine: any ProbedEngine
  private let context: MountContext
  private let nextRound: Locked<Timestamp?> = Locked(nil)

  init(_ engine: any ProbedEngine) {
    self.engine = engine
    context = engine.context
    faults = StoredFaults(storage: engine.context.storage)
    roles = FailingRoles(engine.context)
    context.probes.isServed.store(true, ordering: .relaxed)
  }

  // MARK: Requests

  /// Runs a request, and learns from its result. That result stands even if the lesson cannot be stored.
  func observe(_ call: Call, traits: RouteTraits, _ run: () throws -> Reply) throws -> Reply {
    if traits.contains(.issuesCredentials) { return try observeCredentials(call, run) }
    if traits.contains(.unauthenticated) {
      let (reply, hasReachedSystem) = try context.probes.watchingHTTP(run)
      if hasReachedSystem, case .login(let grant) = reply.content {
        context.probes.noteSuccess(engine.system(ofLogin: grant))
      }
      return reply
    }
    let reply = try run()
    // A change of the mount's settings may have repaired a failure.
    if call.operation.isWrite || call.operation == .delete {
      context.probes.reschedule { $0.retryFailing(now: $1) }
      if call.path.hasPrefix(engine.rolePrefix) {
        try? roles.noteChange(of: call.capture("name"), isDeleted: call.operation == .delete)
      }
    }
    return reply
  }

  private func observeCredentials(_ call: Call, _ run: () throws -> Reply) throws -> Reply {
    let role = call.capture("name")
    do {
      let reply = try run()
      if reply.lease != nil, let system = try? engine.system(ofRole: role) {
        context.probes.noteSuccess(system)
        try? roles.noteSuccess(of: role, call)
      }
      return reply
    } catch let error as EngineError where error.isBeyondClient {
      guard let system = try? engine.system(ofRole: role) else { throw error }
      context.probes.noteFailure(system)
      try? roles.noteFailure(of: role, in: system, call, error)
      throw error
    }
  }

  /// Runs a revocation or a renewal.
  func observeLease<R>(_ run: () throws -> R) rethrows -> R {
    let (result, hasReachedSystem) = try context.probes.watchingHTTP(run)
    if hasReachedSystem { context.probes.noteSuccess() }
    return result
  }

  // MARK: Checks

  /// Runs the checks that are due, with at most one probe, so that other mounts get their turn.
  /// - Returns: when the next one is due.
  func check(now: Timestamp) throws -> Timestamp? {
    // A failure here must not prevent the probes.
    let credentials = Result { try context.probes.checking { try engine.checkCredentials(now: now) } }
    try resumeFaults(now: now)
    if isRoundDue(now: now) { for name in try engine.systems() { context.probes.request(name, isUrgent: true) } }
    if let name = context.probes.schedule.withLock({ $0.firstDue(at: now) }) { try probe(name) }
    return [try credentials.get(), context.probes.schedule.withLock { $0.next }, nextRound.withLock { $0 }].compactMap(
      \.self
    ).min()
  }

  /// Repeats the check that has found a problem, even with a refused password.
  /// - Returns: false if no check can end the problem.
  func checkAgain(_ problem: EngineProblem) throws -> Bool {
    switch problem.kind {
    case .connection, .probe:
      try resumeFaults(now: context.clock.now())
      try engine.permitOneLogin(to: problem.name)
      try probe(problem.name)
    case .refused, .inconclusive, .outdated:
      try context.probes.checking { try engine.checkCredential(named: problem.name) }
    default: return false
    }
    return true
  }

  private func resumeFaults(now: Timestamp) throws {
    for (name, fault) in try faults.all()
    where !context.probes.schedule.withLock({ $0.resume(fault, of: name, now: now) }) {
      try end(fault, of: name)
    }
  }

  private func probe(_ name: String) throws {
    context.probes.schedule.withLock { $0.begin(name) }
    // A result counts only once it is stored.
    var stored = ProbeResult.unknown
    defer { context.probes.reschedule { $0.finish(name, with: stored, now: $1) } }
    let result = try context.probes.checking { try engine.probe(name, now: context.clock.now()) }
    if let fault = context.probes.schedule.withLock({ $0.fault(of: name, after: result) }) {
      if case .fails(let reason) = result { try faults.put(fault, of: name, reason: reason) }
    } else {
      for fault in ProbeSchedule.Fault.allCases { try end(fault, of: name) }
    }
    stored = result
  }

  private func end(_ fault: ProbeSchedule.Fault, of name: String) throws {
    guard try faults.delete(fault, of: name) else { return }
    let now = context.clock.now()
    roles.noteEndOfOutage()
    engine.resumeWork(now: now)
    context.requestWork(now)
  }

  private func isRoundDue(now: Timestamp) -> Bool {
    guard context.verifiesCredentials else { return false }
    return nextRound.withLock { next in
      let isDue = next.map { $0 <= now } == true
      if isDue || next?.isAhead(of: now + Self.interval) != false { next = now + Self.interval }
      return isDue
    }
  }

  // MARK: Problems

  /// Adds the failing systems and roles to the engine's own problems, and marks those that a system may have caused.
  func problems(with others: [EngineProblem]) throws -> [EngineProblem] {
    let schedule = context.probes.schedule.withLock { $0 }
    let failures: [EngineProblem] = try faults.all().compactMap { name, fault in
      if schedule.hasEnded(fault, of: name) { return nil }
      return try faults.reason(for: fault, of: name).map {
        EngineProblem(fault == .confirmed ? .connection : .probe, of: name, error: $0)
      }
    }
    let now = context.clock.now()
    return try failures
      + (others + roles.problems()).map { problem in
        guard [.rotation, .unchecked, .role].contains(problem.kind) else { return problem }
        let system = (try? engine.system(ofRole: problem.name)) ?? ProbeRequests.onlySystem
        var problem = problem
        problem.isConsequence =
          problem.kind != .role && schedule.isSuspect(system, now: now)
          || failures.contains { $0.kind == .connection && $0.name == system }
        return problem
      }
  }
}
