internal import Consensus
internal import Glibc
internal import Primitives
internal import StorageAPI

/// Receives the state of another node, because this one lacks entries that the leader no longer has.
extension ClusterRuntime {
  func fetchSnapshot(from source: NodeID) {
    guard let member = running.withLock({ $0.member(source) }), let (incoming, snapshot) = receiveState(of: member)
    else { return perform { machine, _ in machine.replica.snapshotFailed() } }
    running.withLock { $0.incoming = incoming }
    report("info", "received the state of node \(member.name)")
    perform { machine, _ in machine.replica.snapshotReceived(snapshot) }
  }

  private func receiveState(of member: Member) -> (IncomingState, SnapshotPoint)? {
    do throws(StoreError) {
      let incoming = try IncomingState(folder: folder)
      var reader = SnapshotStreamReader()
      var failure: StoreError?
      network.fetchState(from: member) { bytes in
        do throws(StoreError) { try incoming.add(try reader.read(bytes)) } catch { failure = error }
        return failure == nil && !reader.isComplete
      }
      if failure == nil, reader.isComplete, let position = reader.position {
        do throws(StoreError) {
          if let snapshot = try incoming.finish(at: position) { return (incoming, snapshot) }
        } catch { failure = error }
      }
      incoming.discard()
      report("warn", "the state of node \(member.name) did not arrive: \(failure?.text ?? "the connection broke")")
      // Each attempt takes all free space, which the own state may need.
      if failure == .full { sleep(5) }
    } catch { report("warn", "cannot receive the state of node \(member.name): \(error.text)") }
    return nil
  }

  /// Continues with the received state, as after a restart.
  func install(_ snapshot: SnapshotPoint) {
    let (worker, incoming) = running.withLock { running -> (LogWorker?, IncomingState?) in
      defer { running.incoming = nil }
      return (running.worker, running.incoming)
    }
    worker?.stop()
    incoming?.close()
    do throws(StoreError) {
      try state.replaceDisk(at: snapshot.position) { () throws(StoreError) in
        try IncomingState.adopt(folder: folder)
        // It has just been checked, and readers wait.
        return try LMDBState(folder: folder + "/state", checkTime: .zero)
      }
      log.segments = try SegmentLog(
        log.segments.settings, files: LocalFileSystem(), random: random, state: StateExtent(snapshot.position))
      try log.segments.markAsCluster()
      try start()
    } catch { fail("the state of another node could not be put in place: \(error.text)") }
  }
}
