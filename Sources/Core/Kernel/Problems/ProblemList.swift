internal import Barrier
internal import EngineAPI
internal import JSONText
package import Primitives
internal import ServerLogging
internal import ServerMetrics
package import ServerProblems
internal import StorageAPI

/// The single list of a node's problems. Checks record their findings in it, and it logs each problem that begins or
/// ends, updates the metric, and publishes an event.
///
/// The node's own problems are stored in a local file, so that they survive a restart. The cluster's problems are
/// stored behind the barrier, so that the next leader takes them over.
package final class ProblemList: NodePart {
  private struct State {
    var ledger: ProblemLedger = ProblemLedger()
    /// When this node began the term as leader for which it has loaded the cluster's problems. They count only during
    /// that term.
    var leadership: Timestamp?
    /// The checks that have run since the start, or for the cluster in this term.
    var examined: Set<ProblemCheck> = []
    var storedOfNode: [JSONValue] = []
    var storedOfCluster: [JSONValue] = []
  }

  private static let file: String = "problems"
  /// All that run within seconds of a start. The lasting problems of the others are stored.
  private static let checksBeforeHeartbeat: Set<ProblemCheck> = Set(
    ProblemCheck.allCases.filter { !$0.isSampled && $0 != .configuration && $0 != .volume })

  let context: NodeContext
  private let lifecycle: Lifecycle
  private let state: Locked<State> = Locked(State())
  /// A mutex that is held while the leader checks the cluster for problems, so that an older finding cannot replace a
  /// newer one.
  let examination: FiberMutex<Void> = FiberMutex(())
  /// A mutex that is held while the problems are stored, so that an older list cannot replace a newer one.
  private let storing: FiberMutex<Void> = FiberMutex(())

  init(context: NodeContext, lifecycle: Lifecycle) {
    self.context = context
    self.lifecycle = lifecycle
    let stored = Self.records(context.composition.cluster?.localFile(Self.file))
    state.withLock { state in
      state.ledger.load(stored, ofCluster: false)
      state.storedOfNode = stored
    }
    updateMetric()
  }

  private var uptime: TimeSpan {
    composition.uptime?() ?? TimeSpan(nanoseconds: composition.clock.now().nanoseconds)
  }

  /// Returns the current problems that the selected checks have found. This call never waits for a check or for
  /// storage.
  package func problems(of isWanted: (ProblemCheck) -> Bool = { _ in true }) -> [ServerProblem] {
    let leadership = lifecycle.state?.since
    return state.withLock { state in
      state.ledger.problems { isWanted($0) && (!$0.isOfCluster || state.leadership == leadership) }
    }
  }

  /// Runs one check and records its finding. If the check throws, that is recorded as a problem of its own.
  package func run(_ check: ProblemCheck, _ find: () throws -> ProblemLedger.Finding) {
    let finding: ProblemLedger.Finding
    do { finding = try find() } catch { finding = .failed(Self.text(error)) }
    let now = composition.clock.now()
    let uptime = uptime
    let changes = state.withLock { state in
      state.examined.insert(check)
      return state.ledger.record(finding, of: check, now: now, uptime: uptime)
    }
    if changes.isEmpty { return }
    updateMetric()
    changes.forEach(report)
  }

  package static func text(_ error: any Error) -> String {
    (error as? EngineError)?.messages.joined(separator: "; ") ?? "\(error)"
  }

  private func report(_ change: ProblemLedger.Change) {
    let problem = change.problem
    var details: [(String, String)] = [("id", problem.id)] + (problem.node.isEmpty ? [] : [("node", problem.node)])
    if change.hasEnded {
      log.info("a problem has ended", details)
      lifecycle.state?.publish(endOf: problem, node: name(of: problem))
    } else {
      details += [
        ("severity", problem.kind.severity.rawValue), ("cause", problem.cause), ("remedy", problem.kind.remedy),
      ]
      log.warn("a problem has begun", details)
      lifecycle.state?.remind(of: problem, node: name(of: problem))
    }
  }

  /// Publishes the current problems again as events, for clients that subscribed after a problem began.
  func remindSubscribers() {
    for problem in problems() { lifecycle.state?.remind(of: problem, node: name(of: problem)) }
  }

  package func name(of problem: ServerProblem) -> String { problem.node.isEmpty ? settings.nodeName : problem.node }

  private func updateMetric() {
    let kinds = problems().filter(\.node.isEmpty).map(\.kind)
    for kind in ProblemKind.allCases {
      composition.metrics.gauge("vault.core.problem", [("kind", kind.rawValue)]).set(kinds.contains(kind) ? 1 : 0)
    }
  }

  // MARK: Messages

  package func dueMessages(delay: TimeSpan) -> [ProblemLedger.Change] {
    let uptime = uptime
    return state.withLock { $0.ledger.dueMessages(delay: delay, uptime: uptime) }
  }

  func awaits(_ check: ProblemCheck, delay: TimeSpan) -> Bool {
    let uptime = uptime
    return state.withLock { $0.ledger.awaits(check, delay: delay, uptime: uptime) }
  }

  package func noteDelivery(of message: ProblemLedger.Change) { state.withLock { $0.ledger.noteDelivery(of: message) } }

  /// Returns the problems of the node and the cluster that have lasted for at least `delay`. Returns nil unless this
  /// node is the leader and has examined the cluster.
  package func problemsOfCluster(olderThan delay: TimeSpan) -> [ServerProblem]? {
    guard let leadership = lifecycle.state?.since else { return nil }
    let uptime = uptime
    return state.withLock { state in
      guard state.leadership == leadership, state.examined.isSuperset(of: Self.checksBeforeHeartbeat) else {
        return nil
      }
      return state.ledger.problems(olderThan: delay, uptime: uptime)
    }
  }

  // MARK: Restarts and changes of the leader

  /// Loads the cluster's stored problems when this node becomes the leader, and drops them when it stops leading.
  func follow(_ active: ActiveState?) {
    guard state.withLock({ $0.leadership }) != active?.since else { return }
    // If the stored list of problems cannot be read, the checks find lasting problems again, and those count as new.
    let stored = Self.records((try? active?.barrier.get(StoragePaths.problems))?.bytes)
    state.withLock { state in
      state.ledger.load(stored, ofCluster: true)
      state.leadership = active?.since
      state.examined = state.examined.filter { !$0.isOfCluster }
      state.storedOfCluster = stored
    }
    updateMetric()
  }

  package func noteAcceptance(of id: String) { state.withLock { $0.ledger.noteAcceptance(of: id) } }

  /// Stores the node's and the cluster's problems if they have changed. A failed write is only retried at the next
  /// call, because the problem to be stored may be a full volume.
  func store(_ active: ActiveState?) { storing.withLock { _ in storeChanges(active) } }

  private func storeChanges(_ active: ActiveState?) {
    let uptime = uptime
    let last = state.withLock { $0 }
    let own = last.ledger.stored(ofCluster: false, uptime: uptime)
    if own != last.storedOfNode, (try? composition.cluster?.writeLocalFile(Self.file, Self.bytes(own))) != nil {
      state.withLock { $0.storedOfNode = own }
    }
    let shared = last.ledger.stored(ofCluster: true, uptime: uptime)
    guard let active, active.since == last.leadership, shared != last.storedOfCluster else { return }
    var batch = WriteBatch()
    if let bytes = Self.bytes(shared) {
      batch.put(StoragePaths.problems, bytes)
    } else {
      batch.delete(StoragePaths.problems)
    }
    if (try? active.barrier.commit(batch)) != nil { state.withLock { $0.storedOfCluster = shared } }
  }

  private static func records(_ bytes: [UInt8]?) -> [JSONValue] {
    bytes.flatMap { try? JSONParser.parse($0).arrayValue } ?? []
  }

  private static func bytes(_ records: [JSONValue]) -> [UInt8]? {
    records.isEmpty ? nil : JSONText(JSONValue.array(records)).bytes
  }
}
