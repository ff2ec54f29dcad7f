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
    var backlog = LogBacklog()
    var isDiskBusy = false
    var isFull = false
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
  /// Its volume is lost, and another node has its name.
  var isRetired = false
  /// The disk completes no writes.
  var isHung = false
  /// The network carries this node's heartbeats, but no entries.
  var losesEntries = false
  /// The end of its log before an older copy replaced the disk. Nil when the node knows of that, or has caught up.
  var unnoticedLoss: (last: LogPosition, term: UInt64)?
  /// No start has read the disk since a bit on it has changed.
  private(set) var hasFlippedBit = false
  /// How far this node's clock is ahead of the simulation's.
  var clockOffset: Milliseconds = 0
  /// For each term, the last entry that has ever been on the disk.
  private var everStored: [UInt64: UInt64] = [:]

  var lossFile: LossFile { LossFile(folder: "/data", files: disk) }

  func noteStored(_ last: LogPosition) { everStored[last.term] = max(everStored[last.term] ?? 0, last.index) }

  func hasStored(_ entry: LogPosition) -> Bool { everStored[entry.term] ?? 0 >= entry.index }

  /// Returns a function that puts the disk back as it is now.
  func copyDisk() -> () -> Void {
    let (files, contents, isReplacing) = (disk.state.withLock { $0 }, stored.contents.withLock { $0 }, isReplacing)
    return { [self] in
      disk.state.withLock { $0 = files }
      disk.state.withLock { $0.room = nil }
      stored.contents.withLock { $0 = contents }
      self.isReplacing = isReplacing
    }
  }

  /// Stops the process, and changes a bit of the log or the term. In the last frame, that looks like a torn write.
  func flipBit() {
    guard let process else { return }
    unnoticedLoss = (process.log.last, process.election.record.term)
    hasFlippedBit = true
    crash(powerLoss: true)
    disk.state.withLock { state in
      let files = state.names.values.sorted()
      let file = files[Int(random.below(UInt64(files.count)))]
      guard var bytes = state.files[file]?.bytes else { return }
      let used = bytes.indices.filter { bytes[$0] != 0 }
      guard !used.isEmpty else { return }
      bytes[used[Int(random.below(UInt64(used.count)))]] ^= 1 << random.below(8)
      state.files[file] = SimulatedDisk.Contents(bytes: bytes, durable: bytes)
    }
  }

  init(_ id: NodeID, random: RandomSource) {
    self.id = id
    self.random = random
    disk = SimulatedDisk(random: random)
    stored = SimulatedState(disk: disk)
  }

  /// Makes this node the only member of a new cluster.
  func begin(_ configuration: ClusterConfiguration) {
    stored.contents.withLock { contents in
      contents.extent = StateExtent(LogPosition(index: 2, term: 1))
      contents.values.set(Array(ClusterRecord.key.utf8), StoredValue(bytes: configuration.encoded, index: 2))
    }
  }

  func start(at now: Milliseconds) throws {
    if isReplacing { try removeLog() }
    let extent = try stored.extent()
    let position = extent.position
    let log = try SegmentLog(
      SegmentLog.Settings(folder: "/data/log", segmentBytes: 2048), files: disk, random: random, state: extent)
    let election = try ElectionFile(folder: "/data", files: disk)
    var saved = try SavedLog(log, stored, election.record)
    // A stopped disk must end the start, and not look like a missing file.
    if disk.state.withLock({ $0.names["/data/behind"] != nil }) {
      saved.loss = lossFile.read(of: id)
      _ = try disk.names(in: "/data")
    }
    if hasFlippedBit, let (last, _) = unnoticedLoss, !log.last.isOlder(than: last) { unnoticedLoss = nil }
    hasFlippedBit = false
    noteStored(log.last)
    noteStored(position)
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
    guard let process, !isHung, disk.state.withLock({ $0.room == nil }), let position = try process.machine.state.step()
    else { return }
    let firstKept = position.index > 5 ? position.index - random.below(6) : 1
    try process.machine.replica.compacted(to: position, firstKept: firstKept, at: now)
    try process.log.remove(before: firstKept)
  }
}
