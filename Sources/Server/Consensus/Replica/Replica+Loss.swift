internal import Primitives

/// Followers that come back from an older copy of their disk. Raft assumes that this never happens: the leader would
/// never send the lost entries again, and the follower could help to elect a leader that lacks committed ones.
extension Replica {
  // MARK: On the leader

  /// True if the result is a refusal that contradicts what the follower has confirmed. It may only be late, but it does
  /// no harm to search for the end of the follower's log again. The follower knows which of the two it is.
  func showsLoss(_ result: AppendResult, of member: NodeID, at now: Milliseconds) throws(ConsensusError) -> Bool {
    let confirmed = core.matchIndex(of: member)
    let isLoss = result.rejected > 0 && result.last < confirmed
    var notice = leaderState.followers[member]?.loss
    if isLoss, confirmed > notice?.confirmed ?? 0 {
      // Earlier leaders may have counted on the follower, too. What they committed lies before the barrier.
      let index = max(confirmed, core.commitIndex, leaderState.barrier)
      let needed = LogPosition(index: index, term: core.term)
      notice = LossNotice(term: core.term, confirmed: confirmed, needed: needed)
    } else if result.rejected == 0, result.last >= notice?.confirmed ?? 0 {
      notice = nil
    }
    leaderState.followers[member]?.loss = notice
    if let notice { emit(.send(.loss(notice), to: member)) }
    // The next term begins without any confirmations.
    if isLoss, !core.forgetProgress(of: member) { try resign(for: 0, at: now) }
    return isLoss
  }

  // MARK: On the follower

  /// Until it has caught up, this node does not lead, and ignores candidates that lack what it has lost.
  func receive(_ notice: LossNotice, from sender: NodeID) throws(ConsensusError) {
    if let fault = MessageCheck.fault(in: .loss(notice), from: sender, of: id) { throw .invalidMessage(fault) }
    guard notice.term == core.term, core.state == .follower, loss?.isOlder(than: notice.needed) != false,
      core.lastStored < notice.confirmed || last.term < notice.term
    else { return }
    loss = notice.needed
    emit(.saveLoss(loss))
  }

  func noteRecovery() {
    guard let needed = loss, let term = tail.term(at: core.lastStored),
      !LogPosition(index: core.lastStored, term: term).isOlder(than: needed)
    else { return }
    loss = nil
    emit(.saveLoss(nil))
  }
}
