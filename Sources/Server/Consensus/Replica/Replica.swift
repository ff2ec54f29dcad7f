package import Primitives

/// One node's part in the replicated log, as a state machine. It has no threads, clock, disk or network: the caller
/// reports events with the time, and then does what `takeActions` returns. One thread at a time may use it.
package final class Replica {
  package let id: NodeID
  let settings: ReplicaSettings
  private let random: RandomSource
  let core: RaftCore
  private(set) var tail: LogTail

  private var actions: [ReplicaAction] = []
  /// Actions that wait until the election record before them is durable.
  private var deferred: [ReplicaAction] = []
  private(set) var isSaving = false

  /// The last entry that the caller got to apply.
  package private(set) var applied: LogPosition
  /// The newest members, committed or not.
  package private(set) var configuration: ClusterConfiguration
  /// The committed members, and the state on disk. Nil before the node has joined a cluster.
  private var committed: SnapshotPoint?
  /// The entries that change the members and are not applied yet. A follower with a slow disk can have several.
  private var changes: [(index: UInt64, configuration: ClusterConfiguration)] = []
  var leaderState = LeaderState()
  var health = Health()
  /// Set while this node lacks entries that it has confirmed: `LossNotice.needed`.
  var loss: LogPosition?
  private var reads = ReadConfirmations()
  /// The leader's own reads that wait until this node has applied what was committed when they began.
  var confirmedReads: [(index: UInt64, reads: [ReadID])] = []
  var followerReads: FollowerReads
  var remoteReads = RemoteReads()
  /// The newest entry that the leader has named as committed in a response to this node.
  var announcedCommit = LogPosition.start

  /// False while the node is sealed: it votes, but does not lead.
  package var mayLead: Bool
  /// True while this node should lead only if no other one can.
  package var isReluctant = false

  // The leader as this node knows it.
  private var knownLeader: NodeID?
  private var lastContact: Milliseconds = 0
  private var isLeaderGone = false
  private var leaderTimeout: Milliseconds = 0
  /// The node that this one fetches a snapshot from.
  private(set) var snapshotSource: NodeID?

  /// - Parameter now: the time of all events must not decrease.
  package init(
    _ id: NodeID, _ saved: SavedLog, settings: ReplicaSettings = ReplicaSettings(), mayLead: Bool = true,
    random: RandomSource, at now: Milliseconds
  ) throws(ConsensusError) {
    self.id = id
    self.settings = settings
    self.random = random
    self.mayLead = mayLead
    followerReads = FollowerReads(after: random.below(.max))
    let position = saved.snapshot?.position ?? .start
    // The library never offers a snapshot that ends with the first entry, so other nodes could not join.
    if position.index == 1 { throw .failed("the state of a cluster must contain more than one entry") }
    applied = position
    committed = saved.snapshot
    loss = saved.loss
    configuration = saved.snapshot?.configuration ?? ClusterConfiguration([])
    tail = LogTail(after: position, saved.entries, byteLimit: settings.memoryBytes)
    core = try RaftCore(
      id,
      RaftCore.Settings(
        heartbeat: settings.heartbeat, entriesInFlight: settings.entriesInFlight,
        seed: UInt32(truncatingIfNeeded: random.below(1 << 32))))
    core.setElectionTimeout(settings.electionTimeout)
    noteConfiguration(in: saved.entries, from: position.index + 1)
    // Another process could still be sending in this term what a crash removed from the log.
    var election = saved.election
    if configuration.voters == [id] { election = ElectionRecord(term: election.term + 1, vote: id) }
    if election.term > 0 { emit(.save(election)) }
    drawLeaderTimeout(now)
    // Without the first entry, the leader sends new nodes a snapshot. They need one, because data of a single node does
    // not begin with a configuration.
    let terms = Array(saved.terms.suffix(Int(clamping: max(1, position.index) - 1)))
    try take(
      try core.start(election, snapshot: saved.snapshot, terms: terms, entries: saved.entries, at: now), at: now)
    noteRecovery()
  }

  // MARK: State

  package var isLeading: Bool { leaderState.isReady }
  package var leader: NodeID? { core.state == .leader ? id : core.leader }
  package var term: UInt64 { core.term }
  package var last: LogPosition { tail.last }
  /// The entry that made the newest members.
  package var lastChange: UInt64 { changes.last?.index ?? committed?.configurationIndex ?? 0 }
  package func isLeading(_ term: UInt64) -> Bool { core.state == .leader && core.term == term }
  /// The last entry that a member is known to have. Only the leader knows it.
  package func matchIndex(of member: NodeID) -> UInt64 { member == id ? core.lastStored : core.matchIndex(of: member) }

  /// When to call `tick`, unless another event comes first.
  package var deadline: Milliseconds { min(electionDeadline, followerReads.deadline ?? .max, reads.deadline ?? .max) }

  private var electionDeadline: Milliseconds {
    guard core.state == .follower, core.leader != nil, !isLeaderGone else { return core.deadline }
    return max(core.deadline, lastContact + leaderTimeout)
  }

  /// The actions since the last call.
  package func takeActions() -> [ReplicaAction] {
    defer { actions = [] }
    return actions
  }

  // MARK: Events

  /// Reports that the time has passed. Report messages that have arrived first.
  package func tick(at now: Milliseconds) throws(ConsensusError) {
    refuseFollowerReads(followerReads.takeExpired(at: now))
    requestReadIndex(at: now)
    try watchProgress(at: now)
    if now >= reads.deadline ?? .max { repeatRound() }
    guard now >= electionDeadline else { return }
    let update = try core.timeout(at: now)
    // Learners, and nodes that still write entries, do not become candidates. They must be free to vote.
    if core.state == .follower { core.forgetLeader() }
    try take(update, at: now)
    guard core.state == .leader else { return }
    if let end = leaderState.handoverEnd, now >= end { leaderState.handoverEnd = nil }
    if reads.isRunning { repeatRound() }
    try promoteLearners(at: now)
  }

  package func receive(_ message: PeerMessage, from sender: NodeID, at now: Milliseconds) throws(ConsensusError) {
    switch message {
    case .confirm(let round):
      if round.term == core.term, core.state != .leader { emit(.send(.confirmed(round), to: sender)) }
      return
    case .confirmed(let round):
      if round.term == core.term, core.state == .leader { reads.respond(sender, round: round.number) }
      return finishReads(at: now)
    case .readIndexRequest(let request): return respondToReadIndex(request, to: sender, at: now)
    case .readIndex(let response): return try receive(response, at: now)
    case .snapshotOffer(let offer): return try consider(offer, from: sender, at: now)
    case .loss(let notice): return try receive(notice, from: sender)
    case .timeoutNow: if !isEligible { return }
    case .voteRequest(let request): if let loss, request.last.isOlder(than: loss) { return }
    case .appendResult(let result) where core.state == .leader && result.term == core.term:
      if let fault = MessageCheck.fault(in: message, from: sender, of: id) { throw .invalidMessage(fault) }
      note(result, from: sender, at: now)
      if try showsLoss(result, of: sender, at: now) { return }
    case .append(let append): try commitEarlierChange(before: append, at: now)
    default: break
    }
    if case .append = message, message.term >= core.term {
      lastContact = now
      isLeaderGone = false
    }
    try take(try core.receive(withoutAppliedEntries(message), from: sender, at: now), at: now)
    try watchProgress(at: now)
    try continueHandover(at: now)
  }

  /// The library remembers one uncommitted change of the members. If a second one came and were then replaced, it would
  /// go back behind the first. But a leader makes a change only when the one before is committed.
  private func commitEarlierChange(before append: AppendEntries, at now: Milliseconds) throws(ConsensusError) {
    guard append.entries.first?.kind == .configuration, tail.term(at: append.previous.index) == append.previous.term,
      let earlier = changes.last(where: { $0.index <= append.previous.index })
    else { return }
    try take(try core.committed(earlier.configuration, index: earlier.index, at: now), at: now)
  }

  /// If acknowledgements got lost, the leader repeats entries that this node may have removed from its log by now. The
  /// library would refuse them, and the leader would repeat them forever.
  private func withoutAppliedEntries(_ message: PeerMessage) -> PeerMessage {
    guard case .append(var append) = message, let place = append.entries.firstIndex(where: { $0.position == applied })
    else { return message }
    append.previous = applied
    append.entries.removeFirst(place + 1)
    return .append(append)
  }

  /// The election record is durable.
  package func saved(at now: Milliseconds) {
    isSaving = false
    let waiting = deferred
    deferred = []
    for action in waiting { emit(action) }
  }

  /// The log is durable up to this entry.
  package func stored(_ position: LogPosition, at now: Milliseconds) throws(ConsensusError) {
    // A new leader may have replaced the entry in the meantime.
    guard tail.term(at: position.index) == position.term else { return }
    try take(try core.persisted(upTo: position.index, at: now), at: now)
    noteRecovery()
    try applyAnnouncedCommit(at: now)
    try continueHandover(at: now)
  }

  /// The process of this node has ended, because its connection was closed and a new one is refused.
  package func lost(_ member: NodeID) {
    if member == core.leader { isLeaderGone = true }
    // It cannot take over, although it had all entries.
    leaderState.followers[member]?.lastResponse = nil
  }

  /// The state on disk has advanced.
  /// - Parameter firstKept: the first entry that will stay in the log.
  package func compacted(
    to position: LogPosition, firstKept: UInt64, at now: Milliseconds
  ) throws(ConsensusError) {
    guard let committed, position.index > committed.position.index, position.index <= applied.index
    else { return }
    var snapshot = committed
    snapshot.position = position
    let trailing = position.index >= firstKept ? position.index - firstKept + 1 : 0
    self.committed = snapshot
    try take(try core.compacted(snapshot, trailing: Int(clamping: trailing), at: now), at: now)
  }

  // MARK: Snapshots

  private func consider(_ offer: SnapshotOffer, from sender: NodeID, at now: Milliseconds) throws(ConsensusError) {
    if let fault = MessageCheck.fault(in: .snapshotOffer(offer), from: sender, of: id) { throw .invalidMessage(fault) }
    guard offer.term >= core.term, core.state != .leader || offer.term > core.term else { return }
    if has(offer.position) {
      // Up to there, this log is the same as the leader's.
      let last = max(applied.index, min(core.lastStored, offer.position.index))
      let result = AppendResult(term: offer.term, rejected: 0, last: last, mayLead: mayLead)
      if offer.term == core.term { emit(.send(.appendResult(describingThisNode(result)), to: sender)) }
    } else if snapshotSource == nil {
      snapshotSource = sender
      emit(.fetchSnapshot(from: sender, atLeast: offer.position.index))
    }
  }

  /// The whole snapshot is durable beside the current state. The response is `install` or `discardSnapshot`.
  package func snapshotReceived(_ snapshot: SnapshotPoint) {
    snapshotSource = nil
    // If the log has these entries, it can also have later ones that this node has acknowledged.
    emit(has(snapshot.position) ? .discardSnapshot : .install(snapshot))
  }

  package func snapshotFailed() { snapshotSource = nil }

  private func has(_ position: LogPosition) -> Bool {
    applied.index >= position.index || tail.term(at: position.index) == position.term
  }

  // MARK: The leader's work

  /// Adds entries with these contents to the log.
  /// - Returns: the entry before the first one, and the term.
  package func propose(_ payloads: [[UInt8]], at now: Milliseconds) throws(ConsensusError) -> LogPosition {
    guard leaderState.isReady, leaderState.handoverEnd == nil else { throw .notLeader }
    guard leaderState.obstacle == nil, !leaderState.hasGivenUp else {
      throw .refused("the cluster commits no changes now")
    }
    let position = LogPosition(index: core.lastIndex, term: core.term)
    try submit(.batch, payloads, at: now)
    return position
  }

  /// Changes the members by one. The new ones hold at once, but another change has to wait until this one is committed.
  package func change(to configuration: ClusterConfiguration, at now: Milliseconds) throws(ConsensusError) {
    guard leaderState.isReady, leaderState.handoverEnd == nil else { throw .notLeader }
    if let fault = configuration.fault { throw .refused(fault) }
    // It would hold at once, and nothing could undo it.
    guard hasWorkingMajority(configuration, at: now) else {
      throw .refused("too few of the remaining voters answer and can store the change")
    }
    try submit(.configuration, [configuration.encoded], at: now)
    try watchProgress(at: now, isUrgent: true)
  }

  private func submit(_ kind: LogEntry.Kind, _ payloads: [[UInt8]], at now: Milliseconds) throws(ConsensusError) {
    let last = core.lastIndex
    let entries = payloads.enumerated().map {
      LogEntry(index: last + UInt64($0.offset) + 1, term: core.term, kind: kind, payload: $0.element)
    }
    try take(try core.submit(entries, at: now), at: now)
  }

  /// Asks the other nodes whether this one is still the leader. The result is `confirmed` or `refused`.
  package func confirmRead(_ read: ReadID, at now: Milliseconds) {
    guard leaderState.isReady else { return emit(.refused([read])) }
    reads.add(read)
    beginRound(at: now)
  }

  private func beginRound(at now: Milliseconds) {
    guard reads.isDue else { return }
    sendRound(to: reads.begin(voters: configuration.voters, own: id, at: now))
    finishReads(at: now)
  }

  private func repeatRound() { sendRound(to: reads.widen(voters: configuration.voters, own: id)) }

  private func sendRound(to members: [NodeID]) {
    let round = ConfirmationRound(term: core.term, number: reads.round)
    for member in members { emit(.send(.confirm(round), to: member)) }
  }

  private func finishReads(at now: Milliseconds) {
    let confirmed = reads.takeConfirmed(voters: configuration.voters, own: id)
    guard !confirmed.isEmpty else { return }
    let own = respondToFollowers(confirmed)
    if !own.isEmpty { confirmedReads.append((core.commitIndex, own)) }
    releaseReads()
    beginRound(at: now)
  }

  /// A follower can apply an entry before this node has stored it. Reads must not go back behind what others have seen.
  private func releaseReads() {
    let released = confirmedReads.filter { $0.index <= applied.index }.flatMap(\.reads)
    guard !released.isEmpty else { return }
    confirmedReads.removeAll { $0.index <= applied.index }
    emit(.confirmed(released))
  }

  /// A new node gets a vote when it has almost all entries. With a vote but without the log, it would delay commits.
  private func promoteLearners(at now: Milliseconds) throws(ConsensusError) {
    guard leaderState.isReady, leaderState.handoverEnd == nil, changes.isEmpty, let committed else { return }
    // It must know that it is a member, or it could not vote.
    let needed = max(committed.configurationIndex, core.lastIndex > 1000 ? core.lastIndex - 1000 : 1)
    let place = configuration.members.firstIndex {
      $0.role == .learner && core.matchIndex(of: $0.id) >= needed && isWorking($0.id, at: now)
    }
    guard let place, !core.isTransferring else { return }
    var promoted = configuration
    promoted.members[place].role = .voter
    try submit(.configuration, [promoted.encoded], at: now)
  }

  // MARK: Updates of the core

  func take(_ update: RaftCore.Update, at now: Milliseconds) throws(ConsensusError) {
    if let election = update.election { emit(.save(election)) }
    if let first = update.entries.first {
      tail.append(update.entries)
      emit(.append(update.entries))
      noteConfiguration(in: update.entries, from: first.index)
    }
    noteLeader(at: now)
    for message in update.messages { send(message, at: now) }
    if core.state == .leader, !leaderState.isLeading { try beginLeadership(with: update.entries.last, at: now) }
    try applyCommitted(at: now)
  }

  func emit(_ action: ReplicaAction) {
    if isSaving {
      // A disk that hangs must not keep callers waiting.
      switch action {
      case .follow, .refused: actions.append(action)
      case .confirmed(let reads): actions.append(.refused(reads))
      default: deferred.append(action)
      }
      return
    }
    actions.append(action)
    if case .save = action { isSaving = true }
  }

  /// New members hold as soon as they are in the log. If a new leader replaces that entry, the old ones hold again.
  private func noteConfiguration(in entries: [LogEntry], from first: UInt64) {
    changes.removeAll { $0.index >= first }
    for entry in entries where entry.kind == .configuration {
      if let changed = ClusterConfiguration(encoded: entry.payload) { changes.append((entry.index, changed)) }
    }
    configuration = changes.last?.configuration ?? committed?.configuration ?? ClusterConfiguration([])
  }

  private func noteLeader(at now: Milliseconds) {
    guard core.state != .leader else { return }
    let wasLeading = leaderState.isLeading
    if wasLeading {
      leaderState = LeaderState()
      core.setElectionTimeout(settings.electionTimeout)
      // Followers ask the next leader.
      let waiting = reads.takeAll().filter { remoteReads.requests[$0] == nil } + confirmedReads.flatMap(\.reads)
      confirmedReads = []
      remoteReads.requests = [:]
      if !waiting.isEmpty { emit(.refused(waiting)) }
    }
    guard wasLeading || core.leader != knownLeader else { return }
    knownLeader = core.leader
    isLeaderGone = false
    drawLeaderTimeout(now)
    refuseFollowerReads(followerReads.takeAll())
    emit(.follow(knownLeader))
  }

  private func drawLeaderTimeout(_ now: Milliseconds) {
    health.leaderChange = now
    lastContact = now
    leaderTimeout = settings.leaderTimeout + random.below(settings.leaderTimeoutSpread + 1)
  }

  /// Until an entry of the new term is committed, the leader does not know which earlier ones are. The library adds one
  /// only if some seem to be uncommitted.
  private func beginLeadership(with barrier: LogEntry?, at now: Milliseconds) throws(ConsensusError) {
    leaderState = LeaderState()
    leaderState.isLeading = true
    knownLeader = id
    refuseFollowerReads(followerReads.takeAll())
    core.setElectionTimeout(settings.leaderTimeout)
    if let barrier, barrier.kind == .barrier, barrier.term == core.term {
      leaderState.barrier = barrier.index
    } else {
      leaderState.barrier = core.lastIndex + 1
      try submit(.barrier, [[]], at: now)
    }
  }

  private func send(_ message: RaftCore.Message, at now: Milliseconds) {
    // Entries would only fill the memory of a follower that cannot store them. It gets heartbeats.
    let isBlocked = leaderState.followers[message.receiver]?.disk.isBlocked == true
    switch message.content {
    case .snapshotOffer where isBlocked: return
    case .append(var append) where message.entryCount > 0 && !isBlocked:
      guard let entries = tail[append.previous.index + 1, count: message.entryCount] else {
        return emit(.sendStored(append, count: message.entryCount, to: message.receiver))
      }
      append.entries = Array(entries)
      for part in append.split(byteLimit: settings.messageBytes) { emit(.send(.append(part), to: message.receiver)) }
    case .appendResult(let result): emit(.send(.appendResult(describingThisNode(result)), to: message.receiver))
    case .voteRequest(let request) where !isEligible || (request.isPreVote && !mayCampaign(at: now)): return
    default: emit(.send(message.content, to: message.receiver))
    }
  }

  /// Entries are applied when they are committed and on this node's disk, because the state on disk must never be ahead
  /// of the log.
  private func applyCommitted(at now: Milliseconds) throws(ConsensusError) {
    let end = min(core.commitIndex, core.lastStored)
    guard end > applied.index else { return }
    // A slice would share the tail's memory, and `trim` would then copy the whole tail.
    let entries = tail[applied.index + 1, count: Int(end - applied.index)]?.map { $0 } ?? []
    guard let last = entries.last else { throw .failed("committed entries are missing in memory") }
    applied = last.position
    emit(.apply(entries))
    releaseReads()
    finishFollowerReads()
    if leaderState.hasGivenUp { suspend() }
    becomeReady()
    for entry in entries where entry.kind == .configuration {
      guard let changed = ClusterConfiguration(encoded: entry.payload) else { continue }
      changes.removeAll { $0.index <= entry.index }
      committed?.configuration = changed
      committed?.configurationIndex = entry.index
      try take(try core.committed(changed, index: entry.index, at: now), at: now)
    }
    tail.trim(applied: applied.index)
  }

  func becomeReady() {
    guard leaderState.isLeading, !leaderState.isReady, !leaderState.isSuspended, applied.index >= leaderState.barrier
    else { return }
    leaderState.isReady = true
    emit(.lead(term: core.term))
  }
}
