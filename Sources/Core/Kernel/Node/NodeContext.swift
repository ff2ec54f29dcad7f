internal import Barrier
internal import EngineAPI
package import Primitives
package import ServerLogging

/// What all parts of a node work with. It refers to none of them.
package final class NodeContext: Sendable {
  /// Its seals have a timeout, and its clock is `time.calendar`.
  package let composition: Composition
  package let settings: NodeSettings
  package let log: Logger
  package let time: NodeTime
  package let changes: StoreChanges
  let pluginCalls: PluginCalls
  let useLedger: UseLedger
  /// Set from the restore of a snapshot on this node until its next unsealing.
  let restore: Locked<RestoreCircumstances?> = Locked(nil)
  /// Whether the cluster has had an active leader since this node was unsealed. It tells a failover from a start.
  package let hasHadLeader: Locked<Bool> = Locked(false)
  private let timings: BarrierTimings

  init(_ composition: Composition, settings: NodeSettings) {
    var composition = composition
    composition.seals.limitCalls()
    let time = NodeTime(composition)
    self.time = time
    composition.clock = WallClock { time.calendar }
    self.composition = composition
    self.settings = settings
    log = composition.log.logger("core")
    timings = BarrierTimings(composition.metrics, hasLog: composition.storageStatus != nil)
    changes = StoreChanges(composition)
    pluginCalls = PluginCalls(longestRequest: settings.longestRequest) { [cluster = composition.cluster] in
      cluster?.isLeading != false
    }
    useLedger = UseLedger(cluster: composition.cluster)
  }

  var sealedBarrier: SealedBarrier {
    SealedBarrier(
      store: composition.store, clock: composition.clock, random: composition.random, timings: timings)
  }
}

/// A part of a node with one job. It refers only to parts that were created before it, and never to the `Node`. So
/// there are no cycles, and a thread keeps alive all that it uses.
protocol NodePart: Sendable {
  var context: NodeContext { get }
}

extension NodePart {
  var composition: Composition { context.composition }
  var settings: NodeSettings { context.settings }
  var log: Logger { context.log }
  var time: NodeTime { context.time }
}
