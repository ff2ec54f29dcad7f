import Consensus
import Primitives
import StorageAPI
import Testing

@testable import RaftStore

private struct NoContents: StoreContents {
  func forEach(_ body: (_ key: [UInt8], _ value: [UInt8]) throws -> Void) throws {}
}

@Suite struct ProposalsTests {
  private static func put(_ key: String, _ value: UInt8) -> [WriteBatch.Write] { [.put(key: key, value: [value])] }

  private func openState() throws -> OverlaidState {
    let disk = SimulatedDisk(random: .seeded(1))
    let log = try SegmentLog(
      SegmentLog.Settings(folder: "/data/log", segmentBytes: 1024), files: disk, random: .seeded(1), state: .start)
    return try OverlaidState(
      replaying: log, onto: SimulatedState(disk: disk), from: .start, stepEntries: 100,
      counters: Locked(RaftStoreStatistics()), report: { _, _ in })
  }

  @Test func onlyPreconditionsSeeProposedChanges() throws {
    let state = try openState()
    state.apply([(1, Self.put("a", 1))], upTo: LogPosition(index: 1, term: 1))
    state.propose([(2, Self.put("a", 2)), (3, Self.put("b", 3))])
    state.propose([(4, Self.put("a", 4))])
    func proposed(_ key: String) throws -> CommitIndex? {
      let view = try state.viewWithProposals()
      defer { view.state.end() }
      return try view.value(Array(key.utf8))?.index
    }
    #expect(try state.get("a")?.index == 1)
    #expect(try proposed("a") == 4)
    #expect(try state.list("", after: nil, limit: 9) == ["a"])
    let entry = LogEntry(index: 2, term: 1, kind: .batch, payload: [])
    try state.apply([entry])
    #expect(try state.get("a")?.index == 2)
    #expect(try state.get("b") == nil)
    #expect(try proposed("b") == 3)
    state.discardProposals()
    #expect(try proposed("b") == nil)
    #expect(try proposed("a") == 2)
    #expect(state.committed.index == 2)
  }

  @Test func entriesOfOtherNodesAreDecoded() throws {
    let state = try openState()
    let change = ClusterConfiguration([Member(id: 1, name: "n1", address: "a:1", role: .voter)]).encoded
    try state.apply([
      LogEntry(index: 1, term: 1, kind: .batch, payload: BatchCodec.encode(Self.put("a", 1))),
      LogEntry(index: 2, term: 2, kind: .barrier, payload: []),
      LogEntry(index: 3, term: 2, kind: .configuration, payload: change),
    ])
    #expect(try state.get("a") == StoredValue(bytes: [1], index: 1))
    #expect(try state.get(ClusterRecord.key) == StoredValue(bytes: change, index: 3))
    #expect(state.committed == LogPosition(index: 3, term: 2))
    #expect(throws: StoreError.self) { try state.apply([LogEntry(index: 4, term: 2, kind: .batch, payload: [9])]) }
  }

  @Test func observersLearnOfCommittedChangesInOrder() throws {
    let state = try openState()
    let seen = Locked<[StoreChange]>([])
    state.observe { change in seen.withLock { $0.append(change) } }
    state.propose([(1, Self.put("a", 1)), (2, Self.put("b", 2))])
    #expect(seen.withLock { $0 }.isEmpty)
    try state.apply([1, 2].map { LogEntry(index: $0, term: 1, kind: .batch, payload: []) })
    try state.replace(with: NoContents(), at: LogPosition(index: 3, term: 1)) {}
    #expect(
      seen.withLock { $0 } == [
        .writes(Self.put("a", 1), index: 1), .writes(Self.put("b", 2), index: 2), .everything(index: 3),
      ])
  }
}
