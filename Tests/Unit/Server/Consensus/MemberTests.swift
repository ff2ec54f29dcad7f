import Primitives
import Testing

@testable import Consensus

/// Changes of the members, and members that have lost entries.
@Suite struct MemberTests {
  /// The library would leave each position the confirmations of the member that had it before.
  @Test func aChangeAddsOrRemovesOneMember() throws {
    let group = try ReplicaGroup([1, 2, 3, 4, 5])
    let leader = try group.waitForLeader()
    try group.pass(200)
    let members = leader.configuration.members
    let others = members.filter { $0.id != leader.id }
    let (new, newer) = (ReplicaGroup.member(8, .learner), ReplicaGroup.member(9, .learner))
    var wrong: [[Member]] = [members.reversed(), members + [new, newer], members.reversed() + [new], others]
    wrong.append(members.filter { $0 != others[0] && $0 != others[1] })
    for other in others {
      wrong.append(members.filter { $0 != other } + [new])
      wrong.append(members.map { $0 == other ? new : $0 })
    }
    for members in wrong {
      #expect(throws: ConsensusError.self) { try leader.change(to: ClusterConfiguration(members), at: group.now) }
    }
    #expect(leader.configuration.members == members)
    try leader.change(to: ClusterConfiguration(members.filter { $0 != others[0] }), at: group.now)
  }

  @Test func aChangeLeavesAWorkingMajority() throws {
    let group = try ReplicaGroup()
    let leader = try group.waitForLeader()
    let followers = group.followers(of: leader)
    group.cutOff(followers[0].id)
    try group.pass(3000)
    let without = { (id: NodeID) in ClusterConfiguration(leader.configuration.members.filter { $0.id != id }) }
    #expect(throws: ConsensusError.self) { try leader.change(to: without(followers[1].id), at: group.now) }
    try leader.change(to: without(followers[0].id), at: group.now)
  }

  /// The library would go back to the members before both changes.
  @Test func aReplacedChangeLeavesTheOneBefore() throws {
    let follower = try Replica(3, ReplicaGroup.saved([1, 2, 3, 4]), random: .seeded(1), at: 0)
    func append(_ index: UInt64, term: UInt64, _ voters: [NodeID]) throws {
      let members = ClusterConfiguration(voters.map { ReplicaGroup.member($0) })
      let entry = LogEntry(
        index: index, term: term, kind: voters.isEmpty ? .barrier : .configuration,
        payload: voters.isEmpty ? [] : members.encoded)
      let previous = LogPosition(index: index - 1, term: 1)
      let message = AppendEntries(term: term, previous: previous, commit: index - 1, entries: [entry])
      try follower.receive(.append(message), from: term, at: 0)
      follower.saved(at: 0)
    }
    follower.saved(at: 0)
    try append(3, term: 1, [1, 2, 3])
    try append(4, term: 1, [1, 2, 3, 5])
    try append(4, term: 2, [])
    #expect(follower.configuration.voters == [1, 2, 3])
    try follower.stored(LogPosition(index: 4, term: 2), at: 0)
    _ = follower.takeActions()
    try follower.tick(at: 5000)
    var asked: [NodeID] = []
    for case .send(.voteRequest, let receiver) in follower.takeActions() { asked.append(receiver) }
    #expect(asked == [1, 2])
  }

  @Test func aNodeFromAnOldCopyCatchesUp() throws {
    let group = try ReplicaGroup()
    let leader = try group.waitForLeader()
    let (id, term) = (group.followers(of: leader)[0].id, leader.term)
    try group.propose(1, leader)
    try group.add(id, ReplicaGroup.saved([1, 2, 3]))
    try group.pass(500)
    #expect(group.replicas[id]?.applied == leader.applied && leader.isLeading(term))
    #expect(group.actions[id]?.contains(.saveLoss(leader.applied)) == true)
    #expect(group.replicas[id]?.condition == ReplicaCondition())
  }

  /// The write is only on the leader's disk then.
  @Test(arguments: [false, true]) func aNodeThatHasLostAWriteElectsNobodyWhoLacksIt(restarts: Bool) throws {
    let group = try ReplicaGroup()
    let leader = try group.waitForLeader()
    let ids = group.followers(of: leader).map(\.id)
    group.cutOff(ids[1])
    try group.propose(1, leader)
    group.loses = { _, receiver, message in
      if case .append(let append) = message { receiver == ids[1] || !append.entries.isEmpty } else { false }
    }
    var saved = ReplicaGroup.saved([1, 2, 3])
    try group.add(ids[0], saved)
    try group.pass(300)
    #expect(group.replicas[ids[0]]?.condition.hasLostEntries == true)
    group.cutOff(leader.id)
    for case .saveLoss(let needed) in group.actions[ids[0]] ?? [] { saved.loss = needed }
    if restarts { try group.add(ids[0], saved) }
    try group.pass(8000)
    #expect(group.leader == nil)
    group.loses = { _, _, _ in false }
    try group.pass(3000)
    #expect(group.payloads(ids[1]) == [1])
  }

  /// It may have voted for that leader before.
  @Test func aNodeDoesNotVoteInATermThatHasALeader() throws {
    let node = try Replica(3, ReplicaGroup.saved([1, 2, 3]), random: .seeded(1), at: 0)
    let last = LogPosition(index: 2, term: 1)
    try node.receive(.append(AppendEntries(term: 2, previous: last, commit: 2, entries: [])), from: 1, at: 0)
    let request = VoteRequest(term: 2, last: last, disruptsLeader: true, isPreVote: false)
    try node.receive(.voteRequest(request), from: 2, at: 0)
    for _ in 0..<3 { node.saved(at: 0) }
    let refusal = VoteResult(term: 2, isGranted: false, isPreVote: false)
    #expect(node.takeActions().contains(.send(.voteResult(refusal), to: 2)))
  }
}
