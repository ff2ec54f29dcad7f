internal import Primitives
internal import StorageAPI
internal import Synchronization

/// Runs the probes of one mount, and stores their failures, so that only a success ends one.
final class MountProbes: Sendable {
  /// The last error of each failing system.
  private static let folder: String = "connection-failures/"
  /// Systems that no client uses at the moment are probed this often.
  private static let interval: TimeSpan = .hours(1)

  private let roles: FailingRoles
  private let engine: any ProbedEngine
  private let context: MountContext
  private let nextRound: Locked<Timestamp?> = Locked(nil)

  init(_ engine: any ProbedEngine) {
    self.engine = engine
    context = engine.context
    roles = FailingRoles(engine.context)
    context.probes.isServed.store(true, ordering: .relaxed)
  }

  // MARK: Requests

  /// Runs a request, and learns from its result. That result stands even if the lesson cannot be stored.
  func observe(_ call: Call, traits: RouteTraits, _ run: () throws -> Reply) throws -> Reply {
    if traits.contains(.issuesCredentials) { return try observeCredentials(call, run) }
    let (reply, hasReachedSystem) = try context.probes.watchingHTTP(run)
    if hasReachedSystem, case .login(let grant) = reply.content {
      context.probes.noteSuccess(engine.system(ofLogin: grant))
    }
    // A change of the mount's settings may have repaired a failure.
    if call.operation.isWrite || call.operation == .delete, !traits.contains(.unauthenticated) {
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
        engine.noteSuccess(system)
        try? roles.noteSuccess(of: role, call)
      }
      return reply
    } catch let error as EngineError where error.isBeyondClient {
      guard let system = try? engine.system(ofRole: role) else { throw error }
      context.probes.request(system)
      try? roles.noteFailure(of: role, in: system, call, error)
      throw error
    }
  }

  func observeRevocation<R>(_ run: () throws -> R) rethrows -> R {
    let (result, hasReachedSystem) = try context.probes.watchingHTTP(run)
    if hasReachedSystem { context.probes.noteSuccess() }
    return result
  }

  // MARK: Checks

  /// Runs the checks that are due, with at most one probe, so that other mounts get their turn.
  /// - Returns: when the next one is due.
  func check(now: Timestamp) throws -> Timestamp? {
    // A failure here must not prevent the probes.
    let credentials = Result { try checking { try engine.checkCredentials(now: now) } }
    for name in try context.storage.list(Self.folder)
    where !context.probes.schedule.withLock({ $0.resume(failing: name, now: now) }) {
      try endFailure(of: name)
    }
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
    case .connection:
      try engine.permitOneLogin(to: problem.name)
      try probe(problem.name)
    case .refused, .inconclusive, .outdated: try checking { try engine.checkCredential(named: problem.name) }
    default: return false
    }
    return true
  }

  private func checking<R>(_ body: () throws -> R) rethrows -> R {
    context.probes.runningChecks.wrappingAdd(1, ordering: .relaxed)
    defer { context.probes.runningChecks.wrappingSubtract(1, ordering: .relaxed) }
    return try body()
  }

  private func probe(_ name: String) throws {
    let stored = try context.storage.get(Self.folder + name)?.bytes
    var isFailing = stored != nil
    context.probes.schedule.withLock { $0.begin(name) }
    defer { context.probes.reschedule { $0.finish(name, isFailing: isFailing, now: $1) } }
    let result = try checking { try engine.probe(name, now: context.clock.now()) }
    switch context.probes.schedule.withLock({ $0.hasSucceeded(name) }) ? .works : result {
    case .unknown: break
    case .fails(let reason):
      let bytes = Array(reason.utf8.prefix(1000))
      if stored != bytes { try context.storage.put(Self.folder + name, bytes) }
      isFailing = true
    case .works, .unused:
      if isFailing { try endFailure(of: name) }
      isFailing = false
    }
  }

  private func endFailure(of name: String) throws {
    try context.storage.delete(Self.folder + name)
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
    let failing = try context.storage.list(Self.folder).filter { !schedule.hasSucceeded($0) }
    let failures: [EngineProblem] = try failing.compactMap { name in
      try context.storage.get(Self.folder + name).map {
        EngineProblem(.connection, of: name, error: String(decoding: $0.bytes, as: UTF8.self))
      }
    }
    let now = context.clock.now()
    return try failures
      + (others + roles.problems()).map { problem in
        guard [.rotation, .unchecked, .role].contains(problem.kind) else { return problem }
        let system = (try? engine.system(ofRole: problem.name)) ?? ProbeRequests.onlySystem
        var problem = problem
        problem.isConsequence =
          problem.kind != .role && schedule.isSuspect(system, now: now) || failures.contains { $0.name == system }
        return problem
      }
  }
}
