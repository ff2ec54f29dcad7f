internal import Primitives

/// A node of a cluster. Each data folder has a random one, so a node with an emptied folder is a new one.
package typealias NodeID = UInt64

/// The newest term that this node knows, and its vote in it. A node that forgot them could vote twice in one term, and
/// two leaders could write different entries to the same place of the log.
package struct ElectionRecord: Sendable, Equatable {
  package var term: UInt64
  /// The node that got this node's vote. 0 if there is none.
  package var vote: NodeID

  package init(term: UInt64 = 0, vote: NodeID = 0) {
    self.term = term
    self.vote = vote
  }
}
