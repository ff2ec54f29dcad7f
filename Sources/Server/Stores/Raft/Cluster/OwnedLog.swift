internal import Primitives

/// What only one thread at a time uses: the leader of a commit, or the `LogWorker` of a cluster's node.
final class OwnedLog: @unchecked Sendable {
  // Unchecked because only one thread at a time uses it.
  var segments: SegmentLog
  let election: ElectionFile

  init(_ segments: SegmentLog, _ election: ElectionFile) {
    self.segments = segments
    self.election = election
  }
}
