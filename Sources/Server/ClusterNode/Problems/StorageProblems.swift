internal import Kernel

extension ClusterNode {
  /// The problems of the data and of its volume.
  var storageProblems: [NodeProblem] { [] }
}
