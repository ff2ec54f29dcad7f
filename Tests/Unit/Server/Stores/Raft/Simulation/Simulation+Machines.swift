import Consensus
import Primitives

@testable import RaftStore

enum MachineFault: CaseIterable {
  case emptyDisk, oldDisk, flippedBit, fullDisk, hangingDisk, clockJump, removal, newAddress, reluctance
}

/// The faults of machines, and what operators do about them.
extension Simulation {
  /// All nodes agree on the leader and on three voters. No cluster survives the loss of a second disk before that.
  private var isComplete: Bool {
    guard let leader = leader?.process?.machine.replica, leader.configuration.voters.count == nodes.count else {
      return false
    }
    return nodes.allSatisfy { node in
      guard let replica = node.process?.machine.replica, !hasUnnoticedLoss(node) else { return false }
      return replica.term == leader.term && replica.lastChange == leader.lastChange
        && replica.applied.index >= leader.lastChange && leader.configuration[node.id] != nil
        && !replica.condition.hasLostEntries
    }
  }

  func breakMachine() throws {
    guard !isQuiet else { return }
    after(random.below(900)) { try self.breakMachine() }
    let place = Int(random.below(UInt64(nodes.count)))
    let node = nodes[place]
    let fault = MachineFault.allCases[Int(random.below(UInt64(MachineFault.allCases.count)))]
    switch fault {
    case .emptyDisk:
      guard isComplete else { return }
      try replaceByEmptyNode(node)
    case .flippedBit:
      guard isComplete else { return }
      node.flipBit()
      restartSoon(node)
    case .clockJump:
      // Consensus counts uptime, which leaps after a machine was paused. A wrong date makes a node reluctant.
      node.clockOffset += 1 + random.below(random.below(2) == 0 ? 3000 : 1 << 36)
      try perform(node) { try $0.machine.replica.tick(at: self.time(of: node)) }
    case .oldDisk:
      guard isComplete else { return }
      return rollBackLater(node)
    case .fullDisk, .hangingDisk:
      if fault == .fullDisk { node.disk.state.withLock { $0.room = 0 } } else { node.isHung = true }
      after(random.below(5000)) { if !self.isQuiet { self.repair(node) } }
    case .removal, .newAddress:
      guard isComplete, let leader, var changed = leader.process?.machine.replica.configuration else { return }
      if fault == .removal {
        changed.members.removeAll { $0.id == node.id }
      } else {
        changed.members[place].address = "moved:\(now)"
      }
      try perform(leader) { try? $0.machine.replica.change(to: changed, at: self.time(of: leader)) }
    case .reluctance: node.process?.machine.replica.isReluctant = true
    }
    machineFaults[fault, default: 0] += 1
  }

  func repair(_ node: SimulatedNode) {
    node.disk.state.withLock { $0.room = nil }
    node.isHung = false
    node.losesEntries = false
  }

  /// After the loss of a volume, or after a node has moved its damaged data aside.
  func replaceByEmptyNode(_ node: SimulatedNode) throws {
    guard let place = nodes.firstIndex(where: { $0 === node }) else { return }
    node.isRetired = true
    crash(node, powerLoss: false)
    retired.append(node)
    nodes[place] = SimulatedNode(node.id + 10, random: random)
    try start(nodes[place])
  }

  /// No message of the earlier process is under way by then.
  private func restartSoon(_ node: SimulatedNode) {
    after(100) { if node.process == nil, !node.isRetired { try self.start(node) } }
  }

  // MARK: Old copies

  private func rollBackLater(_ node: SimulatedNode) {
    let putBack = node.copyDisk()
    after(200 + random.below(1500)) {
      guard !self.isQuiet, self.isComplete, let replica = node.process?.machine.replica else { return }
      self.machineFaults[.oldDisk, default: 0] += 1
      node.unnoticedLoss = (replica.last, replica.term)
      putBack()
      node.crash(powerLoss: true)
      self.restartSoon(node)
    }
  }

  func noticedLoss(of node: SimulatedNode) {
    if node.disk.state.withLock({ $0.durableNames["/data/behind"] != nil }) { node.unnoticedLoss = nil }
  }

  private func hasUnnoticedLoss(_ node: SimulatedNode) -> Bool {
    if let (last, term) = node.unnoticedLoss, let process = node.process,
      // The empty log after a received state does not know its term.
      !process.log.last.isOlder(than: last)
        || !node.stored.contents.withLock({ $0.extent.position }).isOlder(than: last),
      process.election.record.term >= term, process.election.record.vote != 0
    {
      node.unnoticedLoss = nil
    }
    return node.unnoticedLoss != nil
  }

  /// Until a leader has reached it, a node cannot know that its disk is an old copy. The manual says that writes can get
  /// lost if it votes or follows a deposed leader in that time, so the simulation prevents both.
  func carries(_ message: PeerMessage, from id: NodeID, to receiver: SimulatedNode) -> Bool {
    guard faults.machines else { return true }
    let sender = nodes.first { $0.id == id }
    switch message {
    // Its own requests arrive, because the others must learn its term.
    case .voteRequest, .voteResult: if hasUnnoticedLoss(receiver) { return false }
    case .append(let append): if sender?.losesEntries == true, !append.entries.isEmpty { return false }
    case .snapshotOffer: if sender?.losesEntries == true { return false }
    default: break
    }
    return message.term >= receiver.unnoticedLoss?.term ?? 0
  }

  // MARK: Progress

  /// Whatever happens to one node, the cluster acknowledges writes again within ten seconds.
  func checkProgress() throws {
    guard let leader else { return }
    let node = random.below(3) == 0 ? nodes[Int(random.below(UInt64(nodes.count)))] : leader
    for node in nodes { node.disk.stopAfter(nil) }
    let how = random.below(3)
    if how == 0 { node.disk.state.withLock { $0.room = 0 } }
    node.isHung = how == 1
    node.losesEntries = how == 2
    let (before, end) = (history.acknowledged, now + 10_000)
    while history.acknowledged == before, now < end {
      // Larger than a segment of the log.
      if let leader = self.leader { write(to: leader, history.moment(), bytes: 2100) {} }
      try run(atMost: 400) { history.acknowledged > before }
    }
    if history.acknowledged == before { history.note("no progress with fault \(how) of node \(node.id): \(summary)") }
    repair(node)
    try run(atMost: 12_000) { hasRecovered }
  }
}
