internal import Kernel
internal import Primitives
internal import StorageAPI

/// Since when changes have been waiting for a snapshot.
struct Unsaved: Sendable, Equatable {
  var oldest: Timestamp?
  /// The oldest of the changes that cannot be made again.
  var urgent: Timestamp?

  func merged(with other: Unsaved) -> Unsaved {
    Unsaved(
      oldest: [oldest, other.oldest].compactMap(\.self).min(), urgent: [urgent, other.urgent].compactMap(\.self).min())
  }
}

/// The changes that each schedule which follows changes has not saved yet.
final class UnsavedChanges: Sendable {
  private struct Follower {
    var waiting: Unsaved
    /// Those in the snapshot that is being stored.
    var saving: Unsaved = Unsaved()
  }

  private let clock: WallClock
  private let wake: @Sendable () -> Void
  private let followers: Locked<StringMap<Follower>> = Locked([:])
  private let counter: Locked<UInt64> = Locked(0)

  /// - Parameter wake: is called when a snapshot becomes due earlier. It must not wait.
  init(clock: WallClock, wake: @escaping @Sendable () -> Void) {
    self.clock = clock
    self.wake = wake
  }

  /// A schedule begins with everything unsaved: nothing tells what an earlier leader had left.
  func follow(_ schedule: String) {
    let now = clock.now()
    followers.withLock { $0[schedule] = $0[schedule] ?? Follower(waiting: Unsaved(oldest: now, urgent: now)) }
  }

  func forget(_ schedule: String) { followers.withLock { $0[schedule] = nil } }

  /// Nil if the schedule does not follow changes.
  func of(_ schedule: String) -> Unsaved? {
    followers.withLock { $0[schedule].map { $0.waiting.merged(with: $0.saving) } }
  }

  var schedules: [String] { followers.withLock { Array($0.keys) } }

  var schedulesWithChanges: [String] {
    followers.withLock { $0.filter { $0.value.waiting.merged(with: $0.value.saving).oldest != nil }.keys.sorted() }
  }

  private var isAnyWithoutUrgentChange: Bool { followers.withLock { $0.values.contains { $0.waiting.urgent == nil } } }

  /// Changes with each commit that `hurry` could make urgent. So a request can tell that it has stored nothing.
  var commits: UInt64 { counter.withLock { $0 } }

  func note(_ writes: [WriteBatch.Write]) {
    guard isAnyWithoutUrgentChange else { return }
    let urgency = ChangeUrgency(writes)
    if urgency == .bookkeeping { return }
    counter.withLock { $0 &+= 1 }
    change { unsaved, now in
      unsaved.oldest = unsaved.oldest ?? now
      if urgency == .urgent { unsaved.urgent = unsaved.urgent ?? now }
    }
  }

  /// Makes the waiting changes urgent, after a request that may have caused one of them.
  func hurry() {
    guard isAnyWithoutUrgentChange else { return }
    change { unsaved, now in if unsaved.oldest != nil { unsaved.urgent = unsaved.urgent ?? now } }
  }

  private func change(_ edit: (inout Unsaved, Timestamp) -> Void) {
    let now = clock.now()
    let hasChanged = followers.withLock { followers in
      var hasChanged = false
      for (name, var follower) in followers {
        let before = follower.waiting
        edit(&follower.waiting, now)
        if follower.waiting == before { continue }
        followers[name] = follower
        hasChanged = true
      }
      return hasChanged
    }
    if hasChanged { wake() }
  }

  /// Runs `body`, which takes and stores a snapshot. The changes so far count as saved unless it throws.
  func saving<R>(_ schedule: String, _ body: () throws -> R) rethrows -> R {
    followers.withLock { $0[schedule] = $0[schedule].map { Follower(waiting: Unsaved(), saving: $0.waiting) } }
    var isSaved = false
    defer {
      followers.withLock { [isSaved] in
        $0[schedule] = $0[schedule].map { Follower(waiting: isSaved ? $0.waiting : $0.waiting.merged(with: $0.saving)) }
      }
    }
    let result = try body()
    isSaved = true
    return result
  }
}
