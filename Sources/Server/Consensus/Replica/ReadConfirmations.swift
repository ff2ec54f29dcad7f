internal import Primitives

/// Confirms that this node is still the leader, before reads rely on its state. A majority must answer in a round that
/// began after the read arrived. One round serves all reads that wait.
struct ReadConfirmations {
  private var waiting: [ReadID] = []
  private var inRound: [ReadID] = []
  private var answers: Set<NodeID> = []
  private(set) var round: UInt64 = 0

  var isRunning: Bool { !inRound.isEmpty }
  var isDue: Bool { inRound.isEmpty && !waiting.isEmpty }

  mutating func add(_ read: ReadID) { waiting.append(read) }

  mutating func begin() {
    round += 1
    inRound = waiting
    waiting = []
    answers = []
  }

  mutating func answer(_ member: NodeID, round: UInt64) {
    if round == self.round, isRunning { answers.insert(member) }
  }

  /// The confirmed reads, if a majority of the voters has answered.
  mutating func takeConfirmed(voters: [NodeID], own: NodeID) -> [ReadID] {
    guard isRunning, voters.filter({ $0 == own || answers.contains($0) }).count > voters.count / 2 else { return [] }
    defer { inRound = [] }
    return inRound
  }

  mutating func takeAll() -> [ReadID] {
    defer { (waiting, inRound) = ([], []) }
    return inRound + waiting
  }
}
