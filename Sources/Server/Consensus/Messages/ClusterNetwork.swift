internal import Primitives

/// How a node reaches the other nodes of its cluster.
package protocol ClusterNetwork: Sendable {
  /// Queues a message, which can get lost. Never waits.
  func send(_ envelope: Envelope, to member: Member)

  /// Sends the queued messages, those for one node together. Never waits, but makes system calls.
  func flush()

  /// Fetches the whole state of a node, and passes it on while it arrives. Waits until `receive` returns false, the
  /// state is complete, or the connection breaks.
  func fetchState(from member: Member, receive: (ArraySlice<UInt8>) -> Bool)
}

/// What a node knows about its cluster.
package struct ClusterStatus: Sendable, Equatable {
  /// The own node.
  package var id: NodeID
  /// True if this node is the leader and has applied all earlier changes.
  package var isLeading = false
  package var term: UInt64 = 0
  /// Nil while there is no leader.
  package var leader: NodeID?
  package var configuration = ClusterConfiguration([])
  package var condition = ReplicaCondition()
  /// Why this node has stopped. Nil while it works.
  package var failure: String?

  package init(id: NodeID) { self.id = id }
}
