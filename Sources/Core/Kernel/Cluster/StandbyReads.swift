internal import Barrier
internal import Primitives
internal import SecretMemory
internal import StorageAPI

/// What a standby serves reads from: the same parts as on the leader. They are never started and cannot write, so they
/// change nothing. `follower` keeps them up to date.
struct StandbyReads: Sendable {
  let state: ActiveState
  let follower: ChangeFollower
  private let store: ReadOnlyStore
  private let cluster: any ClusterControl

  init(_ node: Node, _ cluster: any ClusterControl, rootKey: SecretBytes, follower: ChangeFollower) throws {
    self.cluster = cluster
    self.follower = follower
    store = ReadOnlyStore(node.composition.store)
    let barrier = try SealedBarrier(store: store, clock: node.composition.clock, random: node.composition.random)
      .unseal(rootKey: rootKey)
    state = try ActiveState(barrier: barrier, node: node)
    follower.connect(state)
  }

  /// Where a read begins.
  struct Mark {
    fileprivate let change: ChangeFollower.Mark
    fileprivate let refusals: Int
  }

  /// Waits until this node has every change that any node acknowledged before this call.
  /// - Returns: nil if the state is outdated.
  func begin() throws -> Mark? {
    try cluster.confirmStandbyReads()
    guard let change = follower.mark() else { return nil }
    try state.rootNamespace.identity.reloadInvalidated()
    return Mark(change: change, refusals: store.refusals)
  }

  /// True if nothing that the read relied on has changed meanwhile, and it did not try to write.
  func isValid(since mark: Mark) -> Bool {
    follower.isConsistent(since: mark.change, visible: cluster.appliedIndex) && store.refusals == mark.refusals
  }

  func close() { state.stop(leaving: 0, atMost: .seconds(1)) }
}

extension Node {
  /// The states that follow the leader's changes.
  struct Followers {
    var reads: StandbyReads?
    /// Of the state that is being created.
    var next: ChangeFollower?
    /// What has been logged already.
    var failure = ""
    /// The last encrypted root keys that the leader has stored.
    var rootKeys: [[UInt8]] = []
  }

  private static let maximumRootKeys = 8

  func follow(_ change: StoreChange) {
    if case .writes(let writes, _) = change, let rootKey = Barrier.encryptedRootKey(in: writes) {
      followers.withLock { $0.rootKeys = $0.rootKeys.suffix(Self.maximumRootKeys - 1) + [rootKey] }
    }
    let (current, next) = followers.withLock { ($0.reads?.follower, $0.next) }
    current?.follow(change)
    next?.follow(change)
  }

  /// Nil while this node cannot serve reads as a standby.
  var standbyReads: StandbyReads? { followers.withLock { $0.reads } }

  /// Enables this standby to serve reads, or does so again after a change of mounts and the like. Until then, the leader
  /// serves them. Call it twice a second, from one thread.
  package func prepareStandbyReads() {
    guard let standby, let cluster = composition.cluster, cluster.allowsStandbyReads,
      standbyReads?.follower.isOutdated ?? true
    else { return }
    let follower = ChangeFollower(after: cluster.appliedIndex)
    followers.withLock { $0.next = follower }
    defer { followers.withLock { $0.next = nil } }
    do {
      // This can take long, so it must not delay a change of the leader.
      let reads = try StandbyReads(self, cluster, rootKey: standby.rootKey, follower: follower)
      try lifecycle.withTurn { (_) throws in
        guard self.standby === standby else { return reads.close() }
        // Two states must not write to the same audit log.
        closeStandbyReads()
        do { try reads.state.audit.load() } catch {
          reads.close()
          throw error
        }
        followers.withLock { followers in
          followers.reads = reads
          followers.failure = ""
        }
      }
    } catch {
      // A node that has just joined can still lack the keyring, and one that stops has closed its store.
      let text = (error as? BarrierError)?.description ?? (error as? StoreError)?.description ?? Failures.message(error)
      let isNew = followers.withLock { followers in
        defer { followers.failure = text }
        return followers.failure != text
      }
      if isNew { log.warn("this standby passes all reads on to the leader; will retry", [("error", text)]) }
    }
  }

  /// The caller must hold `lifecycle`.
  func closeStandbyReads() {
    let reads = followers.withLock { followers in
      defer { followers.reads = nil }
      return followers.reads
    }
    reads?.close()
  }
}
