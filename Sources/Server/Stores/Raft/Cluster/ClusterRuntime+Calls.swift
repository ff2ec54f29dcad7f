internal import Consensus
internal import Primitives
internal import StorageAPI

/// What the store, operators and other nodes ask of a running node.
extension ClusterRuntime {
  func commit(_ batches: [WriteBatch], _ complete: @escaping CommitQueue.Completion) -> [CommitQueue.Outcome]? {
    // After a failure, there are no outcomes.
    let response: CommitQueue.Completion = { outcomes in
      complete(outcomes.isEmpty ? batches.map { _ in .failure(Self.stopped) } : outcomes)
    }
    do throws(StoreError) {
      guard let term = running.withLock({ $0.machine.flatMap { $0.replica.isLeading ? $0.replica.term : nil } }) else {
        throw ReplicatedState.notLeader
      }
      let proposal = try ReplicatedState.decide(batches, term: term, state)
      try begin(response) { machine, number, now throws(StoreError) in
        try machine.propose(proposal, as: number, at: now)
      }
      return nil
    } catch { return batches.map { _ in .failure(error) } }
  }

  /// Begins a call that the machine finishes later. Either `response` is called once, or this throws.
  private func begin(
    _ response: @escaping CommitQueue.Completion,
    _ call: (ReplicatedState, _ number: UInt64, _ now: Milliseconds) throws(StoreError) -> Void
  ) throws(StoreError) {
    let number = running.withLock { running -> UInt64 in
      // Their confirmation travels with the entries.
      if running.machine?.replica.isLeading == true { _ = Self.submitOpenReads(asLeader: true, &running) }
      running.calls += 1
      running.commits[running.calls] = response
      return running.calls
    }
    var refusal: StoreError? = ReplicatedState.notLeader
    perform { machine, now in
      do throws(StoreError) {
        try call(machine, number, now)
        refusal = nil
      } catch { refusal = error }
    }
    // If a failure has already completed the call, it must not get a second response.
    if let refusal, running.withLock({ $0.commits.removeValue(forKey: number) }) != nil { throw refusal }
  }

  private static let stopped = StoreError.outcomeUnknown("the node has left its cluster")

  /// Returns when reads see all writes that were acknowledged before this call.
  /// - Parameter asLeader: whether the caller relies on this node being the leader, or on another one.
  /// - Throws: if that is not so, or if the leader does not respond.
  func confirmReads(asLeader: Bool) throws(StoreError) {
    let (read, isFirst) = running.withLock { running -> (Confirmation, Bool) in
      if let read = running.openReads[asLeader] { return (read, false) }
      let read = Confirmation()
      running.openReads[asLeader] = read
      return (read, true)
    }
    if isFirst {
      // The messages cost more than a read, so the requests that are ready now share them.
      Fiber.yield()
      submit(read, asLeader: asLeader)
    }
    read.done.wait()
    guard read.isConfirmed.withLock({ $0 }) else {
      throw asLeader ? ReplicatedState.notLeader : .unavailable("the leader does not answer")
    }
  }

  private func submit(_ read: Confirmation, asLeader: Bool) {
    let isAccepted = running.withLock { running in
      running.openReads[asLeader] !== read || Self.submitOpenReads(asLeader: asLeader, &running)
    }
    if isAccepted { perform { _, _ in } } else { read.done.open() }
  }

  /// Later reads need another confirmation.
  /// - Returns: false if no reads wait, or if this node does not have the role that they rely on.
  private static func submitOpenReads(asLeader: Bool, _ running: inout Running) -> Bool {
    guard let read = running.openReads.removeValue(forKey: asLeader),
      let replica = running.machine?.replica, replica.isLeading == asLeader
    else { return false }
    running.calls += 1
    running.reads[running.calls] = read
    if asLeader {
      replica.confirmRead(running.calls, at: now())
    } else {
      replica.confirmFollowerRead(running.calls, at: now())
    }
    return true
  }

  /// The state database has advanced. Removes old entries from the log.
  func compact(to position: LogPosition, keeping trailing: UInt64) {
    let stateBytes = state.disk.byteCount
    let preparation = running.withLock { $0.worker }?.exclusively {
      [self] log -> (@Sendable () throws(StorageFileError) -> SegmentLog.PreparedSegment)? in
      let firstKept = log.firstKept(upTo: position.index, count: trailing, stateBytes: stateBytes)
      perform { try $0.replica.compacted(to: position, firstKept: firstKept, at: $1) }
      do throws(StoreError) { try log.remove(before: firstKept) } catch {
        report("warn", "cannot remove an old log segment: \(error)")
      }
      return log.preparation()
    }
    guard let prepare = preparation ?? nil, let segment = try? prepare() else { return }
    _ = running.withLock { $0.worker }?.exclusively { $0.install(segment) }
  }

  // MARK: For other nodes and operators

  func receive(_ envelopes: [Envelope]) {
    var later: [Later] = []
    for envelope in envelopes {
      later += step { try $0.replica.receive(envelope.message, from: envelope.sender, at: $1) }
    }
    finish(later)
  }

  func lost(_ member: NodeID) { perform { machine, _ in machine.replica.lost(member) } }

  func setMayLead(_ mayLead: Bool) {
    running.withLock { running in
      running.mayLead = mayLead
      running.machine?.replica.mayLead = mayLead
    }
  }

  func setReluctant(_ isReluctant: Bool) {
    running.withLock { running in
      running.isReluctant = isReluctant
      running.machine?.replica.isReluctant = isReluctant
    }
  }

  /// Changes the members. Returns them when they are committed.
  func change(_ body: (inout ClusterConfiguration) -> Void) throws(StoreError) -> ClusterConfiguration {
    let outcomes = Locked<[CommitQueue.Outcome]>([])
    let done = Latch()
    let response: CommitQueue.Completion = { response in
      outcomes.withLock { $0 = response }
      done.open()
    }
    var configuration = ClusterConfiguration([])
    try begin(response) { machine, number, now throws(StoreError) in
      configuration = machine.replica.configuration
      body(&configuration)
      try machine.change(to: configuration, as: number, at: now)
    }
    done.wait()
    guard let outcome = outcomes.withLock({ $0.first }) else { throw Self.stopped }
    _ = try outcome.get()
    return configuration
  }

  func handOver(to successors: [NodeID]?) throws(ConsensusError) {
    let result = Locked<ConsensusError?>(.notLeader)
    perform { machine, now in
      do throws(ConsensusError) {
        try machine.replica.handOver(to: successors, at: now)
        result.withLock { $0 = nil }
      } catch { result.withLock { $0 = error } }
    }
    if let error = result.withLock({ $0 }) { throw error }
  }
}
