internal import CRaft
internal import Primitives

/// The consensus algorithm, from the library cowsql/raft. It decides; the caller writes to the disk, sends messages and
/// keeps the time. The library trusts its callers and peers, so this class checks the order of calls and every message.
///
/// The library keeps only the indexes and terms of entries, not their contents.
final class RaftCore {
  enum State { case follower, candidate, leader }

  /// What the caller has to do after an event, in this order.
  struct Update {
    /// To be durable before anything else.
    var election: ElectionRecord?
    /// New entries for the log, from the first one's index on. They replace existing ones.
    var entries: [LogEntry] = []
    var messages: [Message] = []
  }

  struct Message {
    let receiver: NodeID
    /// New entries are missing.
    let content: PeerMessage
    /// The number of entries to add.
    let entryCount: Int
  }

  struct Settings {
    var heartbeat: Milliseconds
    var entriesInFlight: Int
    var seed: UInt32
  }

  private static let prepared: Void = coffer_raft_prepare()

  private let raft: OpaquePointer
  private let id: NodeID
  private var time: Milliseconds = 0
  private var failure: ConsensusError?

  init(_ id: NodeID, _ settings: Settings) throws(ConsensusError) {
    _ = Self.prepared
    let settings = coffer_raft_settings(
      heartbeat_milliseconds: UInt32(clamping: settings.heartbeat),
      entries_in_flight: UInt32(clamping: settings.entriesInFlight), seed: settings.seed)
    guard id > 0, let raft = coffer_raft_make(id, settings) else { throw .failed("the node has no valid id") }
    self.raft = raft
    self.id = id
  }

  deinit { coffer_raft_free(raft) }

  // MARK: State

  var state: State {
    switch coffer_raft_state(raft) {
    case RAFT_LEADER: .leader
    case RAFT_CANDIDATE: .candidate
    default: .follower
    }
  }
  var term: UInt64 { coffer_raft_term(raft) }
  var leader: NodeID? { coffer_raft_leader(raft) == 0 ? nil : coffer_raft_leader(raft) }
  var commitIndex: UInt64 { coffer_raft_commit_index(raft) }
  var lastIndex: UInt64 { coffer_raft_last_index(raft) }
  /// The last entry on this node's disk.
  var lastStored: UInt64 { coffer_raft_last_stored(raft) }
  var isTransferring: Bool { coffer_raft_transferee(raft) != 0 }
  /// When to call `timeout`.
  var deadline: Milliseconds { coffer_raft_deadline(raft) }
  func matchIndex(of member: NodeID) -> UInt64 { coffer_raft_match_index(raft, member) }
  /// The member has lost entries. False if the leader cannot forget that it had them.
  func forgetProgress(of member: NodeID) -> Bool { coffer_raft_forget_progress(raft, member) }
  /// A node that knows a leader refuses its vote to others. Only candidates forget the leader on their own.
  func forgetLeader() { coffer_raft_forget_leader(raft) }
  func setElectionTimeout(_ timeout: Milliseconds) {
    coffer_raft_set_election_timeout(raft, UInt32(clamping: timeout))
  }

  private var seats: [ChangeCheck.Seat] {
    var seats: [ChangeCheck.Seat] = []
    var isVoter = false
    while case let id = coffer_raft_member(raft, UInt32(seats.count), &isVoter), id != 0 {
      seats.append(ChangeCheck.Seat(id: id, isVoter: isVoter))
    }
    return seats
  }

  // MARK: Events

  /// - Parameters:
  ///   - snapshot: the state on disk. Nil for a node that has not joined a cluster yet.
  ///   - terms: the terms of the log's entries up to the snapshot.
  ///   - entries: the entries after the snapshot.
  func start(
    _ election: ElectionRecord, snapshot: SnapshotPoint?, terms: [UInt64], entries: [LogEntry], at now: Milliseconds
  ) throws(ConsensusError) -> Update {
    let older = terms.map { LogEntry(index: 0, term: $0, kind: .batch, payload: []) }
    let first = (snapshot?.position.index ?? 0) + 1 - UInt64(terms.count)
    return try step(now, entries: []) { raft, now, update in
      Self.withEntries(older + entries) { entries, count in
        guard let snapshot else {
          return coffer_raft_start(raft, now, election.term, election.vote, nil, first, entries, count, update)
        }
        return Self.withSnapshot(snapshot) {
          coffer_raft_start(raft, now, election.term, election.vote, $0, first, entries, count, update)
        }
      }
    }
  }

  func timeout(at now: Milliseconds) throws(ConsensusError) -> Update {
    try step(now, entries: []) { coffer_raft_timeout($0, $1, $2) }
  }

  /// Adds entries to the log. Only the leader can do this.
  func submit(_ entries: [LogEntry], at now: Milliseconds) throws(ConsensusError) -> Update {
    guard state == .leader, !isTransferring, !entries.isEmpty else { throw .notLeader }
    if let change = entries.first(where: { $0.kind == .configuration }) {
      guard entries.count == 1, let configuration = ClusterConfiguration(encoded: change.payload) else {
        throw .refused("a change of the members must be one valid entry")
      }
      if let fault = ChangeCheck.fault(from: seats, to: configuration, leader: id) { throw .refused(fault) }
    }
    return try step(now, entries: entries) { raft, now, update in
      Self.withEntries(entries) { coffer_raft_submit(raft, now, $0, $1, update) }
    }
  }

  /// The log is durable up to `index`. The caller checks that this entry is still in the log.
  func persisted(upTo index: UInt64, at now: Milliseconds) throws(ConsensusError) -> Update {
    guard index > lastStored, index <= lastIndex, state != .candidate else { return Update() }
    return try step(now, entries: []) { coffer_raft_persisted($0, $1, index, $2) }
  }

  func committed(
    _ configuration: ClusterConfiguration, index: UInt64, at now: Milliseconds
  ) throws(ConsensusError) -> Update {
    try step(now, entries: []) { raft, now, update in
      Self.withBytes(configuration.encoded) { coffer_raft_committed_configuration(raft, now, index, $0, update) }
    }
  }

  /// The state on disk has advanced to the snapshot.
  /// - Parameter trailing: the number of entries up to there that remain in the log.
  func compacted(_ snapshot: SnapshotPoint, trailing: Int, at now: Milliseconds) throws(ConsensusError) -> Update {
    try step(now, entries: []) { raft, now, update in
      Self.withSnapshot(snapshot) {
        coffer_raft_compacted(raft, now, $0, UInt32(clamping: trailing), update)
      }
    }
  }

  /// The receiver's log must be complete. Otherwise the library waits, and refuses entries in the meantime.
  func transfer(to member: NodeID, at now: Milliseconds) throws(ConsensusError) -> Update {
    guard state == .leader, !isTransferring else { throw .notLeader }
    return try step(now, entries: []) { coffer_raft_transfer($0, $1, member, $2) }
  }

  /// Ends the leader's term without a successor. The library does that only when it hears of a newer term.
  func resign(at now: Milliseconds) throws(ConsensusError) -> Update {
    guard state == .leader else { return Update() }
    var m = coffer_raft_message()
    m.type = RAFT_APPEND_ENTRIES_RESULT
    m.server = id
    m.term = term + 1
    return try step(now, entries: []) { coffer_raft_receive($0, $1, &m, nil, $2) }
  }

  /// Processes a message. The library does not get offers of snapshots: while it installs one, it refuses all votes. So
  /// the caller replaces the state, and then starts again with a new core.
  func receive(
    _ message: PeerMessage, from sender: NodeID, at now: Milliseconds
  ) throws(ConsensusError) -> Update {
    if let fault = MessageCheck.fault(in: message, from: sender, of: id) { throw .invalidMessage(fault) }
    var m = coffer_raft_message()
    m.server = sender
    m.term = message.term
    var entries: [LogEntry] = []
    switch message {
    case .append(let append):
      guard state != .leader || append.term != term else { throw .invalidMessage("a second leader in one term") }
      m.type = RAFT_APPEND_ENTRIES
      m.index = append.previous.index
      m.index_term = append.previous.term
      m.commit = append.commit
      m.entries = UInt32(clamping: append.entries.count)
      entries = append.entries
    case .appendResult(let result):
      m.type = RAFT_APPEND_ENTRIES_RESULT
      m.rejected = result.rejected
      m.index = result.last
    case .voteRequest(let request):
      m.type = RAFT_REQUEST_VOTE
      m.index = request.last.index
      m.index_term = request.last.term
      m.disrupts_leader = request.disruptsLeader
      m.is_pre_vote = request.isPreVote
    case .voteResult(let result):
      m.type = RAFT_REQUEST_VOTE_RESULT
      m.granted = result.isGranted
      m.is_pre_vote = result.isPreVote
    case .timeoutNow(let message):
      m.type = RAFT_TIMEOUT_NOW
      m.index = message.last.index
      m.index_term = message.last.term
    case .snapshotOffer, .confirm, .confirmed, .readIndexRequest, .readIndex, .loss: return Update()
    }
    let isOutdated = message.term < term
    var update = try step(now, entries: entries) { raft, now, update in
      Self.withEntries(entries) { entries, _ in coffer_raft_receive(raft, now, &m, entries, update) }
    }
    if isOutdated, case .append(let append) = message {
      // The library leaves the last entry of this response undefined. A leader of the new term would believe it.
      let result = AppendResult(term: term, rejected: max(1, append.previous.index), last: 0, mayLead: true)
      update.messages = [Message(receiver: sender, content: .appendResult(result), entryCount: 0)]
    }
    return update
  }

  // MARK: Calls

  /// - Parameter entries: the entries of the event. The library keeps some or all of them, always the last ones.
  private func step(
    _ now: Milliseconds, entries: [LogEntry],
    _ event: (OpaquePointer, UInt64, UnsafeMutablePointer<coffer_raft_update>) -> Int32
  ) throws(ConsensusError) -> Update {
    if let failure { throw failure }
    // The library does not expect a clock that goes back.
    time = max(time, now)
    var result = coffer_raft_update()
    let code = event(raft, time, &result)
    if code != 0 { throw error(code) }
    let flags = Int32(bitPattern: result.flags)
    var update = Update()
    if flags & (RAFT_UPDATE_CURRENT_TERM | RAFT_UPDATE_VOTED_FOR) != 0 {
      update.election = ElectionRecord(term: term, vote: coffer_raft_vote(raft))
    }
    if result.entries > 0 {
      update.entries = entries.suffix(Int(result.entries))
      if update.entries.isEmpty {
        // A new leader's barrier.
        update.entries = [LogEntry(index: result.first_entry, term: term, kind: .barrier, payload: [])]
      }
    }
    for place in 0..<result.messages { update.messages.append(Self.message(coffer_raft_message_at(raft, place))) }
    return update
  }

  private func error(_ code: Int32) -> ConsensusError {
    switch code {
    case Int32(RAFT_NOTLEADER): return .notLeader
    case Int32(RAFT_CANTCHANGE): return .refused("another change of the members is not committed yet")
    default:
      // The library's state may be incomplete now.
      let failure = ConsensusError.failed(
        "this node's log contradicts the leader's: \(String(cString: coffer_raft_reason(code))). "
          + "Restart the node; if it happens again, empty its data folder and join it again.")
      self.failure = failure
      return failure
    }
  }

  private static func message(_ m: coffer_raft_message) -> Message {
    let position = LogPosition(index: m.index, term: m.index_term)
    let content: PeerMessage =
      switch m.type {
      case RAFT_APPEND_ENTRIES:
        .append(AppendEntries(term: m.term, previous: position, commit: m.commit, entries: []))
      case RAFT_APPEND_ENTRIES_RESULT:
        .appendResult(AppendResult(term: m.term, rejected: m.rejected, last: m.index, mayLead: true))
      case RAFT_REQUEST_VOTE:
        .voteRequest(
          VoteRequest(term: m.term, last: position, disruptsLeader: m.disrupts_leader, isPreVote: m.is_pre_vote))
      case RAFT_REQUEST_VOTE_RESULT:
        .voteResult(VoteResult(term: m.term, isGranted: m.granted, isPreVote: m.is_pre_vote))
      case RAFT_INSTALL_SNAPSHOT: .snapshotOffer(SnapshotOffer(term: m.term, position: position))
      default: .timeoutNow(TimeoutNow(term: m.term, last: position))
      }
    return Message(receiver: m.server, content: content, entryCount: Int(m.entries))
  }

  private static func withBytes<R>(_ bytes: [UInt8], _ body: (coffer_raft_bytes) -> R) -> R {
    bytes.withUnsafeBytes { body(coffer_raft_bytes(bytes: $0.baseAddress, count: $0.count)) }
  }

  private static func withSnapshot<R>(
    _ snapshot: SnapshotPoint, _ body: (UnsafePointer<coffer_raft_snapshot>) -> R
  ) -> R {
    withBytes(snapshot.configuration.encoded) { configuration in
      var snapshot = coffer_raft_snapshot(
        index: snapshot.position.index, term: snapshot.position.term,
        configuration_index: snapshot.configurationIndex, configuration: configuration)
      return body(&snapshot)
    }
  }

  private static func withEntries<R>(
    _ entries: [LogEntry], _ body: (UnsafePointer<coffer_raft_entry>?, UInt32) -> R
  ) -> R {
    // A message has at most one configuration, but the log at the start can have several.
    let configurations = entries.flatMap { $0.kind == .configuration ? $0.payload : [] }
    return configurations.withUnsafeBytes { bytes in
      var at = 0
      let entries = entries.map { entry in
        var made = coffer_raft_entry()
        made.term = entry.term
        made.type = raft_entry_type(UInt32(entry.kind.rawValue))
        if entry.kind == .configuration {
          made.configuration = coffer_raft_bytes(
            bytes: bytes.baseAddress.map { $0 + at }, count: entry.payload.count)
          at += entry.payload.count
        }
        return made
      }
      return entries.withUnsafeBufferPointer { body($0.baseAddress, UInt32(clamping: $0.count)) }
    }
  }
}
