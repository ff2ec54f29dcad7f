internal import Backups
internal import ClusterTransport
internal import Consensus
internal import Files
internal import Kernel
internal import Primitives
internal import RaftStore
internal import ServerLogging
internal import ServerMetrics

/// Publishes the space on the volume, notes what a start with damaged data has to know, and compares the state with
/// those of the other nodes.
extension ClusterNode {
  func watchStorage() {
    BackgroundThread { [weak self] in
      var noted: (members: ClusterConfiguration?, snapshot: Timestamp?)
      while let self {
        publishVolume()
        noteMembers(&noted.members)
        noteSnapshot(&noted.snapshot)
        if wait(.milliseconds(500)) { return }
      }
    }?.detach()
    BackgroundThread { [weak self] in
      // A comparison reads all data on all nodes, so large states are compared less often: a gigabyte every four hours.
      // The start counts as a comparison without a result.
      var undecided = 1
      while let self {
        let bytes = Int64(store.stateBytes)
        let long = max(.minutes(5), TimeSpan(nanoseconds: bytes * 13_400))
        let retries = Backoff(shortest: TimeSpan(nanoseconds: 3_000_000_000 + bytes * 1000), longest: long)
        if wait(undecided == 0 ? long : retries.pause(afterFailures: undecided)) { return }
        undecided = compareStates() ? 0 : undecided + 1
      }
    }?.detach()
  }

  private func publishVolume() {
    guard let space = store.volumeSpace, let metrics = node?.composition.metrics else { return }
    metrics.gauge("vault.raft.volume.size_bytes").set(Double(space.size))
    metrics.gauge("vault.raft.volume.free_bytes").set(Double(space.free))
  }

  private func noteMembers(_ noted: inout ClusterConfiguration?) {
    guard let members = store.clusterStatus?.configuration, !members.members.isEmpty, members != noted else { return }
    if (try? File.replace(settings.folder + "/" + SelfRepair.membersFile, with: members.encoded)) != nil {
      noted = members
    }
  }

  private func noteSnapshot(_ noted: inout Timestamp?) {
    guard let node, let state = node.state, let time = state.backups.lastSuccess, time != noted,
      let statuses = try? state.snapshotScheduler.names().map({ try state.snapshotScheduler.status($0) }),
      let last = statuses.compactMap(\.last).max(by: { $0.start < $1.start })
    else { return }
    if store.noteGoodSnapshot("\(last.url) of \(Timestamp(seconds: last.start.seconds).rfc3339)") { noted = time }
  }

  /// Each node only judges itself. False if too few nodes took part.
  private func compareStates() -> Bool {
    guard let status = store.clusterStatus, status.leader != nil, status.configuration.voters.count > 1, let identity
    else { return false }
    // After a crash, the state can be ahead of its position for a moment, so a difference must appear twice.
    for _ in 0..<2 {
      let found = StateHashes(of: status.configuration, as: identity, store: store, http: http)
      guard let own = found.hashes[identity.id], found.hashes.count > 1 else { return false }
      let different = status.configuration.members.filter { found.hashes[$0.id].map { $0 != own } == true }
      if !different.isEmpty {
        let names = different.map(\.name).joined(separator: ", ")
        log.warn("the data of other nodes differs from this node's", [("nodes", names)])
      }
      guard let agreed = found.agreed(in: status.configuration, without: identity.id), agreed != own else {
        return !found.couldOutvote(own, in: status.configuration)
      }
    }
    store.noteDifference()
    return true
  }
}
