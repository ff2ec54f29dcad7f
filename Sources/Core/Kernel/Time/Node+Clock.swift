extension Node {
  /// What the node knows about its clock from its own data.
  var clockProblems: [NodeProblem] { [] }
}
