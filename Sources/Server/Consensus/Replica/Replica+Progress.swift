internal import Primitives

/// Raft replaces a leader that is silent. These rules deal with nodes that respond, but store or commit nothing.
extension Replica {
  struct Health {
    var isFull = false
    var storing = StallTimer()
    var nextWatch: Milliseconds = 0
    /// When this node last got or lost a leader.
    var leaderChange: Milliseconds = 0
    /// Until then, this node begins no election.
    var abstentionEnd: Milliseconds = 0
  }

  package var condition: ReplicaCondition {
    var condition = ReplicaCondition()
    if case let disk = disk, disk.isBlocked { condition.blockedDisk = disk }
    condition.obstacle = leaderState.obstacle
    condition.hasLostEntries = loss != nil
    condition.isSuspended = leaderState.isSuspended
    return condition
  }

  private var isWriting: Bool { isSaving || core.lastStored < core.lastIndex }

  var disk: DiskState {
    if health.isFull { return .full }
    if isWriting { return health.storing.waited >= settings.stallTimeout ? .stalled : .busy }
    return snapshotSource == nil ? .idle : .busy
  }

  /// A write waits for space, or no longer does.
  package func setFull(_ isFull: Bool, at now: Milliseconds) throws(ConsensusError) {
    health.isFull = isFull
    try watchProgress(at: now, isUrgent: true)
  }

  func describingThisNode(_ result: AppendResult) -> AppendResult {
    var result = result
    result.mayLead = isEligible
    result.isReluctant = isReluctant
    result.disk = disk
    return result
  }

  // MARK: On the leader

  func note(_ result: AppendResult, from member: NodeID, at now: Milliseconds) {
    var follower = leaderState.followers[member] ?? LeaderState.Follower()
    if follower.disk.isBlocked != result.disk.isBlocked { health.nextWatch = 0 }
    follower.lastResponse = now
    follower.mayLead = result.mayLead
    follower.isReluctant = result.isReluctant
    follower.disk = result.disk
    leaderState.followers[member] = follower
  }

  /// Whether the member responds and can store entries.
  func isWorking(_ member: NodeID, at now: Milliseconds) -> Bool {
    if member == id { return !disk.isBlocked }
    guard let follower = leaderState.followers[member], let response = follower.lastResponse else { return false }
    return now < response + settings.leaderTimeout && !follower.disk.isBlocked
  }

  func hasWorkingMajority(_ configuration: ClusterConfiguration, at now: Milliseconds) -> Bool {
    let voters = configuration.voters
    return voters.filter { isWorking($0, at: now) }.count > voters.count / 2
  }

  /// - Parameter isUrgent: false for the frequent events, of which only one in a heartbeat has an effect.
  func watchProgress(at now: Milliseconds, isUrgent: Bool = false) throws(ConsensusError) {
    guard isUrgent || now >= health.nextWatch else { return }
    health.nextWatch = now + settings.heartbeat
    health.storing.note(done: core.lastStored, isWaiting: isWriting, at: now)
    guard leaderState.isLeading else { return }
    leaderState.applying.note(done: applied.index, isWaiting: applied.index < core.lastIndex, at: now)
    let voters = configuration.voters
    let isAnyFull = voters.contains { leaderState.followers[$0]?.disk == .full }
    if disk == .full || (isAnyFull && !hasWorkingMajority(configuration, at: now)) {
      leaderState.obstacle = .full
    } else {
      leaderState.obstacle = leaderState.applying.waited >= settings.commitTimeout ? .stalled : nil
    }
    if disk.isBlocked, !confirmedReads.isEmpty {
      // They wait for entries that this node cannot store.
      emit(.refused(confirmedReads.flatMap(\.reads)))
      confirmedReads = []
    }
    try giveWayIfStalled(voters, at: now)
  }

  /// A leader stays if the others can do no better. It still serves reads then.
  private func giveWayIfStalled(_ voters: [NodeID], at now: Milliseconds) throws(ConsensusError) {
    let idle = voters.filter { leaderState.followers[$0]?.disk == .idle && isWorking($0, at: now) }
    let isUnheard = core.commitIndex < core.lastIndex && idle.count > voters.count / 2
    leaderState.sending.note(done: core.commitIndex, isWaiting: isUnheard, at: now)
    guard !candidates.isEmpty else { return }
    if leaderState.sending.waited >= settings.stallTimeout {
      // With the longest log, this node would win the next election.
      try resign(for: 2 * settings.leaderTimeout, at: now)
    } else if disk.isBlocked, core.commitIndex > core.lastStored, leaderState.handoverEnd == nil {
      // The others have just committed an entry without this node.
      try handOver(at: now)
    }
  }

  // MARK: Entries that nobody waits for

  /// Callers have been told that the outcome of their entries is unknown. If those are committed later, what the
  /// callers keep in memory is out of date. So the leader then stops serving, as if another node led, until `resume`.
  package func giveUp() { leaderState.hasGivenUp = leaderState.isLeading && applied.index < core.lastIndex }

  func suspend() {
    leaderState.hasGivenUp = applied.index < core.lastIndex
    leaderState.isSuspended = true
    leaderState.isReady = false
    emit(.follow(id))
  }

  /// The caller has dropped what it kept in memory.
  package func resume() {
    guard leaderState.isSuspended else { return }
    leaderState.isSuspended = false
    becomeReady()
  }
}
