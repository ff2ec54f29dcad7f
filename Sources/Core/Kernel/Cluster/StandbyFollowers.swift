internal import Barrier
internal import Primitives
internal import StorageAPI

/// Passes the leader's changes on to the states from which a standby reads.
final class StandbyFollowers: Sendable {
  private struct Followers {
    var reads: StandbyReads?
    /// Of the state that is being created.
    var next: ChangeFollower?
    /// What has been logged already.
    var failure = ""
    /// The last encrypted root keys that the leader has stored.
    var rootKeys: [[UInt8]] = []
  }

  private static let maximumRootKeys = 8

  private let followers: Locked<Followers> = Locked(Followers())

  func follow(_ change: StoreChange) {
    if case .writes(let writes, _) = change, let rootKey = Barrier.encryptedRootKey(in: writes) {
      followers.withLock { $0.rootKeys = $0.rootKeys.suffix(Self.maximumRootKeys - 1) + [rootKey] }
    }
    let (current, next) = followers.withLock { ($0.reads?.follower, $0.next) }
    current?.follow(change)
    next?.follow(change)
  }

  /// Nil while this node cannot serve reads as a standby.
  var reads: StandbyReads? { followers.withLock { $0.reads } }

  var rootKeys: [[UInt8]] { followers.withLock { $0.rootKeys } }

  /// Sets the follower of the state that is being created, so that it misses no change.
  func setNext(_ follower: ChangeFollower?) { followers.withLock { $0.next = follower } }

  /// - Returns: false if the last attempt to create a state failed for the same reason.
  func noteFailure(_ text: String) -> Bool {
    followers.withLock { followers in
      defer { followers.failure = text }
      return followers.failure != text
    }
  }

  /// The caller must hold `Lifecycle.mutex`.
  func serve(_ reads: StandbyReads) {
    followers.withLock { followers in
      followers.reads = reads
      followers.failure = ""
    }
  }

  /// The caller must hold `Lifecycle.mutex`.
  func closeReads() {
    let reads = followers.withLock { followers in
      defer { followers.reads = nil }
      return followers.reads
    }
    reads?.close()
  }
}
