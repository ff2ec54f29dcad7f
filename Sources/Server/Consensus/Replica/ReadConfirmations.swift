internal import Primitives

/// Confirms that this node is still the leader, before reads rely on its state. A majority must respond in a round that
/// began after the read arrived. One round serves all reads that wait.
///
/// A round first goes only to the voters that completed the last one. The time decides who is asked, but never whether
/// a read is confirmed.
struct ReadConfirmations {
  private var waiting: [ReadID] = []
  private var inRound: [ReadID] = []
  private var responses: Set<NodeID> = []
  private(set) var round: UInt64 = 0
  /// When to ask all voters, because the first ones have not responded.
  private(set) var deadline: Milliseconds?
  /// When a round begins with all voters again, to find the quickest ones.
  private var nextRace: Milliseconds = 0

  private static let timeout: Milliseconds = 10
  private static let raceInterval: Milliseconds = 100

  var isRunning: Bool { !inRound.isEmpty }
  var isDue: Bool { inRound.isEmpty && !waiting.isEmpty }

  mutating func add(_ read: ReadID) { waiting.append(read) }

  /// - Returns: the voters to ask.
  mutating func begin(voters: [NodeID], own: NodeID, at now: Milliseconds) -> [NodeID] {
    defer { responses.removeAll(keepingCapacity: true) }
    round += 1
    inRound = waiting
    waiting = []
    if now < nextRace, hasMajority(voters, own) {
      deadline = now + Self.timeout
      return voters.filter(responses.contains)
    }
    nextRace = now + Self.raceInterval
    return voters.filter { $0 != own }
  }

  /// - Returns: all voters whose response is missing.
  mutating func widen(voters: [NodeID], own: NodeID) -> [NodeID] {
    deadline = nil
    return voters.filter { $0 != own && !responses.contains($0) }
  }

  private func hasMajority(_ voters: [NodeID], _ own: NodeID) -> Bool {
    voters.count { $0 == own || responses.contains($0) } > voters.count / 2
  }

  mutating func respond(_ member: NodeID, round: UInt64) {
    if round == self.round, isRunning { responses.insert(member) }
  }

  /// The confirmed reads, if a majority of the voters has responded.
  mutating func takeConfirmed(voters: [NodeID], own: NodeID) -> [ReadID] {
    guard isRunning, hasMajority(voters, own) else { return [] }
    defer {
      inRound = []
      deadline = nil
    }
    return inRound
  }

  mutating func takeAll() -> [ReadID] {
    defer {
      waiting = []
      inRound = []
      deadline = nil
    }
    return inRound + waiting
  }
}
