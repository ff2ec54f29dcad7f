internal import EngineAPI
internal import Leases
package import Primitives
package import ServerProblems

/// The problem checks that the leader runs for the whole cluster. Below the root namespace, they look only at mounts.
extension Node {
  /// How long a new leader keeps the problems of secrets engines, such as failed rotations, that it took over from the
  /// previous leader. Its own engines and its periodic scan of the stored data have not covered everything yet, so it
  /// cannot tell that a problem has ended.
  private static let settlingTime: TimeSpan = .minutes(1)

  private static let maxFailedLeases: Int = 200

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
      problemList.run(.snapshots) { try state.backups.finding(now: now) }
      problemList.run(.engines) { try engineProblems(state, now: now) }
      problemList.run(.leases) { try leaseProblems(state) }
      if let finding = gauges.collection.takeFinding() { problemList.run(.census) { finding } }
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
      state.backups.lookForLastSnapshots()
    }
    examineCluster()
  }

  /// Counts the stored data again if a message waits for that, because the last count may be a minute old.
  package func confirmProblems(olderThan delay: TimeSpan) {
    if problemList.awaits(.census, delay: delay) { gauges.collection.expedite() }
  }

  /// Records what the Kubernetes cluster shows of the delivery of secrets. Only the leader keeps it.
  /// - Parameter frozenSecrets: nil if they are not known.
  package func recordDelivery(_ finding: ProblemLedger.Finding, frozenSecrets: [String]?) {
    problemList.examination.withLock { _ in
      guard let state, state.gate.enter() else { return }
      defer { state.gate.leave() }
      problemList.follow(state)
      if let frozenSecrets { state.frozenSecrets.noteFrozenInCluster(frozenSecrets) }
      problemList.run(.delivery) { finding }
    }
  }

  /// The mounts of the root namespace whose other system fails.
  package var failingMounts: [(path: String, type: String)] {
    problemList.problems { $0 == .engines }.filter { $0.kind == .connectionFailed }
      .compactMap { state?.rootNamespace.mounts.resolve($0.subject)?.mount.entry }.map { ($0.requestPath, $0.type) }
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

  private func keyProblems(_ state: ActiveState) -> [ServerProblem] {
    wrapping.lastReport.warnings + state.emergencyAccess.problems(now: composition.clock.now())
  }

  private func leaseProblems(_ state: ActiveState) throws -> ProblemLedger.Finding {
    var problems: [ServerProblem] = []
    var cutKinds: Set<ProblemKind> = []
    let leases = NamespaceLeases(state.leases, in: .root)
    let failingPaths = StringSet(failingMounts.map(\.path))
    for (failure, kind) in [(FailureState.irrevocable, ProblemKind.leasesIrrevocable), (.retrying, .leasesRetrying)] {
      let failed = try leases.failed(failure, limit: Self.maxFailedLeases)
      if failed.count == Self.maxFailedLeases { cutKinds.insert(kind) }
      var mounts: StringSet = []
      for lease in failed where mounts.insert(lease.mountPath).inserted {
        let cause = "\(kind.summary), for example of \(lease.mountPath): \(lease.failure)"
        var problem = ServerProblem(kind, cause, of: lease.mountPath)
        problem.isConsequence = kind == .leasesRetrying && failingPaths.contains(lease.mountPath)
        problems.append(problem)
      }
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
    return .limited(problems) { [cutKinds] in !cutKinds.contains($0.kind) }
  }

  private func engineProblems(_ state: ActiveState, now: Timestamp) throws -> ProblemLedger.Finding {
    let tenants = state.tenantProblems.examine(state.namespaces)
    let ofAuditDevices = state.audit.all.flatMap(\.contradictionProblems)
    let problems = try state.rootNamespace.mountProblems() + tenants.problems + ofAuditDevices
    let isTakenOver = problemList.problems { $0 == .engines }.contains {
      $0.since.map { $0 < state.since } == true
    }
    let isSettling = isTakenOver && now >= state.since && now - state.since < Self.settlingTime
    let cutMounts = problems.filter { $0.kind == .problemsOmitted }.map(\.subject)
    return .limited(problems) { problem in
      // Engines store these kinds, so their absence is certain.
      let isCertain =
        !isSettling || [.connectionFailed, .probeFailed, .roleFailing, .credentialRefused].contains(problem.kind)
      return tenants.isComplete && isCertain && !cutMounts.contains { problem.subject.hasPrefix($0) }
    }
  }
}
