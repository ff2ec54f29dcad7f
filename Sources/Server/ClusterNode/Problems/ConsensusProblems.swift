internal import Consensus
internal import Kernel
internal import Primitives
internal import RaftStore
internal import ServerProblems

extension ClusterNode {
  /// The problems of this node in its cluster.
  var consensusProblems: [ServerProblem] {
    guard let status = store.clusterStatus, !isRemoved else { return [] }
    if let failure = status.failure {
      return [ServerProblem(.stopped, "this node has left its cluster until it is restarted: \(failure)")]
    }
    let condition = status.condition
    var problems: [ServerProblem] = []
    if condition.hasLostEntries {
      problems.append(ServerProblem(.behind, "this node has lost changes that it had confirmed, and gets them again"))
    }
    if condition.blockedDisk == .full {
      // Otherwise, `storageProblems` says so.
      if !store.isVolumeFull { problems.append(ServerProblem(.volumeFull, "the data volume has no space for the log")) }
    } else if condition.blockedDisk == .stalled {
      problems.append(.stalledDisk)
    } else if let obstacle = condition.obstacle {
      let cause =
        obstacle == .full ? "the data volumes of other nodes are full" : "no majority of the nodes stores them"
      problems.append(ServerProblem(.stalled, "the cluster commits no changes: \(cause)"))
    }
    return problems
  }
}
