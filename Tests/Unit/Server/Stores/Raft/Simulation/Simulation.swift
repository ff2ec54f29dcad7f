import Consensus
import Primitives
import StorageAPI

@testable import RaftStore

/// A cluster with its clients in virtual time. The seed decides everything: delays, lost and reordered messages, slow
/// disks, partitions and crashes.
final class Simulation {
  struct Faults {
    /// One of so many messages is lost. 0 for none.
    var lossRate: UInt64 = 30
    var crashes = true
    var partitions = true
    var stalls = true
    /// Lost, old, damaged, full and hanging disks, clocks that jump, and changes of the members.
    var machines = false
  }

  let seed: UInt64
  let random: RandomSource
  let faults: Faults
  private(set) var now: Milliseconds = 0
  private var queue = EventQueue()
  var nodes: [SimulatedNode] = []
  var retired: [SimulatedNode] = []
  var history = History()
  private(set) var crashes = 0
  private(set) var elections = 0
  private(set) var snapshots = 0
  private(set) var followerReads = 0

  /// Nodes of different groups do not reach each other.
  private var groups: [NodeID: Int] = [:]
  private var finish: [UInt64: ([CommitQueue.Outcome]) -> Void] = [:]
  private var reads: [ReadID: (Bool) -> Void] = [:]
  private var numbers: UInt64 = 0
  private(set) var isQuiet = false
  /// How often each fault of `Simulation+Machines` has happened.
  var machineFaults: [MachineFault: Int] = [:]
  /// The voters when each node last applied entries.
  private var earlierVoters: [NodeID: [NodeID]] = [:]

  init(seed: UInt64, nodes count: Int = 3, faults: Faults = Faults()) throws {
    self.seed = seed
    self.faults = faults
    random = .seeded(seed)
    nodes = (1...UInt64(count)).map { SimulatedNode($0, random: random) }
    nodes[0].begin(ClusterConfiguration([Self.member(1, .voter)]))
    for node in nodes { try start(node) }
    if faults.machines { join(0, at: 100) }
    // One after the other joins.
    for node in nodes.dropFirst() { join(Int(node.id) - 1, at: 200 * node.id) }
  }

  /// A node that has lost its volume comes back with the same name, and an id that is greater by ten.
  static func member(_ id: NodeID, _ role: Member.Role) -> Member {
    Member(id: id, name: "n\(id % 10)", address: "n\(id):1", role: role)
  }

  // MARK: Running

  /// - Parameter end: from then on, there are no new faults, and the cluster has to recover.
  func run(until end: Milliseconds, recovery: Milliseconds = 12_000) throws {
    if faults.crashes || faults.partitions { after(random.below(1500)) { try self.makeTrouble(until: end) } }
    if faults.machines { after(1000) { try self.breakMachine() } }
    after(end) {
      self.isQuiet = true
      self.groups = [:]
      for node in self.nodes { self.repair(node) }
    }
    try run(atMost: end + recovery) { now > end + 3500 && hasRecovered }
    if faults.machines, hasRecovered { try checkProgress() }
    history.check()
  }

  func run(atMost span: Milliseconds, until isDone: () -> Bool) throws {
    let end = now + span
    while now < end, !isDone(), let event = queue.next() {
      now = event.time
      try event.action()
    }
  }

  /// All nodes are voters and have the same data.
  var hasRecovered: Bool {
    guard let leader = leader?.process?.machine,
      leader.replica.configuration.voters.sorted() == nodes.map(\.id).sorted()
    else {
      return false
    }
    return nodes.allSatisfy {
      $0.process?.machine.replica.applied == leader.replica.last
        && $0.process?.machine.replica.condition == ReplicaCondition()
    }
  }

  /// What each node knows, for the message of a failed test.
  var summary: String {
    nodes.map { node in
      guard let replica = node.process?.machine.replica else { return "node \(node.id) is down" }
      let members = replica.configuration.members.map { "\($0.id)\($0.role == .voter ? "v" : "l")" }.joined()
      return "node \(node.id): term \(replica.term), applied \(replica.applied.index) of \(replica.last.index), leader "
        + "\(replica.leader ?? 0), members \(members), \(replica.condition)"
    }.joined(separator: "; ")
  }

  func after(_ delay: Milliseconds, _ action: @escaping () throws -> Void) { queue.add(at: now + delay, action) }

  func time(of node: SimulatedNode) -> Milliseconds { now + node.clockOffset }

  var leader: SimulatedNode? { nodes.first { $0.process?.machine.replica.isLeading == true } }

  func start(_ node: SimulatedNode) throws {
    do {
      try node.start(at: time(of: node))
      try settle(node)
    } catch { try handle(error, of: node) }
  }

  private func handle(_ error: any Error, of node: SimulatedNode) throws {
    if case ConsensusError.invalidMessage(let text) = error { return history.note("node \(node.id) got \(text)") }
    if case ConsensusError.failed(let text) = error { history.note("node \(node.id) failed: \(text)") }
    if case StoreError.damaged(let text) = error {
      if node.hasFlippedBit { return try replaceByEmptyNode(node) }
      history.note("node \(node.id): \(text)")
    }
    // Its disk has stopped.
    crash(node, powerLoss: false)
  }

  /// Runs an event of a node. If its disk has stopped, the process ends.
  func perform(_ node: SimulatedNode, _ body: (SimulatedNode.Process) throws -> Void) throws {
    guard let process = node.process else { return }
    do {
      try body(process)
      if node.process === process { try settle(node) }
    } catch { try handle(error, of: node) }
  }

  func crash(_ node: SimulatedNode, powerLoss: Bool) {
    crashes += 1
    node.crash(powerLoss: powerLoss)
    after(1 + random.below(isQuiet ? 100 : 2000)) {
      if node.process == nil, !node.isRetired { try self.start(node) }
    }
  }

  // MARK: What a node wants done

  private func settle(_ node: SimulatedNode) throws {
    guard let process = node.process else { return }
    for action in try process.machine.takeActions() {
      guard node.process === process else { return }
      switch action {
      case .finish(let group, let outcomes): finish.removeValue(forKey: group)?(outcomes)
      case .replica(let action): try perform(action, of: node, process)
      }
    }
    let deadline = process.machine.replica.deadline
    if deadline != process.deadline {
      process.deadline = deadline
      after(max(deadline, time(of: node)) - time(of: node)) { [weak process] in
        guard let process, node.process === process else { return }
        process.deadline = 0
        try self.perform(node) { try $0.machine.replica.tick(at: self.time(of: node)) }
      }
    }
  }

  private func perform(_ action: ReplicaAction, of node: SimulatedNode, _ process: SimulatedNode.Process) throws {
    switch action {
    case .save, .saveLoss, .append, .sendStored:
      process.work.append(action)
      useDisk(of: node, process)
    case .send(let message, let receiver): send(message, from: node.id, to: receiver)
    case .apply(let entries):
      history.applied(entries, by: node.id)
      if let last = entries.last { checkMajority(of: last.position, process.machine.replica) }
    case .lead: elections += 1
    case .follow(let leader) where leader == node.id:
      after(20) { try self.perform(node) { $0.machine.replica.resume() } }
    case .follow, .discardSnapshot: break
    case .confirmed(let ids): for id in ids { reads.removeValue(forKey: id)?(true) }
    case .refused(let ids): for id in ids { reads.removeValue(forKey: id)?(false) }
    case .fetchSnapshot(let source, _): fetchSnapshot(for: node, process, from: source)
    case .install:
      guard let (_, contents) = process.received else { return }
      snapshots += 1
      try node.install(contents, at: time(of: node))
      try settle(node)
    }
  }

  /// Clients get their acknowledgements when the leader applies an entry. The members can have changed once since it
  /// was committed.
  private func checkMajority(of entry: LogPosition, _ replica: Replica) {
    let voters = replica.configuration.voters
    let earlier = earlierVoters.updateValue(voters, forKey: replica.id) ?? voters
    guard replica.isLeading(entry.term) else { return }
    let disks = (nodes + retired).filter { $0.hasStored(entry) }.map(\.id)
    if ![voters, earlier].contains(where: { $0.filter(disks.contains).count > $0.count / 2 }) {
      history.note("entry \(entry.index) was committed on the disks \(disks) of \(voters)")
    }
  }

  /// The disk does one thing after the other. Waiting entries share a frame of the log.
  private func useDisk(of node: SimulatedNode, _ process: SimulatedNode.Process) {
    guard !process.isDiskBusy, !process.work.isEmpty else { return }
    process.isDiskBusy = true
    let isStalled = faults.stalls && !isQuiet && random.below(300) == 0
    after(node.isHung ? 300 : random.below(isStalled ? 2000 : 4)) { [weak process] in
      guard let process, node.process === process else { return }
      process.isDiskBusy = false
      if node.isHung { return self.useDisk(of: node, process) }
      try self.perform(node) { process in
        let first = process.work.removeFirst()
        switch first {
        case .save(let record): process.backlog.record = record
        case .saveLoss(let needed):
          try? node.lossFile.write(needed, of: node.id)
          if needed != nil { self.noticedLoss(of: node) }
        case .append(let entries):
          process.backlog.add(entries)
          while case .append(let more)? = process.work.first {
            process.backlog.add(more)
            process.work.removeFirst()
          }
        case .sendStored(var message, let count, let receiver):
          guard process.machine.replica.isLeading(message.term) else { break }
          message.entries = try process.log.read(from: message.previous.index + 1, atMost: count)
          guard message.entries.first?.index == message.previous.index + 1 else { break }
          for part in message.split(byteLimit: 100) { self.send(.append(part), from: node.id, to: receiver) }
        default: break
        }
        try self.writeBacklog(of: node, process)
      }
      self.useDisk(of: node, process)
    }
  }

  private func writeBacklog(of node: SimulatedNode, _ process: SimulatedNode.Process) throws {
    let replica = process.machine.replica
    if let last = try process.backlog.writeEntries(to: process.log) {
      node.noteStored(last)
      try replica.stored(last, at: time(of: node))
    }
    if try process.backlog.writeRecord(to: process.election) { replica.saved(at: time(of: node)) }
    guard process.isFull == process.backlog.isEmpty else { return }
    process.isFull.toggle()
    try replica.setFull(process.isFull, at: time(of: node))
    if process.isFull { retryWriting(of: node, process) }
  }

  private func retryWriting(of node: SimulatedNode, _ process: SimulatedNode.Process) {
    after(500) { [weak process] in
      guard let process, node.process === process, process.isFull else { return }
      try self.perform(.append([]), of: node, process)
      self.retryWriting(of: node, process)
    }
  }

  private func isConnected(_ a: NodeID, _ b: NodeID) -> Bool { groups[a, default: 0] == groups[b, default: 0] }

  private func send(_ message: PeerMessage, from sender: NodeID, to receiver: NodeID) {
    if !isQuiet, faults.lossRate > 0, random.below(faults.lossRate) == 0 { return }
    guard let node = nodes.first(where: { $0.id == receiver }) else { return }
    // Different delays change the order.
    after(1 + random.below(random.below(20) == 0 ? 60 : 4)) {
      guard self.isConnected(sender, receiver), self.carries(message, from: sender, to: node) else { return }
      try self.perform(node) { try $0.machine.replica.receive(message, from: sender, at: self.time(of: node)) }
    }
  }

  private func fetchSnapshot(for node: SimulatedNode, _ process: SimulatedNode.Process, from source: NodeID) {
    after(5 + random.below(300)) { [weak process] in
      guard let process, node.process === process else { return }
      try self.perform(node) { process in
        guard self.isConnected(node.id, source), self.random.below(4) > 0, !node.isHung,
          let machine = self.nodes.first(where: { $0.id == source })?.process?.machine, machine.replica.leader == source
        else { return process.machine.replica.snapshotFailed() }
        var contents = SimulatedState.Contents()
        let (view, _) = try machine.state.view()
        contents.extent = StateExtent(machine.state.committed)
        var keys = OrderedKeys(view)
        var next = try keys.first(from: [])
        while let key = next {
          if let value = try view.value(key) { contents.values.set(key, value) }
          next = try keys.first(from: key + [0])
        }
        guard let record = contents.values[Array(ClusterRecord.key.utf8)],
          let configuration = ClusterConfiguration(encoded: record.bytes)
        else { return process.machine.replica.snapshotFailed() }
        let snapshot = SnapshotPoint(
          position: contents.extent.position, configuration: configuration, configurationIndex: record.index)
        process.received = (snapshot, contents)
        process.machine.replica.snapshotReceived(snapshot)
      }
    }
  }

  // MARK: Trouble

  private func makeTrouble(until end: Milliseconds) throws {
    guard !isQuiet else { return }
    let node = nodes[Int(random.below(UInt64(nodes.count)))]
    switch random.below(6) {
    case 0 where faults.crashes: crash(node, powerLoss: random.below(2) == 0)
    case 1 where faults.crashes: node.disk.stopAfter(Int(random.below(20)))
    case 2 where faults.crashes && random.below(3) == 0:
      let powerLoss = random.below(2) == 0
      for node in nodes { crash(node, powerLoss: powerLoss) }
    case 3 where faults.partitions: groups = [node.id: 1]
    case 4 where faults.partitions: groups = [:]
    default: try perform(node) { _ in try node.flush(at: self.time(of: node)) }
    }
    after(random.below(1200)) { try self.makeTrouble(until: end) }
  }

  // MARK: Clients

  /// Asks the leader to add the node, again and again, because a change can get lost with its leader.
  private func join(_ place: Int, at time: Milliseconds) {
    after(time) {
      let id = self.nodes[place].id
      if let leader = self.leader, let replica = leader.process?.machine.replica, replica.configuration[id] == nil {
        let configuration = replica.configuration.stepTowards(having: Self.member(id, .learner))
        try self.perform(leader) { _ in try? replica.change(to: configuration, at: self.time(of: leader)) }
      }
      self.join(place, at: 300)
    }
  }

  private func number() -> UInt64 {
    numbers += 1
    return numbers
  }

  /// Starts a client that makes one call after the other, until there are no more faults.
  func addClient(calls: Int) {
    guard calls > 0, !isQuiet else { return }
    let node = nodes[Int(random.below(UInt64(nodes.count)))]
    let began = history.moment()
    let next = { self.after(self.random.below(self.faults.machines ? 240 : 80)) { self.addClient(calls: calls - 1) } }
    guard node.process != nil else { return after(20) { self.addClient(calls: calls) } }
    if random.below(3) == 0 { return read(from: node, began, next) }
    guard (node.process?.machine.replica.isLeading ?? false) || random.below(4) == 0 else {
      return after(20) { self.addClient(calls: calls) }
    }
    write(to: node, began, bytes: faults.machines ? 200 : 12, next)
  }

  private static let keys = ["a", "b", "c/d", "c/e"]
  private func key() -> String { Self.keys[Int(random.below(4))] }

  private func read(from node: SimulatedNode, _ began: Int, _ next: @escaping () -> Void) {
    let (id, key) = (number(), key())
    guard let process = node.process else { return next() }
    var isDone = false
    let end = {
      if isDone { return }
      isDone = true
      next()
    }
    reads[id] = { [weak process] isConfirmed in
      defer { end() }
      guard isConfirmed, let machine = process?.machine else { return }
      let state = machine.state
      if !machine.replica.isLeading { self.followerReads += 1 }
      do { self.history.read(key, try state.get(key), at: state.committed.index, began: began) } catch {}
    }
    // The client gives up. So does one whose server has crashed.
    after(1000, end)
    try? perform(node) {
      let (replica, now) = ($0.machine.replica, self.time(of: node))
      if replica.isLeading { replica.confirmRead(id, at: now) } else { replica.confirmFollowerRead(id, at: now) }
    }
  }

  func write(to node: SimulatedNode, _ began: Int, bytes: Int, _ next: @escaping () -> Void) {
    let number = number()
    let batches = (0...random.below(2)).map { _ in batch(for: node, bytes: bytes) }
    var isDone = false
    let end = { (outcomes: [CommitQueue.Outcome]) in
      if isDone { return }
      isDone = true
      for (batch, outcome) in zip(batches, outcomes) { self.history.finished(batch, began: began, outcome) }
      next()
    }
    finish[number] = end
    // The client gives up. So does one whose server has crashed.
    after(3000) { end(batches.map { _ in .failure(.outcomeUnknown("timeout")) }) }
    try? perform(node) { process in
      let machine = process.machine
      do throws(StoreError) {
        let proposal = try ReplicatedState.decide(batches, term: machine.replica.term, machine.state)
        try machine.propose(proposal, as: number, at: self.time(of: node))
      } catch { end(batches.map { _ in .failure(error) }) }
    }
  }

  private func batch(for node: SimulatedNode, bytes: Int) -> WriteBatch {
    var batch = WriteBatch()
    // The value makes the batch unique.
    batch.put(key(), random.bytes(bytes))
    if random.below(4) == 0 { batch.delete(key()) }
    if random.below(8) == 0 { batch.writes.insert(.deletePrefix("c/"), at: 0) }
    let subject = key()
    switch random.below(4) {
    case 0:
      let known = try? node.process?.machine.state.get(subject)
      batch.preconditions = [known.map { .unchanged(key: subject, since: $0.index) } ?? .absent(key: subject)]
    case 1: batch.preconditions = [.absent(key: subject)]
    default: break
    }
    return batch
  }
}
