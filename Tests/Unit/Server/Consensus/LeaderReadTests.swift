import Primitives
import Testing

@testable import Consensus

/// The leader asks as few followers as it can before it serves a read.
@Suite struct LeaderReadTests {
  /// Returns the followers that were asked at once.
  private func read(_ id: ReadID, _ leader: Replica, _ group: ReplicaGroup) throws -> [NodeID] {
    let before = group.actions[leader.id]?.count ?? 0
    leader.confirmRead(id, at: group.now)
    try group.settle()
    return (group.actions[leader.id] ?? []).dropFirst(before).compactMap {
      if case .send(.confirm, let receiver) = $0 { receiver } else { nil }
    }
  }

  private func isConfirmed(_ id: ReadID, _ leader: Replica, _ group: ReplicaGroup) -> Bool {
    group.actions[leader.id]?.contains(.confirmed([id])) == true
  }

  @Test(arguments: [3, 4, 5]) func othersAreAskedOnlyIfTheQuickestAreSilent(nodes: Int) throws {
    let group = try ReplicaGroup(Array(1...NodeID(nodes)))
    let leader = try group.waitForLeader()
    #expect(try read(1, leader, group).count == nodes - 1)
    let quickest = try read(2, leader, group)
    #expect(quickest.count == nodes / 2 && isConfirmed(2, leader, group))
    group.cutOff(quickest[0])
    #expect(try read(3, leader, group) == quickest)
    #expect(!isConfirmed(3, leader, group) && leader.deadline <= group.now + 10)
    try group.pass(10)
    #expect(isConfirmed(3, leader, group))
    #expect(try !read(4, leader, group).contains(quickest[0]))
    #expect(isConfirmed(4, leader, group))
    try group.pass(100)
    #expect(try read(5, leader, group).count == nodes - 1)
  }

  @Test func answersToEarlierRoundsConfirmNothing() throws {
    let group = try ReplicaGroup()
    let leader = try group.waitForLeader()
    let followers = try read(1, leader, group)
    group.cutOff(leader.id)
    _ = try read(2, leader, group)
    for follower in followers {
      try leader.receive(.confirmed(ConfirmationRound(term: leader.term, number: 1)), from: follower, at: group.now)
    }
    try group.pass(500)
    #expect(isConfirmed(1, leader, group) && !isConfirmed(2, leader, group))
  }
}
