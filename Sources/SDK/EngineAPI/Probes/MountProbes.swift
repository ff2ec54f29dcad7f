internal import Primitives
internal import StorageAPI
internal import Synchronization

/// Runs the probes of one mount, and stores their failures, so that only a successful probe ends one.
final class MountProbes: Sendable {
  /// The last error of each failing system.
  private static let folder: String = "connection-failures/"
  /// Systems that no client uses at the moment are probed this often.
  private static let interval: TimeSpan = .hours(1)

  let trials: RoleTrials
  private let engine: any ProbedEngine
  private let context: MountContext
  private let nextRound: Locked<Timestamp?> = Locked(nil)

  init(_ engine: any ProbedEngine) {
    self.engine = engine
    context = engine.context
    trials = RoleTrials(engine)
    context.probes.isServed.store(true, ordering: .relaxed)
  }

  /// Runs a request. A change of the mount's settings may have repaired a failure.
  func observe(_ call: Call, traits: RouteTraits, _ run: () throws -> Reply) throws -> Reply {
    if traits.contains(.issuesCredentials) { return try trials.observe(call, run) }
    let reply = try run()
    if call.operation.isWrite || call.operation == .delete, !traits.contains(.unauthenticated) {
      context.probes.reschedule { $0.retryFailing(now: $1) }
      trials.noteChange()
    }
    return reply
  }

  /// Runs the probes that are due.
  func run(now: Timestamp) throws {
    let failing = StringSet(try context.storage.list(Self.folder))
    let regular = isRoundDue(now: now) ? try engine.systems() : []
    let due = context.probes.schedule.withLock { schedule in
      for name in failing { schedule.resume(failing: name, now: now) }
      return schedule.due(at: now)
    }
    for name in StringSet(due + regular).sorted() {
      var isFailing = failing.contains(name)
      defer {
        let end = context.clock.now()
        context.probes.schedule.withLock { [isFailing] in $0.finish(name, isFailing: isFailing, now: end) }
      }
      switch try engine.probe(name, now: context.clock.now()) {
      case .unknown: break
      case .fails(let reason):
        let bytes = Array(reason.utf8.prefix(1000))
        if try context.storage.get(Self.folder + name)?.bytes != bytes {
          try context.storage.put(Self.folder + name, bytes)
        }
        isFailing = true
      case .works, .unused:
        guard isFailing else { break }
        try context.storage.delete(Self.folder + name)
        isFailing = false
        engine.resumeWork(now: now)
      }
    }
  }

  var next: Timestamp? {
    [context.probes.schedule.withLock { $0.next }, nextRound.withLock { $0 }, trials.next].compactMap(\.self).min()
  }

  private func isRoundDue(now: Timestamp) -> Bool {
    guard context.verifiesCredentials else { return false }
    return nextRound.withLock { next in
      let isDue = next.map { $0 <= now } == true
      if isDue || next?.isAhead(of: now + Self.interval) != false { next = now + Self.interval }
      return isDue
    }
  }

  func hasFailed(_ system: String) throws -> Bool { try context.storage.get(Self.folder + system) != nil }

  /// Adds the failing systems and roles to the engine's own problems, and marks those that a system may have caused.
  func problems(with others: [EngineProblem]) throws -> [EngineProblem] {
    let failures: [EngineProblem] = try context.storage.list(Self.folder).compactMap { name in
      try context.storage.get(Self.folder + name).map {
        EngineProblem(.connection, of: name, error: String(decoding: $0.bytes, as: UTF8.self))
      }
    }
    let schedule = context.probes.schedule.withLock { $0 }
    let now = context.clock.now()
    return try failures
      + (others + trials.problems()).map { problem in
        guard [.rotation, .unchecked, .role].contains(problem.kind) else { return problem }
        let system = (try? engine.system(ofRole: problem.name)) ?? ProbeRequests.onlySystem
        var problem = problem
        problem.isConsequence = schedule.isSuspect(system, now: now) || failures.contains { $0.name == system }
        return problem
      }
  }
}
