internal import Consensus
internal import Primitives
internal import StorageAPI

/// The store of a node in a cluster, as a state machine. Like `Replica`, it has no threads, clock or network, so tests
/// can run a whole cluster in virtual time. It decides about commits, and applies what the cluster has agreed on.
final class ReplicatedState {
  typealias Outcome = CommitQueue.Outcome

  enum Action {
    /// Report the outcomes of a call of `commit`.
    case finish(group: UInt64, [Outcome])
    case replica(ReplicaAction)
  }

  private struct Group {
    let number: UInt64
    /// The last entry that the outcomes depend on.
    let last: CommitIndex
    let outcomes: [Outcome]
    /// For each batch, whether it is in the log.
    let isLogged: [Bool]
  }

  let replica: Replica
  let state: OverlaidState
  private var waiting: [Group] = []

  init(_ replica: Replica, _ state: OverlaidState) {
    self.replica = replica
    self.state = state
  }

  /// A decision about batches, which holds in one term.
  struct Proposal {
    fileprivate let decision: GroupDecision
    fileprivate let isChange: [Bool]
    fileprivate let term: UInt64
  }

  /// Checks the preconditions of batches. Propose the result before the next group is checked. This reads the disk, so
  /// it needs no exclusive access to the replica.
  static func decide(
    _ batches: [WriteBatch], term: UInt64, _ state: OverlaidState
  ) throws(StoreError) -> Proposal {
    let decision = try GroupDecision(batches, after: state.committed.index) { () throws(StoreError) in
      try state.viewWithProposals()
    }
    return Proposal(decision: decision, isChange: batches.map { !$0.isEmpty }, term: term)
  }

  /// Adds the accepted batches to the log. `finish` reports the outcomes, unless this throws. Then nothing was written.
  func propose(_ proposal: Proposal, as number: UInt64, at now: Milliseconds) throws(StoreError) {
    guard replica.isLeading, replica.term == proposal.term else { throw Self.notLeader }
    let decision = proposal.decision
    // A conflict with a proposed change also waits, because the caller reads again, and must see that change.
    var last = replica.last.index
    if !decision.writes.isEmpty {
      do throws(ConsensusError) {
        last = try replica.propose(decision.writes.map(BatchCodec.encode), at: now).index
      } catch { throw error == .notLeader ? Self.notLeader : .unavailable("\(error)") }
      state.propose(decision.entries(after: last))
    }
    let outcomes = decision.outcomes(after: last)
    let isLogged = zip(proposal.isChange, outcomes).map { isChange, outcome in
      if case .success = outcome { isChange } else { false }
    }
    waiting.append(
      Group(
        number: number, last: last + CommitIndex(decision.writes.count), outcomes: outcomes, isLogged: isLogged))
  }

  /// What the caller has to do, in this order.
  func takeActions() throws(StoreError) -> [Action] {
    var actions: [Action] = []
    for action in replica.takeActions() {
      switch action {
      case .apply(let entries): try state.apply(entries)
      case .follow:
        state.discardProposals()
        actions += abandonCommits()
      default: break
      }
      actions.append(.replica(action))
    }
    return actions + finishCommits()
  }

  private func finishCommits() -> [Action] {
    let committed = state.committed.index
    let done = waiting.prefix { $0.last <= committed }
    waiting.removeFirst(done.count)
    return done.map { .finish(group: $0.number, $0.outcomes) }
  }

  /// The next leader may have the entries, or replace them.
  private func abandonCommits() -> [Action] {
    defer { waiting = [] }
    return waiting.map { group in
      .finish(
        group: group.number,
        group.isLogged.map {
          .failure(
            $0 ? .outcomeUnknown("the leader changed before a majority of the nodes had the change") : Self.notLeader)
        })
    }
  }

  static let notLeader = StoreError.unavailable("this node is not the leader")
}
