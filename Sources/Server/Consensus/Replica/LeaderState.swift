internal import Primitives

/// What a leader knows about its term.
struct LeaderState {
  /// What a member has last told the leader.
  struct Follower {
    /// Nil if its process has ended since.
    var lastResponse: Milliseconds?
    var mayLead = false
    var isReluctant = false
    var disk = DiskState.busy
    /// Set until it has stored again what it had confirmed.
    var loss: LossNotice?
  }

  var isLeading = false
  /// The first entry of the term. Earlier terms' entries are committed with it, and only then is the state complete.
  var barrier: UInt64 = 0
  var isReady = false
  var followers: [NodeID: Follower] = [:]

  /// When to stop the attempt to hand leadership over.
  var handoverEnd: Milliseconds?
  /// The nodes that may take over. Nil for all.
  var successors: [NodeID]?

  var obstacle: Obstacle?
  /// Callers no longer wait for entries that can still be committed.
  var hasGivenUp = false
  var isSuspended = false
  var applying = StallTimer()
  /// Runs while a majority of the other voters waits for entries that do not reach it.
  var sending = StallTimer()
}
