internal import Consensus
internal import Primitives

/// Tells `CommitProgress` what the store is waiting for.
extension RaftStore {
  private static var now: CommitProgress.Second { WallClock.monotonicNanoseconds() / 1_000_000_000 }

  /// Why the oldest commit has been waiting for too long. Nil while commits end in time.
  package var stall: CommitStall? { stall(at: Self.now) }

  func stall(at now: CommitProgress.Second) -> CommitStall? {
    let condition = clusterStatus?.condition
    let obstacle: CommitStall? = condition?.blockedDisk != nil ? .disk : condition?.obstacle != nil ? .quorum : nil
    return progress.withLock { $0.observe(at: now, clusterObstacle: obstacle) }
  }

  /// Runs `body`, which waits for a commit.
  func awaitingCommit<R>(_ body: () -> R) -> R {
    let start = Self.now
    progress.withLock { $0.beginCommit(at: start) }
    defer { progress.withLock { $0.endCommit(begunAt: start) } }
    return body()
  }

  /// Runs `body`, which may wait for the data volume. It must not wait for anything else, such as the commit queue,
  /// or a deadlock would look like a slow disk.
  func usingDisk<R, E: Error>(_ body: () throws(E) -> R) throws(E) -> R {
    progress.withLock { $0.beginDiskCall() }
    defer { progress.withLock { $0.endDiskCall() } }
    return try body()
  }

  /// Runs `body`, which uses the disk, between two groups of commits. Nil if the store is closed.
  @discardableResult
  func exclusively<R>(_ body: () -> R) -> R? { queue.exclusively { usingDisk(body) } }
}
