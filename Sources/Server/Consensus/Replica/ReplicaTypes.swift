internal import Primitives

/// A monotonic time.
package typealias Milliseconds = UInt64

/// A read that waits for a confirmation. The caller chooses the number.
package typealias ReadID = UInt64

package struct ReplicaSettings: Sendable {
  package var heartbeat: Milliseconds = 100
  /// Candidates try again after this time to twice this time. Followers that know no leader begin so early, too.
  package var electionTimeout: Milliseconds = 300
  /// How long nodes tolerate silence between them and a leader, so that a disk or processor that stalls for two seconds
  /// does not change the leader.
  package var leaderTimeout: Milliseconds = 2300
  /// Followers add up to this time, so that they do not all begin at once.
  package var leaderTimeoutSpread: Milliseconds = 200
  /// How long a leader refuses writes while it waits for a successor. A longer `leaderTimeout` must not prolong that.
  package var handoverTimeout: Milliseconds = 4600
  package var entriesInFlight = 4096
  package var messageBytes = 1 << 20
  package var memoryBytes = 4 << 20

  package init() {}

  /// After this time without progress, a leader gives way to nodes that can make some.
  var stallTimeout: Milliseconds { leaderTimeout + 1200 }
  /// After this time without a commit, callers no longer wait for one.
  var commitTimeout: Milliseconds { max(15_000, 3 * leaderTimeout) }
}

/// Why a leader takes no entries.
package enum Obstacle: Sendable {
  /// Its own disk is full, or those of voters that a majority needs.
  case full
  /// It has committed nothing for a long time.
  case stalled
}

/// What keeps a node from its work.
package struct ReplicaCondition: Sendable, Equatable {
  /// Nil while the disk works.
  package var blockedDisk: DiskState?
  package var obstacle: Obstacle?
  /// The node lacks entries that it has confirmed.
  package var hasLostEntries = false
  /// The leader waits for `Replica.resume`.
  package var isSuspended = false

  package init() {}
}

/// What a node of a cluster finds on its disk.
package struct SavedLog: Sendable {
  package var election: ElectionRecord
  /// Nil if the node has not joined a cluster yet.
  package var snapshot: SnapshotPoint?
  /// The terms of the entries that the log still has from before the snapshot, up to the snapshot's own one.
  package var terms: [UInt64]
  /// The entries after the snapshot.
  package var entries: [LogEntry]
  /// What the last `saveLoss` has stored.
  package var loss: LogPosition?

  package init(election: ElectionRecord, snapshot: SnapshotPoint?, terms: [UInt64] = [], entries: [LogEntry] = []) {
    self.election = election
    self.snapshot = snapshot
    self.terms = terms
    self.entries = entries
  }
}

/// What the caller of a replica has to do, in this order.
package enum ReplicaAction: Sendable, Equatable {
  /// Make the record durable, then call `saved`. The replica holds back all later actions until then.
  case save(ElectionRecord)
  /// Store up to which entry this node has to catch up, so that it still knows after a restart. Nil when it has.
  case saveLoss(LogPosition?)
  /// Write the entries to the log, then call `stored`. They replace existing ones from the first one's index on.
  case append([LogEntry])
  case send(PeerMessage, to: NodeID)
  /// Read `count` entries after `message.previous` from the log, and send them as `AppendEntries.split` says. Drop the
  /// message if `isLeading(message.term)` is false by then.
  case sendStored(AppendEntries, count: Int, to: NodeID)
  /// These entries are committed, and durable on this node.
  case apply([LogEntry])
  /// This node is the leader, and has applied all earlier entries.
  case lead(term: UInt64)
  /// This node is no longer the leader, or the leader is another one.
  case follow(NodeID?)
  /// The reads see all writes that were acknowledged before `confirmRead`.
  case confirmed([ReadID])
  /// This node is no longer the leader. Ask the new one.
  case refused([ReadID])
  /// Fetch the state of this node, which contains at least the entries up to `index`. Then call `snapshotReceived` or
  /// `snapshotFailed`. Until then the own state and log stay as they are.
  case fetchSnapshot(from: NodeID, atLeast: UInt64)
  /// Replace the state and the log with the received snapshot. Then continue with a new replica, as after a restart.
  case install(SnapshotPoint)
  /// The received snapshot is not needed.
  case discardSnapshot
}
