internal import Kernel
internal import Primitives
internal import RaftStore
internal import ServerProblems

extension ClusterNode {
  /// The problems of the data and of its volume.
  var storageProblems: [ServerProblem] {
    var problems = (store.damage ?? store.deletion).map { [ServerProblem(.damaged, $0)] } ?? []
    if let failure = store.failure { problems.append(ServerProblem(.stopped, failure)) }
    problems += stallProblems
    guard store.isVolumeFull || store.isVolumeLow else { return problems }
    let space = store.volumeSpace.map { " (\($0.free >> 20) of \($0.size >> 20) MiB are free)" } ?? ""
    let advice = "enlarge the volume, or delete secrets or other files"
    problems.append(
      store.isVolumeFull
        ? ServerProblem(.volumeFull, "the data volume is full\(space), so this node only takes deletions: \(advice)")
        : ServerProblem(.volumeLow, "the data volume is nearly full\(space): \(advice)"))
    return problems
  }

  /// The problems of a node whose oldest commit has been waiting for too long. A node that is stuck also counts as
  /// stopped, which makes liveness probes restart it.
  private var stallProblems: [ServerProblem] {
    switch store.stall {
    // `consensusProblems` reports what the cluster knows of.
    case nil, .quorum: []
    case .disk: store.clusterStatus?.condition.blockedDisk == nil ? [.stalledDisk] : []
    case .unexplained: [Self.waitingCommit]
    case .stuck:
      [
        Self.waitingCommit,
        ServerProblem(.stopped, "the node is stuck: a commit waits neither for a disk nor a quorum"),
      ]
    }
  }

  private static let waitingCommit: ServerProblem = ServerProblem(.stalled, "a commit has been waiting for seconds")
}

extension ServerProblem {
  static let stalledDisk: ServerProblem = ServerProblem(
    .stalled, "the data volume has not completed a write for seconds")
}
