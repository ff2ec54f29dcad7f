internal import Primitives

/// Reads on followers, which see all writes that any node has acknowledged.
extension Replica {
  // MARK: On the follower

  /// Asks the leader what is committed, and waits until this node has applied it. The result is `confirmed` or
  /// `refused`.
  package func confirmFollowerRead(_ read: ReadID, at now: Milliseconds) {
    guard core.state == .follower, core.leader != nil else { return emit(.refused([read])) }
    followerReads.add(read, at: now)
    requestReadIndex(at: now)
  }

  /// Sends a request if reads wait for one.
  func requestReadIndex(at now: Milliseconds) {
    guard let leader = core.leader, core.state == .follower, followerReads.mustSend(at: now) else { return }
    emit(.send(.readIndexRequest(ConfirmationRound(term: core.term, number: followerReads.request)), to: leader))
  }

  func receive(_ response: ReadIndex, at now: Milliseconds) throws(ConsensusError) {
    followerReads.respond(response.number, index: response.position.index)
    if response.position.index > announcedCommit.index { announcedCommit = response.position }
    try applyAnnouncedCommit(at: now)
    finishFollowerReads()
    requestReadIndex(at: now)
  }

  /// Followers learn only with the next entries or heartbeat what is committed. Reads cannot wait for that, so this
  /// gives the library the heartbeat that the leader could send now.
  func applyAnnouncedCommit(at now: Milliseconds) throws(ConsensusError) {
    let commit = announcedCommit
    guard commit.index > core.commitIndex, core.lastStored >= commit.index, core.state == .follower,
      let leader = core.leader, tail.term(at: commit.index) == commit.term
    else { return }
    let heartbeat = AppendEntries(term: core.term, previous: commit, commit: commit.index, entries: [])
    var update = try core.receive(.append(heartbeat), from: leader, at: now)
    // The leader has sent no heartbeat, so it expects no result.
    update.messages = []
    try take(update, at: now)
  }

  func finishFollowerReads() {
    let confirmed = followerReads.takeConfirmed(applied: applied.index)
    if !confirmed.isEmpty { emit(.confirmed(confirmed)) }
  }

  func refuseFollowerReads(_ reads: [ReadID]) { if !reads.isEmpty { emit(.refused(reads)) } }

  // MARK: On the leader

  /// The follower knew no newer term when it sent the request. If it and this node are a majority, there was no other
  /// leader then. Otherwise, this node first asks more of them.
  func respondToReadIndex(_ request: ConfirmationRound, to follower: NodeID, at now: Milliseconds) {
    guard request.term == core.term, isLeading else { return }
    let voters = configuration.voters
    if voters.filter({ $0 == id || $0 == follower }).count > voters.count / 2 {
      return sendReadIndex(request, to: follower)
    }
    remoteReads.count += 1
    let read = Self.firstRemoteRead + remoteReads.count
    remoteReads.requests[read] = (follower, request)
    confirmRead(read, at: now)
  }

  private func sendReadIndex(_ request: ConfirmationRound, to follower: NodeID) {
    // Other followers can have applied entries that this node has not stored yet.
    var committed = applied
    if core.commitIndex > applied.index, let term = tail.term(at: core.commitIndex) {
      committed = LogPosition(index: core.commitIndex, term: term)
    }
    emit(.send(.readIndex(ReadIndex(term: core.term, number: request.number, position: committed)), to: follower))
  }

  /// Responds to the followers whose reads are confirmed.
  /// - Returns: the other reads, which are this node's own.
  func respondToFollowers(_ confirmed: [ReadID]) -> [ReadID] {
    if remoteReads.requests.isEmpty { return confirmed }
    return confirmed.filter { read in
      guard let (follower, request) = remoteReads.requests.removeValue(forKey: read) else { return true }
      sendReadIndex(request, to: follower)
      return false
    }
  }

  /// Callers choose smaller numbers.
  private static var firstRemoteRead: ReadID { 1 << 63 }

  /// Requests of followers that wait for a confirmation.
  struct RemoteReads {
    var requests: [ReadID: (follower: NodeID, request: ConfirmationRound)] = [:]
    var count: UInt64 = 0
  }
}
