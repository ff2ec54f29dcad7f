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
    if let obstacle = replica.condition.obstacle {
      throw obstacle == .full ? .full : .unavailable("the cluster commits no changes now")
    }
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

  /// Changes the members. `finish` reports when they are committed, also if they are the newest ones already.
  func change(to configuration: ClusterConfiguration, as number: UInt64, at now: Milliseconds) throws(StoreError) {
    guard replica.isLeading else { throw Self.notLeader }
    if configuration != replica.configuration {
      do throws(ConsensusError) { try replica.change(to: configuration, at: now) } catch {
        throw .unavailable("\(error)")
      }
    }
    let last = replica.lastChange
    waiting.append(Group(number: number, last: last, outcomes: [.success(last)], isLogged: [true]))
  }

  /// What the caller has to do, in this order.
  func takeActions() throws(StoreError) -> [Action] {
    var actions: [Action] = []
    for action in replica.takeActions() {
      switch action {
      case .apply(let entries): try state.apply(entries)
      case .follow:
        state.discardProposals()
        actions += finishCommits()
        actions += abandonCommits("the leader changed before a majority of the nodes had the change", Self.notLeader)
      default: break
      }
      actions.append(.replica(action))
    }
    actions += finishCommits()
    if !waiting.isEmpty, let obstacle = replica.condition.obstacle {
      replica.giveUp()
      let reason = obstacle == .full ? "disks of the cluster are full" : "the cluster commits no changes now"
      actions += abandonCommits(reason, obstacle == .full ? .full : .unavailable(reason))
    }
    return actions
  }

  private func finishCommits() -> [Action] {
    let committed = state.committed.index
    let done = waiting.prefix { $0.last <= committed }
    waiting.removeFirst(done.count)
    return done.map { .finish(group: $0.number, $0.outcomes) }
  }

  /// The entries stay in the log. They can still be committed, or another leader can replace them.
  /// - Parameter refusal: for batches that are not in the log.
  private func abandonCommits(_ reason: String, _ refusal: StoreError) -> [Action] {
    defer { waiting = [] }
    return waiting.map { group in
      .finish(group: group.number, group.isLogged.map { .failure($0 ? .outcomeUnknown(reason) : refusal) })
    }
  }

  static let notLeader = StoreError.unavailable("this node is not the leader")
}
