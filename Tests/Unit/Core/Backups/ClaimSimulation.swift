import Primitives

@testable import Backups
@testable import Kernel

/// Servers of one cluster around one bucket, in virtual seconds. Each request to the bucket is a step of its own, so a
/// crash or an outage can come between any two.
struct ClaimSimulation {
  enum Phase { case waiting, sealed, leading, down, gone }

  /// What `DataHistory` stores.
  struct History {
    var epoch: String?
    var index: UInt64 = 0
    var ends: StringMap<UInt64> = [:]

    func includes(_ state: DataState) -> Bool {
      state.isIncluded(in: epoch.map { DataState(epoch: $0, index: index) }) { ends[$0] }
    }
  }

  /// A copy of a server's data folder.
  struct Disk {
    var standing: ServerStanding
    var history: History
  }

  struct Server {
    var phase: Phase
    var stored = ServerStanding()
    var machine: ClaimProtocol?
    var pending: [ClaimProtocol.Action] = []
    var nextLook: Int64 = 0
    var cutOffUntil: Int64 = 0
    var clockError: Int64 = 0
    /// For a waiting server: whose snapshot it will restore.
    var source = 0
    var history = History()
    /// A snapshot that is taken, but has not arrived. It can still arrive after a crash.
    var upload: SnapshotState?
    /// How often it has taken its disk for one from the past.
    var rollbacks = 0
  }

  static let folder = FolderID("a")

  private let random: RandomSource
  private(set) var now: Int64 = 0
  var servers: [Server]
  /// Whether each object is authentic.
  private(set) var objects: [ClaimObject: Bool] = [:]
  private var everWritten: [ClaimObject] = []
  private(set) var snapshots: [SnapshotState] = []
  private(set) var requests = 0
  private(set) var writes = 0
  private(set) var trace: [String] = []

  init(seed: UInt64) {
    random = .seeded(seed)
    servers = [Server(phase: .down)]
    start(0)
  }

  func below(_ bound: Int) -> Int { Int(random.below(UInt64(bound))) }
  private var time: Timestamp { Timestamp(seconds: now) }
  private func calendar(_ server: Server) -> Timestamp { Timestamp(seconds: 1_800_000_000 + now + server.clockError) }
  private mutating func note(_ text: String) { trace.append("\(now): \(text)") }

  func isPaused(_ index: Int) -> Bool { (servers[index].machine?.standing ?? servers[index].stored).role == .paused }

  /// Whether the server changes other systems now.
  func acts(_ index: Int) -> Bool {
    guard servers[index].phase == .leading else { return false }
    return servers[index].machine.map { !$0.withholdsWork(now: time) && !$0.awaitsFirstLook(now: time) } ?? true
  }

  func isReplaced(_ index: Int) -> Bool {
    servers[index].stored.role == .owner
      && objects.contains { $0.key.kind == .record && $0.value && $0.key.server > servers[index].stored.id }
  }

  func author(_ index: Int) -> SnapshotAuthor {
    SnapshotAuthor(id: servers[index].stored.id, isOwner: servers[index].stored.role == .owner)
  }

  // MARK: What people and machines do

  /// Also an unsealing.
  mutating func start(_ index: Int, isFailover: Bool = false) {
    note(isFailover ? "failover of \(index)" : "start \(index)")
    servers[index].phase = .leading
    servers[index].pending = []
    servers[index].nextLook = now
    servers[index].machine = ClaimProtocol(
      servers[index].stored, buckets: [Self.folder], isStart: !isFailover, now: time)
    var history = servers[index].history
    if let last = history.epoch { history.ends[last] = history.index }
    history.epoch = Hex.encode(random.bytes(8))
    history.index += 1
    servers[index].history = history
  }

  func disk(of index: Int) -> Disk { Disk(standing: servers[index].stored, history: servers[index].history) }

  /// Whether the bucket has a snapshot that gives the disk away.
  func hasEvidence(against disk: Disk) -> Bool {
    snapshots.contains {
      $0.server == disk.standing.id && !disk.history.includes($0.data)
        && !disk.standing.reportedEpochs.contains($0.data.epoch)
    }
  }

  mutating func rollBack(_ index: Int, to disk: Disk) {
    note("roll back \(index)")
    servers[index].stored = disk.standing
    servers[index].history = disk.history
    start(index)
  }

  /// One node of three gets an old disk, and all restart. The others refuse their votes to a shorter log.
  mutating func rollBackOneNode(of index: Int, to old: Disk) {
    let nodes = [old, disk(of: index), disk(of: index)]
    rollBack(index, to: nodes.max { $0.history.index < $1.history.index } ?? old)
  }

  mutating func clone(_ disk: Disk) {
    note("\(servers.count) is a clone")
    servers.append(Server(phase: .down, stored: disk.standing, history: disk.history))
    start(servers.count - 1)
  }

  mutating func setClock(of index: Int, error: Int64) {
    note("the clock of \(index) is off by \(error)")
    servers[index].clockError = error
  }

  /// Changes the data, and takes a snapshot of it. `finishUpload` stores that.
  mutating func beginUpload(_ index: Int) {
    guard servers[index].phase == .leading else { return }
    servers[index].history.index += 1
    if servers[index].machine?.isExamined(Self.folder) != true { look(index) }
    guard servers[index].cutOffUntil <= now, !isPaused(index), let epoch = servers[index].history.epoch else { return }
    note("\(index) takes a snapshot")
    servers[index].upload = SnapshotState(
      server: servers[index].stored.id, data: DataState(epoch: epoch, index: servers[index].history.index))
  }

  mutating func finishUpload(_ index: Int) {
    guard let upload = servers[index].upload.take(), servers[index].cutOffUntil <= now else { return }
    note("a snapshot of \(index) arrives")
    snapshots.append(upload)
    if servers[index].machine?.isExamined(Self.folder) == true { examine(index) }
  }

  mutating func save(_ index: Int) {
    beginUpload(index)
    finishUpload(index)
  }

  mutating func crash(_ index: Int) {
    note("crash \(index)")
    servers[index].phase = [.waiting, .gone].contains(servers[index].phase) ? .gone : .down
    servers[index].machine = nil
    servers[index].pending = []
  }

  mutating func restoreFolder(from source: Int) {
    note("\(servers.count) restores the folder")
    var server = Server(phase: .waiting, nextLook: now, clockError: Int64(below(3) - 1) * 5000, source: source)
    let id = ServerID(at: calendar(server), random: random)
    server.machine = ClaimProtocol(ServerStanding(id: id, role: .waiting), now: time)
    servers.append(server)
  }

  mutating func restoreFile(from source: Int) {
    note("\(servers.count) restores a file of \(source)")
    servers.append(Server(phase: .down, clockError: Int64(below(3) - 1) * 5000))
    restore(servers.count - 1, from: source)
    start(servers.count - 1)
  }

  mutating func restoreInPlace(_ index: Int) {
    note("\(index) restores in place")
    restore(index, from: 0, isOriginalGone: [.owner, .reclaiming].contains(servers[index].stored.role))
    start(index, isFailover: true)
  }

  private mutating func restore(_ index: Int, from source: Int, isOriginalGone: Bool = false, claim: ServerID? = nil) {
    let circumstances = RestoreCircumstances(
      snapshotTime: nil, isOriginalGone: isOriginalGone, claim: claim)
    let record = RestoreRecord(id: Hex.encode(random.bytes(8)), time: calendar(servers[index]), circumstances)
    servers[index].stored = servers[source].stored.after(record)
    servers[index].history = servers[source].history
  }

  mutating func resume(_ index: Int, force: Bool) {
    note("resume \(index), force: \(force)")
    let id = ServerID(at: calendar(servers[index]), random: random)
    let time = time
    servers[index].machine?.resume(as: id, force: force, now: time)
    servers[index].stored = servers[index].machine?.standing ?? servers[index].stored
    servers[index].nextLook = now
  }

  mutating func cutOff(_ index: Int, for seconds: Int) {
    note("cut off \(index) for \(seconds)")
    servers[index].cutOffUntil = now + Int64(seconds)
  }

  /// Somebody without keys writes a new object, or puts an earlier one back.
  mutating func forge() {
    if below(2) == 0, !everWritten.isEmpty {
      let object = everWritten[below(everWritten.count)]
      note("replay \(object)")
      objects[object] = objects[object] ?? false
      return
    }
    let known = servers.map(\.stored.id) + [ServerID(at: Timestamp(seconds: 2_000_000_000), random: random)]
    let object = ClaimObject(ClaimObject.Kind.allCases[below(3)], known[below(known.count)])
    note("forge \(object)")
    objects[object] = objects[object] ?? false
  }

  // MARK: Time

  /// Advances to the next step of any server, but not beyond `limit`.
  mutating func step(until limit: Int64) {
    let due = servers.filter { $0.phase == .waiting || $0.phase == .leading }.map {
      $0.pending.isEmpty ? $0.nextLook : now + 1
    }
    now = max(now, min(due.min() ?? limit, limit))
    for index in servers.indices where servers[index].phase == .waiting || servers[index].phase == .leading {
      if !servers[index].pending.isEmpty {
        perform(index)
      } else if servers[index].nextLook <= now {
        look(index)
      }
    }
  }

  mutating func run(for seconds: Int, check: (ClaimSimulation) -> Void = { _ in }) {
    let end = now + Int64(seconds)
    repeat {
      step(until: end)
      check(self)
    } while now < end
  }

  private mutating func request(by index: Int) -> Bool {
    requests += 1
    if servers[index].cutOffUntil <= now { return true }
    servers[index].machine?.noteFailure(in: Self.folder)
    servers[index].machine?.noteFailedExamination(of: Self.folder, isRefusal: false)
    servers[index].pending = []
    servers[index].nextLook = now + (servers[index].machine?.pauseAfterFailure(now: time).seconds ?? 0)
    return false
  }

  private mutating func look(_ index: Int) {
    guard request(by: index), var machine = servers[index].machine else { return }
    let hasKeys = servers[index].phase == .leading
    let all = ClaimListing(objects: Set(objects.keys))
    let believed = objects.filter {
      !hasKeys || $0.key.kind == .claim || $0.value && machine.needsVerification($0.key, among: all)
    }
    let listing = ClaimListing(objects: Set(believed.keys))
    let actions = machine.observe(listing, in: Self.folder, now: time)
    if machine.standing.role != servers[index].machine?.standing.role { note("\(index) is \(machine.standing.role)") }
    servers[index].machine = machine
    servers[index].pending = actions
    servers[index].nextLook = now + machine.pause(after: actions).seconds
    if hasKeys {
      servers[index].stored = machine.standing
      if !machine.isExamined(Self.folder) { examine(index) }
    } else if machine.standing.role == .paused {
      crash(index)
    } else if machine.hasWaited {
      note("\(index) has waited")
      restore(index, from: servers[index].source, claim: machine.standing.id)
      servers[index].machine = nil
      servers[index].pending = []
      servers[index].phase = .sealed
      if below(4) > 0 { start(index) }
    }
  }

  private mutating func examine(_ index: Int) {
    guard var machine = servers[index].machine else { return }
    let lacking = snapshots.filter { !servers[index].history.includes($0.data) }.map {
      LackingSnapshot(state: $0, url: $0.data.description)
    }
    if let evidence = machine.examine(lacking, in: Self.folder, now: time) {
      note("\(index) has a disk from the past")
      let record = RestoreRecord(
        id: Hex.encode(random.bytes(8)), time: calendar(servers[index]), newerSnapshot: evidence.url,
        restoreCommand: "", successorSnapshot: "")
      machine.noteRollback(record, now: time)
      servers[index].rollbacks += 1
      servers[index].nextLook = now
    }
    servers[index].machine = machine
    servers[index].stored = machine.standing
  }

  private mutating func perform(_ index: Int) {
    guard request(by: index) else { return }
    writes += 1
    switch servers[index].pending.removeFirst() {
    case .write(let object):
      objects[object] = servers[index].phase == .leading
      everWritten.append(object)
    case .delete(let object): objects[object] = nil
    }
  }
}
