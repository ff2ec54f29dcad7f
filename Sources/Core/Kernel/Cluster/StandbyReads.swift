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

  init(_ context: NodeContext, _ cluster: any ClusterControl, rootKey: SecretBytes, follower: ChangeFollower) throws {
    self.cluster = cluster
    self.follower = follower
    store = ReadOnlyStore(context.composition.store)
    let barrier = try SealedBarrier(store: store, clock: context.composition.clock, random: context.composition.random)
      .unseal(rootKey: rootKey)
    state = try ActiveState(barrier: barrier, context: context)
    follower.connect(state)
  }

  /// Where a read begins.
  struct Mark {
    fileprivate let change: ChangeFollower.Mark
    fileprivate let refusals: Int
  }

  /// Call it before resolving a request.
  /// - Returns: the number of the tenants' changes that the state contains.
  func refresh() throws -> UInt64 { try follower.tenants.refresh(state.namespaces) }

  /// Waits until this node has every change that any node acknowledged before this call.
  /// - Returns: nil if the state is outdated, or the request was resolved with outdated tenants.
  func begin(resolvedAt refreshed: UInt64) throws -> Mark? {
    try cluster.confirmStandbyReads()
    guard let change = follower.mark(), follower.tenants.changes == refreshed else { return nil }
    try state.rootNamespace.identity.reloadInvalidated()
    return Mark(change: change, refusals: store.refusals)
  }

  /// True if nothing that the read relied on has changed meanwhile, and it did not try to write.
  func isValid(since mark: Mark) -> Bool {
    follower.isConsistent(since: mark.change, visible: cluster.appliedIndex) && store.refusals == mark.refusals
  }

  func close() { state.stop(leaving: 0, atMost: .seconds(1)) }
}
