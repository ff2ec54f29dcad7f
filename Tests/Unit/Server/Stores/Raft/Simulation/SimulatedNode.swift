import Consensus
import Primitives
import StorageAPI

@testable import RaftStore

/// A node of a simulated cluster: the real log, state and consensus on a simulated disk. It can crash at any operation.
final class SimulatedNode {
  /// What exists while the process runs.
  final class Process {
    let log: SegmentLog
    let election: ElectionFile
    let machine: ReplicatedState
    var work: [ReplicaAction] = []
    var isDiskBusy = false
    var received: (SnapshotPoint, SimulatedState.Contents)?
    var deadline: Milliseconds = 0

    init(_ log: SegmentLog, _ election: ElectionFile, _ machine: ReplicatedState) {
      self.log = log
      self.election = election
      self.machine = machine
    }
  }

  let id: NodeID
  let disk: SimulatedDisk
  let stored: SimulatedState
  private let random: RandomSource
  private(set) var process: Process?
  /// The received state is complete, but the log may still have the entries of the old one.
  private var isReplacing = false

  init(_ id: NodeID, random: RandomSource) {
    self.id = id
    self.random = random
    disk = SimulatedDisk(random: random)
    stored = SimulatedState(disk: disk)
  }

  /// Makes this node the only member of a new cluster.
  func begin(_ configuration: ClusterConfiguration) {
    stored.contents.withLock { contents in
      contents.position = LogPosition(index: 2, term: 1)
      contents.values.set(Array(ClusterRecord.key.utf8), StoredValue(bytes: configuration.encoded, index: 2))
    }
  }

  func start(at now: Milliseconds) throws {
    if isReplacing { try removeLog() }
    let position = try stored.position()
    let log = try SegmentLog(
      SegmentLog.Settings(folder: "/data/log", segmentBytes: 2048), files: disk, random: random, state: position)
    let election = try ElectionFile(folder: "/data", files: disk)
    let saved = try SavedLog(log, stored, election.record)
    let state = OverlaidState(
      on: stored, at: position, stepEntries: 50, counters: Locked(RaftStoreStatistics()), report: { _, _ in })
    var settings = ReplicaSettings()
    // Sometimes, followers need entries that are only on the disk.
    settings.memoryBytes = random.below(2) == 0 ? 200 : 1 << 20
    settings.messageBytes = 100
    let replica = try Replica(id, saved, settings: settings, random: random, at: now)
    process = Process(log, election, ReplicatedState(replica, state))
  }

  func crash(powerLoss: Bool) {
    process = nil
    disk.restart(powerLoss: powerLoss)
  }

  private func removeLog() throws {
    for name in try disk.names(in: "/data/log") { try disk.remove("/data/log/" + name) }
    try disk.syncFolder("/data/log")
    isReplacing = false
  }

  /// Replaces state and log in the steps that a crash can separate.
  func install(_ contents: SimulatedState.Contents, at now: Milliseconds) throws {
    stored.contents.withLock { $0 = contents }
    isReplacing = true
    process = nil
    try start(at: now)
  }

  /// Writes the newest changes to the state, and removes old entries from the log.
  func flush(at now: Milliseconds) throws {
    guard let process, let position = try process.machine.state.step() else { return }
    let firstKept = position.index > 5 ? position.index - random.below(6) : 1
    try process.machine.replica.compacted(to: position, firstKept: firstKept, at: now)
    try process.log.remove(before: firstKept)
  }
}
