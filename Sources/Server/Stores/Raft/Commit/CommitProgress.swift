internal import Primitives

/// Why the oldest commit of a node has been waiting for too long.
package enum CommitStall: Sendable, Equatable {
  /// A read or write of the data volume has not returned. A restart would not help.
  case disk
  /// The cluster cannot commit, for example because no majority responds.
  case quorum
  /// Neither the disk nor the cluster explains the wait, but they may have done so a moment ago.
  case unexplained
  /// Nothing has explained the wait for a long time, so the node itself is at fault, and only a restart helps.
  case stuck
}

/// Watches the oldest commit that waits, to tell a node that is stuck from one that waits for its disk or a quorum.
///
/// Commits are counted by the second in which they began, so the table has few entries however many of them wait. A
/// node counts as stuck only from the first observation of an unexplained wait. Otherwise, a process that was paused
/// would look stuck when it continues.
struct CommitProgress {
  /// A time on the monotonic clock, in seconds.
  typealias Second = UInt64

  static let stallTime: Second = 10
  static let stuckTime: Second = 20

  private var waiting: [Second: Int] = [:]
  private var diskCalls: Int = 0
  private var unexplainedSince: Second?

  mutating func beginCommit(at now: Second) { waiting[now, default: 0] += 1 }

  mutating func endCommit(begunAt start: Second) {
    if unexplainedSince != nil, start == waiting.keys.min() { unexplainedSince = nil }
    waiting[start] = waiting[start].flatMap { $0 > 1 ? $0 - 1 : nil }
  }

  mutating func beginDiskCall() { diskCalls += 1 }
  mutating func endDiskCall() { diskCalls -= 1 }

  /// Returns nil while commits end in time.
  /// - Parameter clusterObstacle: what the consensus algorithm is waiting for, if it knows of anything.
  mutating func observe(at now: Second, clusterObstacle: CommitStall?) -> CommitStall? {
    guard let oldest = waiting.keys.min(), now >= oldest + Self.stallTime else { return nil }
    if let cause = diskCalls > 0 ? .disk : clusterObstacle {
      unexplainedSince = nil
      return cause
    }
    let since = unexplainedSince ?? now
    unexplainedSince = since
    return now >= since + Self.stuckTime ? .stuck : .unexplained
  }
}
