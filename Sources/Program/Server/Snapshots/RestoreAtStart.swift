internal import Backups
internal import ClusterNode
internal import CommandFramework
internal import HTTPServer
internal import Kernel
internal import Primitives
internal import RequestRetries
internal import ServerLogging
internal import SnapshotStorageAPI
internal import StorageAPI

/// Restores a snapshot into empty storage when the server starts, as `coffer server -restore` does.
struct RestoreAtStart {
  var source: SnapshotSource
  /// Whether the snapshot's values are verified. False (`-restore-damaged`) accepts a snapshot with damaged values.
  var verifies: Bool = true
  /// The code with which a person allows a restore although the original was seen alive.
  var confirmation: String = ""

  private static let maxOutage: TimeSpan = .minutes(10)

  /// Writes the snapshot into the storage. Does nothing if the storage or the node's cluster has data, so `-restore`
  /// can stay in the command line of a service.
  func fill(_ node: Node, _ plan: ServerPlan, log: Logger) throws {
    guard try node.composition.store.list("", after: nil, limit: 1).isEmpty else {
      return log.info("the storage has data, so no snapshot is restored")
    }
    guard try isFirstNode(plan, log: log) else { return }
    do {
      guard let folder = try source.folder() else {
        return try node.restorer.start(from: try source.copy(to: plan.spool), verifies: verifies)
      }
      guard verifies else { throw SnapshotStorageError("-restore-damaged needs one snapshot, not a folder") }
      // A drill acts on no other system, so the original may run.
      let original = plan.settings.isDrill ? nil : OriginalServer(dataFolder: plan.dataFolder, random: .system)
      var isRestored = false
      defer { if !isRestored { original?.withdraw(from: folder) } }
      // Another node may have restored meanwhile.
      if let original, try awaitEnd(of: original, in: folder, node, log: log), try !isFirstNode(plan, log: log) {
        return
      }
      // Whoever can write to the folder could bring a snapshot with unseal keys of their own.
      let needsKey = node.composition.seals.isAutomatic
      try restoreNewest(in: folder, node, after: original, spool: plan.spool, needsKey: needsKey, log: log)
      isRestored = true
    } catch let failure as CommandFailure { throw failure } catch {
      throw CommandFailure.local("Error restoring \(source.shown): \(error)")
    }
  }

  private func isFirstNode(_ plan: ServerPlan, log: Logger) throws -> Bool {
    try source.progress("asking the other nodes whether they have data")
    switch plan.restorePeers?.decide(http: source.storages.http, pause: Retries.persistent.pause) ?? .restore {
    case .restore: return true
    case .join(let reason):
      log.info("no snapshot is restored, and this node joins", [("reason", reason)])
      return false
    case .unknown(let addresses):
      throw CommandFailure.local(
        "Error restoring \(source.shown): these nodes may have newer data, and do not answer: "
          + addresses.joined(separator: ", "))
    }
  }

  /// - Returns: whether it had to wait.
  private func awaitEnd(
    of original: OriginalServer, in folder: any SnapshotStorage, _ node: Node, log: Logger
  ) throws -> Bool {
    let keys = SnapshotKeys(seals: node.composition.seals)
    // A time that no snapshot fits is refused before the wait.
    if source.until != nil { _ = try SnapshotFolder(folder).survey(keys, until: source.until) { _, _ in } }
    // Nil until the claim stands. From then on, the wait outlasts a short outage of the bucket.
    var outageLimit: Deadline?
    while true {
      do {
        try original.requireGone(from: folder, keys: keys, confirmation: confirmation)
        return outageLimit != nil
      } catch OriginalServer.Obstacle.mayLive {
        if outageLimit == nil { log.info(OriginalServer.Obstacle.mayLive.description) }
        outageLimit = Deadline(after: Self.maxOutage)
      } catch  where !(error is OriginalServer.Obstacle) && outageLimit?.hasPassed == false {
        log.warn("cannot look for an objection, so the wait begins again", [("error", "\(error)")])
      }
      try source.progress("waiting for the end of the earlier cluster")
      WallClock.sleep(RestoreClaim.interval)
    }
  }

  func restoreNewest(
    in folder: any SnapshotStorage, _ node: Node, after original: OriginalServer?, spool: SpoolFolder?, needsKey: Bool,
    log: Logger
  ) throws {
    let keys = SnapshotKeys(seals: node.composition.seals)
    let choice = try source.newest(in: folder, keys: keys, needsKey: needsKey, spool: spool) {
      log.warn("passed over a snapshot", [("reason", $0)])
    }
    for note in choice.notes { log.warn("the folder has a snapshot that is not restored", [("reason", note)]) }
    // The download can have taken long.
    let claim = try original?.requireGone(from: folder, keys: keys, confirmation: confirmation)
    if original != nil, folder.isBucket, claim == nil {
      log.warn("cannot write a claim into the folder, so this server will claim through its schedule")
    }
    let limit = source.until.map { [("until", Timestamp(seconds: $0.seconds).rfc3339)] } ?? []
    log.info("restoring the newest good snapshot", [("url", choice.url)] + limit)
    try node.restorer.start(from: choice.snapshot, after: claim?.id)
    try? original?.forgetSighting()
  }
}
