internal import Primitives
package import StorageAPI

/// The settings of the stanza `storage "raft"`.
package struct RaftStoreSettings: Sendable {
  /// Gets the value of `WallClock.monotonicNanoseconds()` at which a sync began. It must not wait.
  package typealias SyncObserver = @Sendable (_ start: UInt64) -> Void

  /// The folder with the log, the state database and the lock. The store creates it, but not its parent.
  package var folder: String
  package var nodeID: String
  /// The maximum number of entries that are only in the log. It limits how many entries a start has to replay. Without
  /// it, changes reach the state database after a second, or earlier if they exceed 16 MiB.
  package var snapshotThreshold = Int.max
  /// The number of entries that stay in the log after they are in the state database, for followers that are behind.
  package var trailingLogs = 10_000
  /// The largest value in bytes.
  package var maxEntrySize = 1 << 20
  /// The size of the changes in memory at which writers wait until the state database has them.
  package var maxPendingBytes: Int = 32 << 20
  /// Called after each sync of the log, on leaders and followers.
  package var observeSync: SyncObserver?
  /// For a server: keep a reserve on the volume, return unused space, and look for damage in the background. Commands
  /// must not create such files, because they often run as another user.
  package var maintainsFolder = false

  package init(folder: String, nodeID: String) {
    self.folder = folder
    self.nodeID = nodeID
  }
}

package struct RaftStoreStatus: Sendable, Equatable {
  /// The last entry that is durable on a majority of the voters.
  package var committedIndex: CommitIndex
  /// The last entry that reads can see.
  package var appliedIndex: CommitIndex
  /// The last entry in the state database. The log no longer needs it.
  package var stateIndex: CommitIndex
  package var term: UInt64
  package var nodeID: String
  package var leaderID: String?
  package var voters: [String]
}

/// Totals since the store was opened. Times are in nanoseconds.
package struct RaftStoreStatistics: Sendable, Equatable {
  package var gets: UInt64 = 0
  package var lists: UInt64 = 0
  /// Durable batches, conflicts, and other failures.
  package var commits: UInt64 = 0
  package var conflicts: UInt64 = 0
  package var failures: UInt64 = 0
  /// The sum over all batches, from the call to the outcome.
  package var commitNanoseconds: UInt64 = 0
  /// Groups of batches. Each needs one write and one sync of the log.
  package var groups: UInt64 = 0
  package var groupNanoseconds: UInt64 = 0
  package var loggedBytes: UInt64 = 0
  /// Steps of the state database.
  package var flushes: UInt64 = 0
  package var flushNanoseconds: UInt64 = 0
  package var flushFailures: UInt64 = 0
}
