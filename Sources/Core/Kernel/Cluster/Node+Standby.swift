internal import Barrier
internal import EngineAPI
package import JSONText
internal import Primitives
internal import SecretMemory
internal import StorageAPI

/// An unsealed node while another one is the leader. It keeps what it needs to take over.
package final class StandbyState: Sendable {
  package let cluster: ClusterIdentity
  let rootKey: SecretBytes
  /// Has the keys of the last known keyring, which lead to a root key that the leader has replaced.
  let barrier: Barrier

  init(cluster: ClusterIdentity, rootKey: SecretBytes, barrier: Barrier) {
    self.cluster = cluster
    self.rootKey = rootKey
    self.barrier = barrier
  }
}

extension Node {
  /// Takes over after this node has become the leader, or steps back after another one has. Call it after each change.
  package func followLeadership() {
    guard let cluster = composition.cluster, cluster.isLeading ? standby != nil : state != nil else { return }
    let hasFollowed = lifecycle.withTurn { _ in
      do {
        if cluster.isLeading {
          if let standby { try activate(rootKey: try presentRootKey(standby.barrier)) }
        } else if let state {
          try stepBack(state)
        }
        return true
      } catch BarrierError.wrongKey { sealWithoutRootKey() } catch {
        log.error("this node cannot follow the change of the leader yet", [("error", "\(error)")])
      }
      return false
    }
    // The cause may concern only this node, such as an audit device whose type is not allowed here.
    if !hasFollowed, cluster.isLeading, cluster.status.hasSuccessor { try? cluster.stepDown() }
  }

  /// The caller must hold `lifecycle`.
  private func stepBack(_ state: ActiveState) throws {
    // Requests go to the new leader from now on.
    try becomeStandby(rootKey: try presentRootKey(state.barrier))
    close(state, leaving: 0, atMost: .seconds(3))
    let leadership = composition.clock.now() - state.since
    composition.metrics.summary("vault.core.leadership_lost").observe(
      milliseconds: Double(leadership.nanoseconds) / 1_000_000)
    log.info("another node is the leader now")
  }

  /// The caller must hold `lifecycle`.
  func becomeStandby(rootKey: SecretBytes) throws {
    let barrier = try sealedBarrier.unseal(rootKey: rootKey)
    let identity = try ClusterIdentity.load(from: barrier)
    closeStandbyReads()
    setStandby(StandbyState(cluster: identity, rootKey: rootKey, barrier: barrier))
  }

  // MARK: Changes of the root key

  static let unsealingInterval = TimeSpan.seconds(5)

  /// The root key after changes by another leader.
  private func presentRootKey(_ barrier: Barrier) throws -> SecretBytes {
    try barrier.rootKeyAfterChanges(followers.withLock { $0.rootKeys }) ?? barrier.currentRootKey
  }

  /// Follows changes of the root key, which the leader makes. Seals a node that can no longer read the storage, for
  /// example because a snapshot of another cluster was restored. Call it every second.
  package func refreshStandby() {
    if standby != nil { lifecycle.withTurn { _ in followRootKey() } }
    unsealAgain()
    continueSealChange()
  }

  /// The caller must hold `lifecycle`.
  private func followRootKey() {
    guard let standby else { return }
    do {
      let changed = try standby.barrier.rootKeyAfterChanges(followers.withLock { $0.rootKeys })
      if let changed { try becomeStandby(rootKey: changed) }
    } catch BarrierError.wrongKey { sealWithoutRootKey() } catch {
      log.warn("cannot read the keys of the cluster; will retry", [("error", "\(error)")])
    }
  }

  /// The caller must hold `lifecycle`.
  private func sealWithoutRootKey() {
    log.warn("the root key of the cluster is another one now: this node has to be unsealed again")
    sealNow(leaving: 0)
    nextUnsealing.withLock { $0 = composition.clock.now() }
  }

  /// Automatic seals know the new root key. Otherwise, people have to come.
  private func unsealAgain() {
    let now = composition.clock.now()
    guard let due = nextUnsealing.withLock({ $0 }), now >= due else { return }
    do {
      try unsealAutomatically()
      // While the seal is being changed, this has set the next time.
      nextUnsealing.withLock { if $0 == due { $0 = nil } }
    } catch {
      log.warn("cannot unseal this node again yet; will retry", [("error", "\(error)")])
      nextUnsealing.withLock { $0 = now + Self.unsealingInterval }
    }
  }

  /// Seals a node that another one has removed from the cluster.
  package func leaveCluster() {
    log.warn("this node was removed from its cluster: delete its data before it joins again")
    seal()
  }

  // MARK: Joining nodes

  /// Answers a node that wants to join. It needs the seal configuration to get the root key.
  package func challenge(_ request: JSONObject) throws -> JSONObject {
    let (cluster, rootKey) = try admission()
    var answer = try cluster.challenge(request, rootKey: rootKey)
    guard let configuration = try sealConfiguration() else { throw EngineError.invalid("Vault is not initialized") }
    answer["seal_configuration"] = .string(Base64.encode(configuration.bytes))
    return answer
  }

  package func admit(_ request: JSONObject) throws -> JSONObject {
    let (cluster, rootKey) = try admission()
    return try cluster.admit(request, rootKey: rootKey)
  }

  private func admission() throws -> (any ClusterControl, SecretBytes) {
    guard let cluster = composition.cluster else { throw EngineError.invalid("raft backend not in use") }
    guard let state else { throw EngineError(status: 503, messages: ["Vault is sealed"]) }
    return (cluster, try state.barrier.currentRootKey)
  }
}
