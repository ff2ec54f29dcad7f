internal import ClusterNode
internal import CommandFramework
internal import Files
internal import Glibc
internal import HTTPClientAPI
internal import Primitives
internal import ServerLogging
internal import ServerMetrics

/// The data folder cannot be opened, because its data is damaged.
struct DamagedStorage: Error {
  let text: String
  /// Nil if an empty node would do something else than to join its cluster.
  let repair: SelfRepair?
}

extension ServerPlan {
  /// Opens the storage. A damaged member of a cluster may start empty, if it knows where to join.
  func openOrRepairStorage(_ log: LogSink, _ metrics: MetricsRegistry, _ http: any HTTPClient) throws -> OpenedStorage {
    if let dataFolder { try prepare(dataFolder, log: log.logger("storage.raft")) }
    let mayRepair = restore == nil && !joinTargets.isEmpty
    do {
      let opened = try openStorage(log, metrics, http)
      if mayRepair, let repair = opened.repair { opened.cluster?.watchForDamage(repair: repair) { Self.restart() } }
      return opened
    } catch let damaged as DamagedStorage {
      let failure = CommandFailure.local("Error opening the storage: \(damaged.text)")
      guard mayRepair, let repair = damaged.repair else { throw failure }
      let logger = log.logger("storage.raft")
      logger.error(damaged.text)
      guard repair.run(http: http, log: logger) else { throw failure }
      return try openStorage(log, metrics, http)
    }
  }

  private func prepare(_ folder: String, log: Logger) throws {
    try RecoveryOrder.performPending(in: folder, now: WallClock.system.now(), log: log)
    guard rejoinsAfterRemoval, StoppedNode.wasRemoved(folder), !StoppedNode.isRunning(folder) else { return }
    let aside = try StoppedNode.setDataAside(folder)
    log.warn("this pod was removed from its cluster, so it joins again as a new node", [("old_data", aside)])
  }

  /// Replaces this process by a new one with the same ID, so it needs no service manager. The node serves nothing any
  /// more, and its files survive a crash. Returns if the program's file is gone.
  private static func restart() {
    guard let program = File.resolved("/proc/self/exe") else { return }
    execv(program, CommandLine.arguments.map { strdup($0) } + [nil])
  }
}
