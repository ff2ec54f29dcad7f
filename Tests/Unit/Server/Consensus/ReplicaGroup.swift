import Primitives

@testable import Consensus

/// Replicas whose disks and network work at once, unless a test holds them back.
final class ReplicaGroup {
  private(set) var replicas: [NodeID: Replica] = [:]
  private(set) var applied: [NodeID: [LogEntry]] = [:]
  private(set) var actions: [NodeID: [ReplicaAction]] = [:]
  /// Messages that do not arrive: returns true for them.
  var loses: (_ sender: NodeID, _ receiver: NodeID, PeerMessage) -> Bool = { _, _, _ in false }
  /// Nodes whose log is not written at the moment, with the entries that wait.
  var slow: [NodeID: [LogPosition]] = [:]
  private(set) var now: Milliseconds = 1000
  private let settings: ReplicaSettings
  private var messages: [(sender: NodeID, receiver: NodeID, content: PeerMessage)] = []

  static func member(_ id: NodeID, _ role: Member.Role = .voter) -> Member {
    Member(id: id, name: "n\(id)", address: "n\(id):1", role: role)
  }

  static func saved(_ voters: [NodeID], learners: [NodeID] = [], term: UInt64 = 1) -> SavedLog {
    let configuration = ClusterConfiguration(voters.map { member($0) } + learners.map { member($0, .learner) })
    let position = LogPosition(index: 2, term: 1)
    return SavedLog(
      election: ElectionRecord(term: term),
      snapshot: SnapshotPoint(position: position, configuration: configuration, configurationIndex: 2), terms: [1, 1])
  }

  init(_ voters: [NodeID] = [1, 2, 3], settings: ReplicaSettings = ReplicaSettings()) throws {
    self.settings = settings
    for id in voters { try add(id, Self.saved(voters)) }
  }

  func add(_ id: NodeID, _ saved: SavedLog) throws {
    replicas[id] = try Replica(id, saved, settings: settings, random: .seeded(id), at: now)
    try settle()
  }

  /// Does everything that the replicas ask for, until nothing is left.
  func settle() throws {
    var isBusy = true
    while isBusy {
      isBusy = false
      for id in replicas.keys.sorted() {
        for action in replicas[id]?.takeActions() ?? [] {
          isBusy = true
          try perform(action, id)
        }
      }
      let arrived = messages
      messages = []
      for message in arrived where !loses(message.sender, message.receiver, message.content) {
        isBusy = true
        try replicas[message.receiver]?.receive(message.content, from: message.sender, at: now)
      }
    }
  }

  private func perform(_ action: ReplicaAction, _ id: NodeID) throws {
    actions[id, default: []].append(action)
    switch action {
    case .save: replicas[id]?.saved(at: now)
    case .append(let entries):
      guard let last = entries.last?.position else { return }
      if slow[id] != nil { slow[id]?.append(last) } else { try replicas[id]?.stored(last, at: now) }
    case .send(let message, let receiver): messages.append((id, receiver, message))
    case .apply(let entries): applied[id, default: []] += entries
    default: break
    }
  }

  /// Lets the time pass in steps of ten milliseconds.
  func pass(_ span: Milliseconds) throws {
    let end = now + span
    while now < end {
      now += 10
      for id in replicas.keys.sorted() { try replicas[id]?.tick(at: now) }
      try settle()
    }
  }

  var leader: Replica? { replicas.values.first { $0.isLeading } }

  func waitForLeader() throws -> Replica {
    for _ in 0..<100 where leader == nil { try pass(100) }
    guard let leader else { throw ConsensusError.notLeader }
    return leader
  }

  func propose(_ payload: UInt8, _ replica: Replica) throws {
    _ = try replica.propose([[payload]], at: now)
    try settle()
  }

  func followers(of leader: Replica) -> [Replica] { replicas.values.filter { $0 !== leader }.sorted { $0.id < $1.id } }

  func cutOff(_ id: NodeID) { loses = { sender, receiver, _ in sender == id || receiver == id } }

  /// The slow disk writes what waits, and is fast again.
  func release(_ replica: Replica) throws {
    for position in slow.removeValue(forKey: replica.id) ?? [] { try replica.stored(position, at: now) }
    try replica.setFull(false, at: now)
    try settle()
  }

  func payloads(_ id: NodeID) -> [UInt8] { (applied[id] ?? []).filter { $0.kind == .batch }.flatMap(\.payload) }
}
