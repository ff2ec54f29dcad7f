internal import Consensus
internal import Primitives
internal import StorageAPI

/// Runs the `ReplicatedState` of a node: with threads, the clock, the disk and the network.
final class ClusterRuntime: Sendable {
  struct Running {
    /// Nil while a snapshot replaces the state, and after a failure.
    var machine: ReplicatedState?
    var worker: LogWorker?
    var commits: [UInt64: CommitQueue.Completion] = [:]
    var reads: [ReadID: Confirmation] = [:]
    /// The confirmation that new reads can still share, because the replica does not know it yet. One is for reads as
    /// the leader, and one for reads as a follower.
    var openReads: [Bool: Confirmation] = [:]
    var calls: UInt64 = 0
    var isStopped = false
    /// False while the node is sealed.
    var mayLead: Bool
    var isReluctant = false
    var isMajorityFull = false
    /// What `status` says.
    var condition = ReplicaCondition()
    /// The members that this node knew when it joined. It needs them until it has the cluster's state.
    var introduced: [Member]
    /// The leader as another member has described it, while this node's own list of members is out of date.
    var namedLeader: Member?
    /// The snapshot that arrived last.
    var incoming: IncomingState?

    func member(_ id: NodeID) -> Member? {
      if let namedLeader, namedLeader.id == id { return namedLeader }
      return machine?.replica.configuration[id] ?? introduced.first { $0.id == id }
    }
  }

  final class Confirmation: Sendable {
    let done = Latch()
    let isConfirmed = Locked(false)
  }

  /// Work that must not run under the lock.
  typealias Later = () -> Void

  let id: NodeID
  let folder: String
  let log: OwnedLog
  let state: OverlaidState
  let network: any ClusterNetwork
  let random: RandomSource
  private let settings: ReplicaSettings
  let report: @Sendable (_ level: String, _ message: String) -> Void
  let running: Locked<Running>
  private let current: ConditionLocked<ClusterStatus>
  private let deadline = ConditionLocked<Milliseconds>(.max)
  private let timer = Locked<BackgroundThread?>(nil)

  /// If the process has stood still for this long, messages may be waiting that belong before the timeout.
  private static let lateness: Milliseconds = 50

  init(
    _ id: NodeID, folder: String, log: OwnedLog, state: OverlaidState,
    network: any ClusterNetwork, introduced: [Member], settings: ReplicaSettings, mayLead: Bool, random: RandomSource,
    report: @escaping @Sendable (_ level: String, _ message: String) -> Void
  ) throws(StoreError) {
    self.id = id
    self.folder = folder
    self.log = log
    self.state = state
    self.network = network
    self.settings = settings
    self.random = random
    self.report = report
    current = ConditionLocked(ClusterStatus(id: id))
    running = Locked(Running(mayLead: mayLead, introduced: introduced))
    try start()
    let thread = BackgroundThread { [self] in watchDeadline() }
    guard let thread else {
      stop()
      throw .unavailable("the system cannot start a thread for the cluster")
    }
    timer.withLock { $0 = thread }
  }

  static func now() -> Milliseconds { WallClock.monotonicNanoseconds() / 1_000_000 }

  var status: ClusterStatus { current.withLock { $0 } }

  /// Waits until the status is another one.
  func waitForChange(from known: ClusterStatus, atMost limit: TimeSpan) -> ClusterStatus {
    _ = current.wait(atMost: limit) { $0 == known ? nil : true }
    return status
  }

  /// Also returns after a failure.
  func waitUntilLeading(atMost limit: TimeSpan) {
    _ = current.wait(atMost: limit) { $0.isLeading || $0.failure != nil ? true : nil }
  }

  func start() throws(StoreError) {
    let mayLead = running.withLock { $0.mayLead }
    var saved = try SavedLog(log.segments, state.disk, log.election.record)
    saved.loss = LossFile(folder: folder).read(of: id)
    let worker = try LogWorker(log, reports)
    let replica: Replica
    do throws(ConsensusError) {
      replica = try Replica(id, saved, settings: settings, mayLead: mayLead, random: random, at: Self.now())
    } catch {
      worker.stop()
      throw .unavailable("\(error)")
    }
    running.withLock { running in
      running.worker = worker
      replica.mayLead = running.mayLead
      replica.isReluctant = running.isReluctant
      let machine = ReplicatedState(replica, state)
      running.machine = machine
      // Before the first message, so that the node knows from whom it takes messages.
      publish(machine)
    }
    perform { _, _ in }
  }

  private var reports: LogWorker.Reports {
    LogWorker.Reports(
      saved: { [weak self] in self?.perform { $0.replica.saved(at: $1) } },
      stored: { [weak self] position in self?.perform { try $0.replica.stored(position, at: $1) } },
      read: { [weak self] message, receiver in self?.send(message, to: receiver) },
      failed: { [weak self] error in self?.fail(error.text) },
      isFull: { [weak self] isFull in self?.perform { try $0.replica.setFull(isFull, at: $1) } })
  }

  // MARK: Events

  /// Runs an event of the state machine, and does what it asks for.
  func perform(_ event: (ReplicatedState, Milliseconds) throws -> Void) { finish(step(event)) }

  /// Sends the messages of one or more steps together, and does the rest of their work.
  func finish(_ later: [Later]) {
    network.flush()
    for work in later { work() }
  }

  /// The part of `perform` that needs the lock. `finish` must follow.
  func step(_ event: (ReplicatedState, Milliseconds) throws -> Void) -> [Later] {
    var later: [Later] = []
    let next = running.withLock { running -> Milliseconds? in
      guard let machine = running.machine else { return nil }
      do {
        do { try event(machine, Self.now()) } catch ConsensusError.invalidMessage(let text) {
          later.append { [report] in report("warn", "ignored a message of another node: \(text)") }
        }
        for action in try machine.takeActions() { later += carryOut(action, machine, &running) }
        if case let condition = machine.replica.condition, condition != running.condition {
          for (level, text) in condition.news(since: running.condition) {
            later.append { [report] in report(level, text) }
          }
          running.condition = condition
          publish(machine)
        }
      } catch {
        // Further steps can come before `finish`.
        running.machine = nil
        later.append { [self] in fail("\(error)") }
      }
      return machine.replica.deadline
    }
    // Almost every message moves the deadline. A tick that comes too early does nothing, so only an earlier deadline
    // has to wake the timer's thread.
    if let next, deadline.withLock({ next < $0 }) { deadline.update { $0 = min($0, next) } }
    return later
  }

  private func carryOut(
    _ action: ReplicatedState.Action, _ machine: ReplicatedState, _ running: inout Running
  ) -> [Later] {
    let replicaAction: ReplicaAction
    switch action {
    case .finish(let group, let outcomes):
      guard let complete = running.commits.removeValue(forKey: group) else { return [] }
      return [{ complete(outcomes) }]
    case .replica(let action): replicaAction = action
    }
    switch replicaAction {
    case .save, .sendStored: running.worker?.add(replicaAction)
    case .append:
      running.worker?.hold(replicaAction)
      // A follower must accept a new member as its leader, also before it knows that the change is committed.
      if !machine.replica.isLeading, status.configuration != machine.replica.configuration { publish(machine) }
      // The messages go first, because they have the longer way. Entries that have arrived together share a write.
      return [{ [worker = running.worker] in worker?.wake() }]
    case .saveLoss(let needed):
      running.worker?.add { [folder, id, report] in
        do throws(StorageFileError) { try LossFile(folder: folder).write(needed, of: id) } catch {
          report("warn", "cannot store that this node has lost entries: \(error.text)")
        }
      }
    case .send(let message, let receiver): deliver(message, to: receiver, machine, running)
    case .apply(let entries): if entries.contains(where: { $0.kind == .configuration }) { publish(machine) }
    case .lead, .follow: publish(machine)
    case .confirmed(let reads): return respond(reads, isConfirmed: true, &running)
    case .refused(let reads): return respond(reads, isConfirmed: false, &running)
    case .fetchSnapshot(let source, _):
      return [{ [self] in inBackground { $0.fetchSnapshot(from: source) } }]
    case .install(let snapshot):
      running.machine = nil
      // The next machine does not know them.
      let reads = respond(Array(running.reads.keys), isConfirmed: false, &running)
      return reads + [{ [self] in inBackground { $0.install(snapshot) } }]
    case .discardSnapshot:
      let incoming = running.incoming
      running.incoming = nil
      return [{ incoming?.close() }]
    }
    return []
  }

  private func inBackground(_ body: @escaping @Sendable (ClusterRuntime) -> Void) {
    if let thread = BackgroundThread({ [weak self] in if let self { body(self) } }) {
      thread.detach()
    } else {
      perform { machine, _ in machine.replica.snapshotFailed() }
    }
  }

  private func respond(_ reads: [ReadID], isConfirmed: Bool, _ running: inout Running) -> [Later] {
    reads.compactMap { running.reads.removeValue(forKey: $0) }.map { read in
      {
        read.isConfirmed.withLock { $0 = isConfirmed }
        read.done.open()
      }
    }
  }

  private func publish(_ machine: ReplicatedState) {
    let replica = machine.replica
    current.update { status in
      status.isLeading = replica.isLeading
      status.term = replica.term
      status.leader = replica.leader
      // Otherwise, a node could be told that it was removed, although the change is never committed.
      if !replica.isLeading || replica.lastChange <= replica.applied.index {
        status.configuration = replica.configuration
      }
      status.condition = replica.condition
    }
  }

  private func deliver(_ message: PeerMessage, to receiver: NodeID, _ machine: ReplicatedState, _ running: Running) {
    guard let member = running.member(receiver) else { return }
    let committed = machine.replica.isLeading ? machine.replica.applied.index : 0
    network.send(Envelope(sender: id, committed: committed, message: message), to: member)
  }

  /// Sends entries that the worker has read.
  private func send(_ message: AppendEntries, to receiver: NodeID) {
    running.withLock { running in
      guard let machine = running.machine, machine.replica.isLeading(message.term) else { return }
      for part in message.split(byteLimit: settings.messageBytes) {
        deliver(.append(part), to: receiver, machine, running)
      }
    }
    network.flush()
  }

  func fail(_ text: String) {
    let isNew = current.update { status -> Bool in
      defer { status.failure = status.failure ?? text }
      return status.failure == nil
    }
    if isNew { report("error", "this node has left its cluster until it is restarted: \(text)") }
    end()
  }

  /// Responds to all calls that wait.
  private func end() {
    let (commits, reads) = running.withLock { running -> ([CommitQueue.Completion], [Confirmation]) in
      running.machine = nil
      defer {
        running.commits = [:]
        running.reads = [:]
      }
      return (Array(running.commits.values), Array(running.reads.values))
    }
    for complete in commits { complete([]) }
    for read in reads { read.done.open() }
    current.update { status in
      status.isLeading = false
      status.leader = nil
    }
  }

  private func watchDeadline() {
    while true {
      let isStopped = running.withLock { $0.isStopped }
      if isStopped { return }
      let now = Self.now()
      let due = deadline.withLock { $0 }
      if now < due {
        let span = TimeSpan.milliseconds(Int64(min(due - now, 1000)))
        _ = deadline.wait(atMost: span) { $0 == due ? nil : true }
        continue
      }
      if now > due + Self.lateness {
        _ = deadline.wait(atMost: .milliseconds(Int64(Self.lateness))) { $0 == due ? nil : true }
      }
      deadline.withLock { if $0 == due { $0 = .max } }
      perform { try $0.replica.tick(at: $1) }
    }
  }

  func stop() {
    let worker = running.withLock { running -> LogWorker? in
      running.isStopped = true
      return running.worker
    }
    deadline.update { $0 = 0 }
    let thread = timer.withLock { timer -> BackgroundThread? in
      defer { timer = nil }
      return timer
    }
    thread?.join()
    worker?.stop()
    end()
  }
}
