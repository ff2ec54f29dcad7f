import Primitives
import Testing

@testable import Consensus

/// Nodes that respond, but store or commit nothing.
@Suite struct ProgressTests {
  @Test(arguments: [false, true]) func aLeaderThatCannotStoreHandsOver(isFull: Bool) throws {
    let group = try ReplicaGroup()
    let old = try group.waitForLeader()
    group.slow[old.id] = []
    try group.propose(1, old)
    if isFull { try old.setFull(true, at: group.now) }
    try group.pass(isFull ? 0 : 2500)
    #expect(isFull || old.isLeading)
    try group.pass(isFull ? 300 : 1500)
    let new = try #require(group.leader)
    #expect(new !== old && group.payloads(new.id) == [1])
  }

  @Test func aLeaderWhoseEntriesDoNotArriveResigns() throws {
    let group = try ReplicaGroup()
    let old = try group.waitForLeader()
    group.loses = { sender, _, message in
      if case .append(let append) = message { sender == old.id && !append.entries.isEmpty } else { false }
    }
    try group.propose(1, old)
    try group.pass(8000)
    #expect(group.leader != nil && group.leader !== old)
  }

  @Test(arguments: [false, true]) func withoutAMajorityThatStoresTheLeaderStaysAndReads(isFull: Bool) throws {
    let group = try ReplicaGroup()
    let leader = try group.waitForLeader()
    let (followers, term) = (group.followers(of: leader), leader.term)
    for follower in followers { group.slow[follower.id] = [] }
    try group.propose(1, leader)
    for follower in followers { try follower.setFull(isFull, at: group.now) }
    try group.pass(isFull ? 300 : 15_500)
    #expect(leader.condition.obstacle == (isFull ? .full : .stalled))
    #expect(throws: ConsensusError.self) { try leader.propose([[2]], at: group.now) }
    leader.giveUp()
    leader.confirmRead(1, at: group.now)
    try group.settle()
    #expect(group.actions[leader.id]?.contains(.confirmed([1])) == true)

    // The caller does not expect the first entry any more.
    try group.release(followers[0])
    try group.pass(300)
    #expect(group.payloads(leader.id) == [1] && leader.condition.isSuspended && !leader.isLeading)
    leader.resume()
    try group.propose(3, leader)
    #expect(group.payloads(leader.id) == [1, 3] && leader.term == term)
    // Entries do not pile up in the memory of the other follower.
    #expect(group.slow[followers[1].id]?.count == 1)
  }

  @Test(arguments: [false, true]) func reluctantNodesLeadOnlyIfNoOtherCan(areAll: Bool) throws {
    for place in 0..<2 {
      let group = try ReplicaGroup()
      let old = try group.waitForLeader()
      let followers = group.followers(of: old)
      followers[place].isReluctant = true
      followers[1 - place].isReluctant = areAll
      try group.pass(300)
      group.cutOff(old.id)
      try group.pass(8000)
      #expect(areAll ? group.leader != nil : group.leader === followers[1 - place])
    }
  }

  @Test(arguments: 0..<2) func aLeaderPrefersAWillingSuccessor(place: Int) throws {
    let group = try ReplicaGroup()
    let old = try group.waitForLeader()
    let followers = group.followers(of: old)
    followers[place].isReluctant = true
    try group.pass(300)
    try old.handOver(at: group.now)
    try group.pass(200)
    #expect(group.leader === followers[1 - place])
  }
}
