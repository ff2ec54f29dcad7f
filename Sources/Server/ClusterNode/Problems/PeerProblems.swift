internal import Kernel

extension ClusterNode {
  /// What the contact to the other members shows about this node.
  var peerProblems: [NodeProblem] { [] }
}
