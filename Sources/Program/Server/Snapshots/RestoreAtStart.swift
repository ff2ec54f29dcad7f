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

  /// Writes the snapshot into the storage. Does nothing if the storage or the node's cluster has data, so `-restore`
  /// can stay in the command line of a service.
  func fill(_ node: Node, _ plan: ServerPlan, log: Logger) throws {
    guard try node.composition.store.list("", after: nil, limit: 1).isEmpty else {
      return log.info("the storage has data, so no snapshot is restored")
    }
    try source.progress("asking the other nodes whether they have data")
    switch plan.restorePeers?.decide(http: source.storages.http, pause: Retries.persistent.pause) ?? .restore {
    case .restore: break
    case .join(let reason): return log.info("no snapshot is restored, and this node joins", [("reason", reason)])
    case .unknown(let addresses):
      throw CommandFailure.local(
        "Error restoring \(source.shown): these nodes may have newer data, and do not answer: "
          + addresses.joined(separator: ", "))
    }
    do {
      guard let folder = try source.folder() else {
        return try node.restorer.start(from: try source.copy(to: plan.spool), verifies: verifies)
      }
      guard verifies else { throw SnapshotStorageError("-restore-damaged needs one snapshot, not a folder") }
      try restoreNewest(in: folder, node, spool: plan.spool, needsKey: false, log: log)
    } catch { throw CommandFailure.local("Error restoring \(source.shown): \(error)") }
  }

  func restoreNewest(in folder: any SnapshotStorage, _ node: Node, spool: SpoolFolder?, needsKey: Bool, log: Logger)
    throws
  {
    let keys = SnapshotKeys(seals: node.composition.seals)
    let choice = try source.newest(in: folder, keys: keys, needsKey: needsKey, spool: spool) {
      log.warn("passed over a snapshot", [("reason", $0)])
    }
    log.info("restoring the newest good snapshot", [("url", choice.url)])
    try node.restorer.start(from: choice.snapshot)
  }
}
