import Primitives

@testable import Kernel

/// Servers of one cluster around one bucket, in virtual seconds. Each request to the bucket is a step of its own, so a
/// crash or an outage can come between any two.
struct ClaimSimulation {
  enum Phase { case waiting, sealed, leading, down, gone }

  struct Server {
    var phase: Phase
    /// It runs Coffer 0.4, which renews a marker and knows no claims.
    var isLegacy = false
    var stored = ServerStanding()
    var machine: ClaimProtocol?
    var pending: [ClaimProtocol.Action] = []
    var nextLook: Int64 = 0
    var cutOffUntil: Int64 = 0
    var clockError: Int64 = 0
    /// For a waiting server: whose snapshot it will restore.
    var source = 0
  }

  private let random: RandomSource
  private(set) var now: Int64 = 0
  var servers: [Server]
  /// Whether each object is authentic.
  private(set) var objects: [ClaimObject: Bool] = [:]
  private var everWritten: [ClaimObject] = []
  private var marker: Timestamp?
  private(set) var requests = 0
  private(set) var writes = 0
  private(set) var trace: [String] = []

  init(seed: UInt64, isLegacy: Bool) {
    random = .seeded(seed)
    servers = [Server(phase: .down, isLegacy: isLegacy)]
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
    return !isPaused(index) && servers[index].machine?.withholdsUntil.map { $0 <= time } != false
  }

  func isReplaced(_ index: Int) -> Bool {
    servers[index].stored.role == .owner
      && objects.contains { $0.key.kind == .record && $0.value && $0.key.server > servers[index].stored.id }
  }

  func author(_ index: Int) -> SnapshotAuthor {
    SnapshotAuthor(id: servers[index].stored.id, isOwner: servers[index].stored.role == .owner)
  }

  // MARK: What people and machines do

  /// Also a failover, or an unsealing.
  mutating func start(_ index: Int) {
    note("start \(index)")
    servers[index].phase = .leading
    servers[index].pending = []
    servers[index].nextLook = now
    if servers[index].isLegacy { return }
    servers[index].machine = ClaimProtocol(servers[index].stored, schedules: ["a"], now: time)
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
    server.machine = ClaimProtocol(ServerStanding(id: id, role: .waiting, watchesMarker: true), now: time)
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
    start(index)
  }

  private mutating func restore(_ index: Int, from source: Int, isOriginalGone: Bool = false, claim: ServerID? = nil) {
    let circumstances = RestoreCircumstances(
      snapshotTime: nil, isOriginalGone: isOriginalGone, originalSeesClaims: !servers[source].isLegacy, claim: claim)
    let record = RestoreRecord(id: Hex.encode(random.bytes(8)), time: calendar(servers[index]), circumstances)
    servers[index].stored = servers[source].stored.after(record)
  }

  mutating func resume(_ index: Int) {
    note("resume \(index)")
    let id = ServerID(at: calendar(servers[index]), random: random)
    servers[index].machine?.resume(as: id)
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
        servers[index].isLegacy ? renewMarker(index) : look(index)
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

  private mutating func renewMarker(_ index: Int) {
    if servers[index].cutOffUntil <= now { marker = time }
    servers[index].nextLook = now + 30
  }

  private mutating func request(by index: Int) -> Bool {
    requests += 1
    if servers[index].cutOffUntil <= now { return true }
    servers[index].machine?.noteFailure(in: "a")
    servers[index].pending = []
    servers[index].nextLook = now + ClaimProtocol.interval.seconds
    return false
  }

  private mutating func look(_ index: Int) {
    guard request(by: index), var machine = servers[index].machine else { return }
    let hasKeys = servers[index].phase == .leading
    let all = ClaimListing(objects: Set(objects.keys))
    let believed = objects.filter {
      !hasKeys || $0.key.kind == .claim || $0.value && machine.needsVerification($0.key, among: all)
    }
    let listing = ClaimListing(objects: Set(believed.keys), marker: machine.needsMarker ? marker : nil)
    let actions = machine.observe(listing, in: "a", now: time)
    if machine.standing.role != servers[index].machine?.standing.role { note("\(index) is \(machine.standing.role)") }
    servers[index].machine = machine
    servers[index].pending = actions
    servers[index].nextLook = now + machine.pause(after: actions).seconds
    if hasKeys {
      servers[index].stored = machine.standing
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
