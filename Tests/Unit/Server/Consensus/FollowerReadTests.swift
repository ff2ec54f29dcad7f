import Primitives
import Testing

@testable import Consensus

/// Reads on followers see every write that was acknowledged before they began.
@Suite struct FollowerReadTests {
  private static func confirmed(_ group: ReplicaGroup, _ id: NodeID) -> [ReadID] {
    (group.actions[id] ?? []).flatMap { action -> [ReadID] in
      if case .confirmed(let reads) = action { reads } else { [] }
    }
  }

  private static func refused(_ group: ReplicaGroup, _ id: NodeID) -> [ReadID] {
    (group.actions[id] ?? []).flatMap { action -> [ReadID] in if case .refused(let reads) = action { reads } else { [] }
    }
  }

  private static func follower(_ group: ReplicaGroup) throws -> Replica {
    let leader = try group.waitForLeader()
    return try #require(group.replicas.values.first { $0.id != leader.id })
  }

  @Test(arguments: [3, 5]) func readsWaitForNoHeartbeat(nodes: Int) throws {
    let group = try ReplicaGroup((1...NodeID(nodes)).map { $0 })
    let leader = try group.waitForLeader()
    let follower = try Self.follower(group)
    try group.propose(7, leader)
    follower.confirmFollowerRead(1, at: group.now)
    try group.settle()
    #expect(Self.confirmed(group, follower.id) == [1])
    #expect(group.payloads(follower.id) == [7])
  }

  @Test func oneRequestServesAllReadsThatWait() throws {
    let group = try ReplicaGroup()
    let follower = try Self.follower(group)
    for read in 1...9 as ClosedRange<ReadID> { follower.confirmFollowerRead(read, at: group.now) }
    try group.settle()
    #expect(Self.confirmed(group, follower.id) == Array(1...9))
    let requests = (group.actions[follower.id] ?? []).filter {
      if case .send(.readIndexRequest, _) = $0 { true } else { false }
    }
    #expect(requests.count == 2)
  }

  /// A leader that another one has replaced must not respond.
  @Test func deposedLeadersConfirmNothing() throws {
    let group = try ReplicaGroup()
    let old = try group.waitForLeader()
    group.loses = { sender, receiver, _ in sender == old.id || receiver == old.id }
    for _ in 0..<100 where !group.replicas.values.contains(where: { $0.isLeading && $0.id != old.id }) {
      try group.pass(100)
    }
    let new = try #require(group.replicas.values.first { $0.isLeading && $0.id != old.id })
    try group.propose(8, new)
    group.loses = { _, _, _ in false }
    let reader = try #require(group.replicas.values.first { $0.id != old.id && $0.id != new.id })
    reader.confirmFollowerRead(3, at: group.now)
    try group.settle()
    #expect(Self.confirmed(group, reader.id) == [3])
    #expect(group.payloads(reader.id) == [8])
  }

  @Test func lostRequestsAreRepeatedForASecond() throws {
    let group = try ReplicaGroup()
    let follower = try Self.follower(group)
    var lost = 0
    group.loses = { _, _, message in
      guard case .readIndexRequest = message, lost < 3 else { return false }
      lost += 1
      return true
    }
    follower.confirmFollowerRead(1, at: group.now)
    try group.settle()
    #expect(Self.confirmed(group, follower.id) == [])
    try group.pass(200)
    #expect(Self.confirmed(group, follower.id) == [1])
    lost = -100
    follower.confirmFollowerRead(2, at: group.now)
    try group.settle()
    try group.pass(1010)
    #expect(Self.refused(group, follower.id) == [2])
  }
}
