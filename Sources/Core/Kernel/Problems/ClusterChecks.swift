internal import EngineAPI
internal import Leases
internal import Primitives
internal import ServerProblems

/// The problem checks that the leader runs for the whole cluster. Below the root namespace, they look only at mounts.
extension Node {
  /// How long a new leader keeps the problems of secrets engines, such as failed rotations, that it took over from the
  /// previous leader. Its own engines and its periodic scan of the stored data have not covered everything yet, so it
  /// cannot tell that a problem has ended.
  private static let settlingTime: TimeSpan = .minutes(1)

  /// Runs the leader's checks for problems of the cluster. They read the storage, but call no other system. The server
  /// calls this every few seconds.
  package func examineCluster() {
    problemList.examination.withLock { _ in
      guard let state, state.gate.enter() else { return problemList.follow(nil) }
      defer { state.gate.leave() }
      problemList.follow(state)
      let now = composition.clock.now()
      problemList.run(.members) { memberProblems(state, now: now) }
      problemList.run(.keys) { wrapping.lastReport.checked == nil ? .partial([]) : .complete(keyProblems(state)) }
      problemList.run(.snapshots) { .complete(try state.snapshotScheduler.problems(now: now)) }
      problemList.run(.leases) { .complete(try leaseProblems(state)) }
      problemList.run(.census) { gauges.collection.finding }
      problemList.run(.engines) { try engineProblems(state, now: now) }
      problemList.run(.watchers) { try state.watchers.finding(now: now) }
      problemList.run(.restore) { .complete(try state.lastRestore.get()?.problems ?? []) }
      problemList.run(.frozenSecrets) { state.frozenSecrets.finding(now: now) }
    }
  }

  /// Tries the seals and the snapshot folders now, which otherwise happens only now and then, and updates the list of
  /// problems. It waits at most five seconds for them.
  package func examineOtherSystems(_ state: ActiveState) {
    state.systemsCheck.run(atMost: .seconds(5)) { [wrapping] in
      wrapping.checkSeals()
      state.snapshotScheduler.lookForLastSnapshots()
    }
    examineCluster()
  }

  /// Stores the list of problems if it has changed, so that it survives a restart or a change of the leader. The caller
  /// repeats this regularly, from a thread that may block.
  package func storeProblems() {
    let state = state
    guard let state, state.gate.enter() else { return problemList.store(nil) }
    defer { state.gate.leave() }
    problemList.store(state)
  }

  private func memberProblems(_ state: ActiveState, now: Timestamp) -> ProblemLedger.Finding {
    guard let view = composition.cluster?.status else { return .complete([]) }
    let settings = AutopilotSettings(state.autopilot.value)
    return .complete(AutopilotState(view, settings, leaderSince: state.since, now: now).problemsOfStandbys)
  }

  /// Returns the problems with seals, unseal keys and emergency access. Their causes are public, because the status
  /// shows the same texts as warnings.
  func keyProblems(_ state: ActiveState) -> [ServerProblem] {
    let kind: ProblemKind = sealStore.health.contains { $0.failingSince != nil } ? .sealFailing : .keys
    return wrapping.lastReport.warnings.map { ServerProblem(kind, $0) }
      + state.emergencyAccess.warnings(now: composition.clock.now()).map { ServerProblem(.emergencyAccess, $0) }
  }

  private func leaseProblems(_ state: ActiveState) throws -> [ServerProblem] {
    var problems: [ServerProblem] = []
    let leases = NamespaceLeases(state.leases, in: .root)
    for (failure, kind) in [(FailureState.irrevocable, ProblemKind.leasesIrrevocable), (.retrying, .leasesRetrying)] {
      guard let lease = try leases.failed(failure, limit: 1).first else { continue }
      problems.append(ServerProblem(kind, "\(kind.summary), for example of \(lease.mountPath): \(lease.failure)"))
    }
    for name in state.leaseCounts.rules.map(\.name) {
      guard let (rule, count) = state.leaseCounts.rule(name), count >= rule.maxLeases - rule.maxLeases / 10 else {
        continue
      }
      let isFull: Bool = count >= rule.maxLeases
      let cause = "the quota \(name) has \(count) of \(rule.maxLeases) leases"
      problems.append(
        ServerProblem(
          isFull ? .leaseQuotaFull : .leaseQuotaLow, isFull ? cause + ", so it refuses new ones" : cause, of: name))
    }
    return problems
  }

  private func engineProblems(_ state: ActiveState, now: Timestamp) throws -> ProblemLedger.Finding {
    let tenants = state.tenantProblems.examine(state.namespaces)
    let problems = try state.rootNamespace.mountProblems() + tenants.problems
    let isTakenOver = problemList.problems { $0 == .engines }.contains {
      $0.since.map { $0 < state.since } == true
    }
    return !tenants.isComplete || isTakenOver && now >= state.since && now - state.since < Self.settlingTime
      ? .partial(problems) : .complete(problems)
  }
}
