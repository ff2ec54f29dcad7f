internal import Barrier
internal import EngineAPI
package import JSONText
internal import Primitives
internal import SecretMemory
internal import StorageAPI

/// Makes the node active or a standby as its cluster decides, and admits and removes other nodes while it leads.
package struct ClusterRole: NodePart {
  let context: NodeContext
  let sealStore: SealStore
  let lifecycle: Lifecycle
  let followers: StandbyFollowers
  let pending: PendingUnsealing
  let unsealer: Unsealer
  let sealChange: SealChange

  /// Takes over after this node has become the leader, or steps back after another one has. Call it after each change.
  package func followLeadership() {
    guard let cluster = composition.cluster, cluster.isLeading ? lifecycle.standby != nil : lifecycle.state != nil
    else { return }
    let hasFollowed = lifecycle.mutex.withLock { _ in
      do {
        if cluster.isLeading {
          if let standby = lifecycle.standby { try lifecycle.activate(rootKey: try presentRootKey(standby.barrier)) }
        } else if let state = lifecycle.state {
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

  /// The caller must hold `lifecycle.mutex`.
  private func stepBack(_ state: ActiveState) throws {
    // Requests go to the new leader from now on.
    try becomeStandby(after: state.barrier)
    lifecycle.close(state, leaving: 0, atMost: .seconds(3))
    let leadership = composition.clock.now() - state.since
    composition.metrics.summary("vault.core.leadership_lost").observe(
      milliseconds: Double(leadership.nanoseconds) / 1_000_000)
    log.info("another node is the leader now")
  }

  // MARK: Reads on a standby

  /// Enables this standby to serve reads, or does so again after a change of mounts and the like. Until then, the
  /// leader serves them. Call it twice a second, from one thread.
  package func prepareStandbyReads() {
    guard let standby = lifecycle.standby, let cluster = composition.cluster,
      followers.reads?.follower.isOutdated ?? true
    else { return }
    let follower = ChangeFollower(after: cluster.appliedIndex)
    followers.setNext(follower)
    defer { followers.setNext(nil) }
    do {
      // This can take long, so it must not delay a change of the leader.
      let reads = try StandbyReads(context, cluster, rootKey: standby.rootKey, follower: follower)
      try lifecycle.mutex.withLock { (_) throws in
        guard lifecycle.standby === standby else { return reads.close() }
        // Two states must not write to the same audit log.
        followers.closeReads()
        do { try reads.state.audit.load() } catch {
          reads.close()
          throw error
        }
        followers.serve(reads)
      }
    } catch {
      // A node that has just joined can still lack the keyring, and one that stops has closed its store.
      let text = (error as? BarrierError)?.description ?? (error as? StoreError)?.description ?? Failures.message(error)
      if followers.noteFailure(text) {
        log.warn("this standby passes all reads on to the leader; will retry", [("error", text)])
      }
    }
  }

  // MARK: Changes of the root key

  /// The root key after changes by another leader.
  private func presentRootKey(_ barrier: Barrier) throws -> SecretBytes {
    try barrier.rootKeyAfterChanges(followers.rootKeys) ?? barrier.currentRootKey
  }

  /// The leader can change the root key between finding and using it here. It does so right after its election if a
  /// seal migration is pending. The caller must hold `lifecycle.mutex`.
  private func becomeStandby(after barrier: Barrier) throws {
    do { try lifecycle.becomeStandby(rootKey: try presentRootKey(barrier)) } catch BarrierError.wrongKey {
      try lifecycle.becomeStandby(rootKey: try presentRootKey(barrier))
    }
  }

  /// Follows changes of the root key, which the leader makes. Seals a node that can no longer read the storage, for
  /// example because a snapshot of another cluster was restored. Call it every second.
  package func refreshStandby() {
    if lifecycle.standby != nil { lifecycle.mutex.withLock { _ in followRootKey() } }
    if lifecycle.standby?.endOfHandover.hasPassed == true, composition.cluster?.status.leader?.isHealthy == true {
      context.hasHadLeader.withLock { $0 = true }
    }
    unsealer.unsealAgain()
    sealChange.resume()
  }

  /// The caller must hold `lifecycle.mutex`.
  private func followRootKey() {
    guard let standby = lifecycle.standby else { return }
    do {
      if try standby.barrier.rootKeyAfterChanges(followers.rootKeys) != nil {
        try becomeStandby(after: standby.barrier)
      }
    } catch BarrierError.wrongKey { sealWithoutRootKey() } catch {
      log.warn("cannot read the keys of the cluster; will retry", [("error", "\(error)")])
    }
  }

  /// The caller must hold `lifecycle.mutex`.
  private func sealWithoutRootKey() {
    log.warn("the root key of the cluster is another one now: this node has to be unsealed again")
    lifecycle.sealNow(leaving: 0)
    pending.retry.withLock { $0 = composition.clock.now() }
  }

  /// Seals a node that another one has removed from the cluster.
  package func leaveCluster() {
    log.warn("this node was removed from its cluster: delete its data before it joins again")
    lifecycle.seal()
  }

  // MARK: Other nodes

  /// Responds to a node that wants to join. It needs the seal configuration to get the root key.
  package func challenge(_ request: JSONObject) throws -> JSONObject {
    let (cluster, rootKey) = try admission()
    var response = try cluster.challenge(request, rootKey: rootKey)
    guard let configuration = try sealStore.configuration() else {
      throw EngineError.invalid("Vault is not initialized")
    }
    response["seal_configuration"] = .string(Base64.encode(configuration.bytes))
    return response
  }

  package func admit(_ request: JSONObject) throws -> JSONObject {
    let (cluster, rootKey) = try admission()
    return try cluster.admit(request, rootKey: rootKey)
  }

  private func admission() throws -> (any ClusterControl, SecretBytes) {
    guard let cluster = composition.cluster else { throw EngineError.invalid("raft backend not in use") }
    guard let state = lifecycle.state else { throw EngineError.sealed }
    return (cluster, try state.barrier.currentRootKey)
  }

  /// Removes a node that has been silent for too long, if operators want that.
  func removeDeadNode(_ state: ActiveState) {
    guard let cluster = composition.cluster, cluster.hasOtherNodes else { return }
    let autopilot = AutopilotState(
      cluster.status, AutopilotSettings(state.autopilot.value), leaderSince: state.since,
      now: composition.clock.now())
    guard let name = autopilot.deadNode else { return }
    do {
      try cluster.remove(name)
      log.warn("removed a node that was silent for too long", [("node", name)])
    } catch { log.error("cannot remove a dead node; will retry", [("node", name), ("error", "\(error)")]) }
  }
}
