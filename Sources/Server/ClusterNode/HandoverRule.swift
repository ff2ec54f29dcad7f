internal import Consensus
internal import Kernel
internal import Primitives
internal import RaftStore
internal import ServerProblems

/// A leader with a problem gives way to a healthy voter, if there is one.
struct HandoverRule {
  private static let shortestPause = TimeSpan.seconds(10).nanoseconds
  private static let longestPause = TimeSpan.minutes(10).nanoseconds

  private var lastAttempt: Int64?
  /// It grows with each attempt, because a problem may go wherever the leadership goes.
  private var pause: Int64 = 0

  /// The names of the nodes to hand over to. Empty if the leader stays.
  /// - Parameter uptime: monotonic nanoseconds.
  mutating func successors(in view: ClusterView, now: Timestamp, uptime: Int64) -> [String] {
    let waited = lastAttempt.map { uptime - $0 } ?? .max
    guard waited >= pause else { return [] }
    let healthy = view.otherVoters(at: now) { !$0.isSealed && !$0.problems.contains(where: \.kind.makesUnhealthy) }
    if !healthy.isEmpty {
      pause = waited > 2 * Self.longestPause ? Self.shortestPause : min(2 * pause, Self.longestPause)
      lastAttempt = uptime
    }
    return healthy
  }
}

extension ClusterView {
  /// On the leader: the names of the other voters that have just reported something like this.
  func otherVoters(at now: Timestamp, reporting isMatch: (Report) -> Bool) -> [String] {
    members.filter { member in
      guard member.isVoter, !member.isLeader, let report = member.report, let received = report.received else {
        return false
      }
      // Nodes report twice a second.
      return (now - received).nanoseconds.magnitude < 2_000_000_000 && isMatch(report)
    }.map(\.name)
  }

  /// On the leader: whether no majority is left without the other voters whose volumes are full.
  func isMajorityFull(at now: Timestamp) -> Bool {
    let full = otherVoters(at: now) { $0.problems.contains { $0.kind == .volumeFull } }.count
    return full > 0 && 2 * full >= members.filter(\.isVoter).count
  }
}

extension ClusterNode {
  func giveWayIfUnhealthy() {
    guard let cluster = store.clusterStatus else { return }
    let problem = (node?.problems ?? problems).first(where: \.kind.makesUnhealthy)
    store.setReluctant(problem != nil)
    store.setMajorityFull(cluster.isLeading && status.isMajorityFull(at: clock.now()))
    // If nothing is committed, the replica knows better whether another node could lead.
    guard let problem, cluster.isLeading, cluster.condition == ReplicaCondition() else { return }
    let view = status
    let now = clock.now()
    let uptime = Int64(clamping: WallClock.monotonicNanoseconds())
    let names = handoverRule.withLock { $0.successors(in: view, now: now, uptime: uptime) }
    guard !names.isEmpty else { return }
    log.warn("handing the leadership over to a healthy node", [("cause", problem.cause)])
    try? store.handOver(to: cluster.configuration.members.filter { names.contains($0.name) }.map(\.id))
  }
}
