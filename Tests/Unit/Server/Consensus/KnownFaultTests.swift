import Primitives
import Testing

@testable import Consensus

/// Faults that the library has, or that a careless caller would have.
@Suite struct KnownFaultTests {
  @Test func changesReachAllNodes() throws {
    let group = try ReplicaGroup()
    let leader = try group.waitForLeader()
    for number in UInt8(1)...20 { try group.propose(number, leader) }
    try group.pass(200)
    for id in group.replicas.keys { #expect(group.payloads(id) == Array(1...20)) }
  }

  /// The library would accept a change of the members before an entry of the leader's own term is committed.
  @Test func aNewLeaderFirstCommitsItsBarrier() throws {
    let group = try ReplicaGroup()
    group.loses = { _, _, message in
      if case .append(let append) = message { !append.entries.isEmpty } else { false }
    }
    try group.pass(2000)
    let elected = try #require(group.replicas.values.first { $0.isLeading($0.term) })
    #expect(!elected.isLeading)
    var changed = elected.configuration
    changed.members.append(ReplicaGroup.member(4, .learner))
    #expect(throws: ConsensusError.notLeader) { try elected.change(to: changed, at: group.now) }
    elected.confirmRead(1, at: group.now)
    #expect(elected.takeActions() == [.refused([1])])
    group.loses = { _, _, _ in false }
    try group.pass(2000)
    try group.waitForLeader().change(to: changed, at: group.now)
  }

  /// The library would continue in the old term. Another node could keep an entry of it that this one has lost.
  @Test func aSoleVoterStartsInAHigherTerm() throws {
    let group = try ReplicaGroup([1])
    #expect(group.actions[1]?.first == .save(ElectionRecord(term: 2, vote: 1)))
    let leader = try group.waitForLeader()
    try group.propose(9, leader)
    #expect(group.payloads(1) == [9])
    #expect(group.applied[1]?.last?.term == 2)
  }

  /// The library would acknowledge entries that a new leader has replaced before they were written.
  @Test func lateWritesOfReplacedEntriesDoNotCount() throws {
    let group = try ReplicaGroup()
    let old = try group.waitForLeader()
    group.slow[old.id] = []
    group.loses = { sender, receiver, _ in sender == old.id || receiver == old.id }
    _ = try old.propose([[1], [2]], at: group.now)
    try group.settle()
    try group.pass(8000)
    let new = try #require(group.leader)
    #expect(new !== old)
    try group.propose(3, new)
    group.loses = { _, _, _ in false }
    try group.pass(500)
    // Only now, the disk reports the old entries. The new ones are still on their way.
    let written = group.slow[old.id] ?? []
    for position in written.prefix(1) { try old.stored(position, at: group.now) }
    try group.settle()
    #expect(group.payloads(old.id).isEmpty)
    for position in written.dropFirst() { try old.stored(position, at: group.now) }
    group.slow[old.id] = nil
    try group.pass(500)
    #expect(group.payloads(old.id) == [3])
  }

  /// The library refuses all votes while it installs a snapshot.
  @Test func aNodeVotesWhileItFetchesASnapshot() throws {
    let group = try ReplicaGroup()
    let leader = try group.waitForLeader()
    let follower = try #require(group.replicas.values.first { $0 !== leader })
    let offer = SnapshotOffer(term: leader.term, position: LogPosition(index: 50, term: leader.term))
    try follower.receive(.snapshotOffer(offer), from: leader.id, at: group.now)
    try follower.receive(.snapshotOffer(offer), from: leader.id, at: group.now)
    // One transfer at a time.
    #expect(follower.takeActions() == [.fetchSnapshot(from: leader.id, atLeast: 50)])
    group.loses = { sender, receiver, _ in sender == leader.id || receiver == leader.id }
    try group.pass(8000)
    #expect(group.leader != nil && group.leader !== leader)
  }

  /// A node that has just ended had all entries, too.
  @Test func theOfficeGoesToANodeThatRuns() throws {
    let group = try ReplicaGroup()
    let old = try group.waitForLeader()
    try group.pass(300)
    let others = group.replicas.keys.filter { $0 != old.id }.sorted()
    group.loses = { sender, receiver, _ in sender == others[0] || receiver == others[0] }
    old.lost(others[0])
    try old.handOver(at: group.now)
    try group.settle()
    try group.pass(200)
    #expect(group.leader?.id == others[1])
  }

  /// The library would hand over before the successor has all entries, and then never try again.
  @Test func theOfficeGoesToANodeWithAllEntries() throws {
    let group = try ReplicaGroup()
    let old = try group.waitForLeader()
    try group.pass(300)
    let others = group.replicas.keys.filter { $0 != old.id }.sorted()
    for id in others { group.slow[id] = [] }
    _ = try old.propose([[1]], at: group.now)
    try group.settle()
    try old.handOver(at: group.now)
    #expect(throws: ConsensusError.notLeader) { try old.propose([[2]], at: group.now) }
    try group.pass(300)
    #expect(old.isLeading)
    let successor = others[1]
    for position in group.slow.removeValue(forKey: successor) ?? [] {
      try group.replicas[successor]?.stored(position, at: group.now)
    }
    try group.settle()
    group.slow = [:]
    try group.pass(200)
    #expect(group.leader?.id == successor)
  }

  @Test func aSealedNodeVotesButDoesNotLead() throws {
    let group = try ReplicaGroup()
    let old = try group.waitForLeader()
    let sealed = try #require(group.replicas.values.first { $0 !== old })
    sealed.mayLead = false
    group.loses = { sender, receiver, _ in sender == old.id || receiver == old.id }
    try group.pass(10_000)
    let new = try #require(group.leader)
    #expect(new !== old && new !== sealed)
  }

  /// The library lets nodes vote only if they know that they are voters. If the leader fails before its new voter knows
  /// it, nobody could ever lead again.
  @Test func aNewVoterVotesBeforeItKnowsOfIt() throws {
    let group = try ReplicaGroup([])
    var saved = ReplicaGroup.saved([1], learners: [2])
    group.loses = { _, _, message in
      if case .append(let append) = message { append.entries.contains { $0.kind == .configuration } } else { false }
    }
    try group.add(2, saved)
    try group.add(1, saved)
    try group.pass(500)
    #expect(group.replicas[1]?.configuration.voters == [1, 2])
    #expect(group.replicas[2]?.configuration.voters == [1])
    for case .append(let entries) in group.actions[1] ?? [] { saved.entries += entries }
    saved.election.term = 2
    try group.add(1, saved)
    group.loses = { _, _, _ in false }
    try group.pass(8000)
    #expect(group.leader?.id == 1)
    #expect(group.replicas[2]?.configuration.voters == [1, 2])
  }

  /// The library never offers a snapshot that ends with the first entry.
  @Test func aClusterNeedsMoreThanOneEntry() {
    var saved = ReplicaGroup.saved([1])
    saved.snapshot?.position.index = 1
    #expect(throws: ConsensusError.self) { try Replica(1, saved, random: .seeded(1), at: 0) }
  }

  /// Short stalls must not change the leader. The end of its process must.
  @Test func nodesArePatientWithASilentLeader() throws {
    let group = try ReplicaGroup()
    let old = try group.waitForLeader()
    try group.pass(300)
    group.loses = { sender, receiver, _ in sender == old.id || receiver == old.id }
    try group.pass(2000)
    group.loses = { _, _, _ in false }
    try group.pass(500)
    #expect(group.leader === old)
    group.loses = { sender, receiver, _ in sender == old.id || receiver == old.id }
    for replica in group.replicas.values where replica !== old { replica.lost(old.id) }
    try group.pass(1500)
    #expect(group.replicas.values.contains { $0 !== old && $0.isLeading })
  }

  @Test(arguments: [1000, 10_000] as [Milliseconds]) func patienceCanBeSet(leaderTimeout: Milliseconds) throws {
    var settings = ReplicaSettings()
    settings.leaderTimeout = leaderTimeout
    let group = try ReplicaGroup(settings: settings)
    let old = try group.waitForLeader()
    try group.pass(300)
    group.loses = { sender, receiver, _ in sender == old.id || receiver == old.id }
    try group.pass(leaderTimeout - 300)
    #expect(group.replicas.values.allSatisfy { $0.leader == old.id })
    try group.pass(1500)
    #expect(group.replicas.values.contains { $0 !== old && $0.isLeading })
  }

  /// A deposed leader does not know that it is one, but nobody confirms its reads.
  @Test func readsNeedAMajority() throws {
    let group = try ReplicaGroup()
    let leader = try group.waitForLeader()
    leader.confirmRead(1, at: group.now)
    leader.confirmRead(2, at: group.now)
    try group.settle()
    #expect(group.actions[leader.id]?.contains(.confirmed([1])) == true)
    #expect(group.actions[leader.id]?.contains(.confirmed([2])) == true)
    group.loses = { sender, receiver, _ in sender == leader.id || receiver == leader.id }
    leader.confirmRead(3, at: group.now)
    try group.pass(6000)
    #expect(group.actions[leader.id]?.contains(.confirmed([3])) == false)
    #expect(group.actions[leader.id]?.contains(.refused([3])) == true)
  }

  @Test func impossibleMessagesAreRefused() throws {
    let group = try ReplicaGroup()
    let leader = try group.waitForLeader()
    let follower = try #require(group.replicas.values.first { $0 !== leader })
    let position = LogPosition(index: 3, term: 1)
    let entry = LogEntry(index: 9, term: 1, kind: .batch, payload: [])
    let wrong: [PeerMessage] = [
      .append(AppendEntries(term: 0, previous: .start, commit: 0, entries: [])),
      .append(AppendEntries(term: 2, previous: LogPosition(index: 3, term: 0), commit: 0, entries: [])),
      .append(AppendEntries(term: 2, previous: position, commit: 0, entries: [entry])),
      .append(AppendEntries(term: .max, previous: position, commit: 0, entries: [])),
      .appendResult(AppendResult(term: 2, rejected: 3, last: 3, mayLead: true)),
      .snapshotOffer(SnapshotOffer(term: 2, position: .start)),
      .voteRequest(VoteRequest(term: 2, last: LogPosition(index: 1, term: 9), disruptsLeader: false, isPreVote: false)),
    ]
    for message in wrong {
      #expect(throws: ConsensusError.self) { try follower.receive(message, from: leader.id, at: group.now) }
    }
    let second = AppendEntries(term: leader.term, previous: position, commit: 0, entries: [])
    #expect(throws: ConsensusError.self) { try leader.receive(.append(second), from: follower.id, at: group.now) }
    #expect(throws: ConsensusError.self) { try leader.receive(.append(second), from: leader.id, at: group.now) }
    try group.pass(500)
    #expect(group.leader === leader)
  }
}
