internal import Primitives

/// Who leads next.
extension Replica {
  /// How long a reluctant node lets the others go first. They need 0.3 to 0.6 seconds for each attempt.
  private static var hesitation: Milliseconds { 2000 }
  /// How long a leader that hands over waits for a node that is not reluctant.
  private static var choosiness: Milliseconds { 1000 }

  var isEligible: Bool { mayLead && loss == nil }

  func mayCampaign(at now: Milliseconds) -> Bool {
    let hesitates = isReluctant || disk.isBlocked
    return now >= health.abstentionEnd && (!hesitates || now >= health.leaderChange + Self.hesitation)
  }

  /// Stops new entries, waits until another voter has all existing ones, and then lets it take over. The library itself
  /// would hand over too early, and never try again.
  /// - Parameter successors: the nodes to choose from. Nil for all.
  package func handOver(to successors: [NodeID]? = nil, at now: Milliseconds) throws(ConsensusError) {
    guard leaderState.isLeading, configuration.voters.count > 1 else { throw .notLeader }
    leaderState.handoverEnd = now + settings.handoverTimeout
    leaderState.successors = successors
    try continueHandover(at: now)
  }

  /// The voters that could lead if they had all entries.
  var candidates: [NodeID] {
    configuration.voters.filter {
      guard let follower = leaderState.followers[$0] else { return false }
      return follower.lastResponse != nil && follower.mayLead && !follower.disk.isBlocked
    }
  }

  func continueHandover(at now: Milliseconds) throws(ConsensusError) {
    guard let end = leaderState.handoverEnd, core.state == .leader, !core.isTransferring else { return }
    // Otherwise, the successor could not commit its first entry, and nobody would serve reads.
    guard hasWorkingMajority(configuration, at: now) else { return }
    let allowed = candidates.filter { leaderState.successors?.contains($0) != false && isWorking($0, at: now) }
    let willing = allowed.filter { leaderState.followers[$0]?.isReluctant == false }
    let isChoosy = !willing.isEmpty && now + settings.handoverTimeout < end + Self.choosiness
    let successor = (isChoosy ? willing : willing + allowed).first { core.matchIndex(of: $0) == core.lastIndex }
    if let successor { try take(try core.transfer(to: successor, at: now), at: now) }
  }

  /// Ends the term although no other node has all entries.
  /// - Parameter pause: how long this node stays out of elections.
  func resign(for pause: Milliseconds, at now: Milliseconds) throws(ConsensusError) {
    health.abstentionEnd = now + pause
    try take(try core.resign(at: now), at: now)
  }
}
