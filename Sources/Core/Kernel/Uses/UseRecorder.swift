internal import EngineAPI
package import Primitives
internal import ServerLogging

/// Saves the days on which secrets and roles were last used, apart from the requests that use them.
///
/// The leader stores the uses of its `UseLedger`, and each standby sends it those of its own. A node keeps a use until
/// it is stored.
package final class UseRecorder: NodePart {
  private struct Backlog {
    var uses: UnsavedUses = UnsavedUses()
    /// Whether the last error was logged.
    var isFailing: Bool = false
  }

  /// With this version of the protocol between the nodes, a node counts uses.
  package static let protocolVersion: Int = 8
  /// After this time, no further batch begins.
  private static let timeLimit: TimeSpan = .seconds(10)

  let context: NodeContext
  private let lifecycle: Lifecycle
  private let backlog: FiberMutex<Backlog> = FiberMutex(Backlog())

  init(context: NodeContext, lifecycle: Lifecycle) {
    self.context = context
    self.lifecycle = lifecycle
  }

  private var leaderStore: UseStore? { composition.cluster?.isLeading == false ? nil : lifecycle.state?.uses }

  /// Call it every second.
  /// - Returns: whether all that this node had noted is stored.
  @discardableResult
  package func save() -> Bool {
    backlog.withLock { (backlog) -> Bool in
      backlog.uses.merge(context.useLedger.take())
      let store = leaderStore
      do {
        try store?.updateCounting()
        let deadline = Deadline(after: Self.timeLimit)
        while !backlog.uses.isEmpty, !deadline.hasPassed {
          let batch = backlog.uses.batch
          if let store {
            try store.save(batch)
          } else if composition.cluster?.sendUsesToLeader(batch.encoded) != true {
            break
          }
          backlog.uses.remove(batch)
        }
        backlog.isFailing = false
      } catch {
        if leaderStore != nil, !exchange(&backlog.isFailing, with: true) {
          log.warn("cannot store the last uses of secrets and roles; will retry", [("error", "\(error)")])
        }
      }
      return backlog.uses.isEmpty
    }
  }

  /// Stores a batch of a standby.
  /// - Returns: false if the standby has to keep it.
  package func receive(_ encoded: [UInt8]) -> Bool {
    guard let store = leaderStore, let batch = UnsavedUses(encoded: encoded) else { return false }
    return (try? store.save(batch)) != nil
  }

  /// On the leader: has all nodes save their uses, for a report.
  /// - Returns: whether they have done so, and since when uses are counted.
  package func collect(in state: ActiveState) throws -> (isComplete: Bool, counting: UseCounting) {
    let areOthersSaved = composition.cluster?.collectUses() ?? true
    return (save() && areOthersSaved, try state.uses.counting())
  }

  /// Call it when the process ends, after its last request.
  package func finish(atMost limit: TimeSpan) {
    let deadline = Deadline(after: min(limit, Self.timeLimit))
    // A new leader takes a moment to become active.
    BackgroundJob().run(atMost: deadline.remaining) { [self] in
      while !save() {
        if deadline.hasPassed || composition.cluster?.hasOtherNodes != true { return }
        WallClock.sleep(.milliseconds(50))
      }
      context.useLedger.close()
    }
  }
}
