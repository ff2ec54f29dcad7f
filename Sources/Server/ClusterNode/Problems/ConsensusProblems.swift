internal import Kernel

extension ClusterNode {
  /// The problems of this node in its cluster.
  var consensusProblems: [NodeProblem] { [] }
}
