internal import AuditTrail
internal import Primitives
internal import SealAPI
package import ServerProblems

/// The problem checks that each node runs on itself, whether or not it is the leader.
extension Node {
  private static let sealTokenWarning: TimeSpan = .hours(21 * 24)
  private static let minAuditSpace: Int64 = 2 << 20

  /// The current problems of this node. Reading them never blocks, because health checks and heartbeats ask for them.
  package var problems: [ServerProblem] {
    // Storage and clock problems are read directly, not from the list that is updated each second, because health
    // probes and the handover of leadership must see them at once.
    (composition.cluster?.problems ?? []) + timekeeper.problems
      + problemList.problems { !$0.isOfCluster && $0 != .storage && $0 != .clock }
  }

  /// The problems of the cluster as a whole, which belong to no single node. Only the leader has any.
  package var sharedProblems: [ServerProblem] { problemList.problems(of: \.isOfCluster).filter(\.node.isEmpty) }

  /// Returns the kinds of the problems of this node and of the whole cluster, which is what unauthenticated clients may
  /// learn about them.
  package func problemKinds(own: [ServerProblem], leader: ClusterView.Contact?) -> [ProblemKind] {
    var seen: Set<ProblemKind> = []
    let fromLeader = leader?.isHealthy == true ? leader?.sharedProblems ?? [] : []
    return ((own + sharedProblems).map(\.kind) + fromLeader).filter { seen.insert($0).inserted }
  }

  /// Runs the node's problem checks that never block. The server calls this every second.
  package func reviewProblems() {
    problemList.run(.storage) { .complete(composition.cluster?.problems ?? []) }
    problemList.run(.clock) { .complete(timekeeper.problems) }
    problemList.run(.audit, auditProblems)
    problemList.run(.sealTokens) { .complete(sealTokenProblems + wrapping.standbyCheck.problems) }
    problemList.remindSubscribers()
  }

  /// Runs the node's problem checks that can block on a disk or an audit device. The server calls this every second.
  package func examineNode() {
    problemList.run(.role) { .complete(try roleProblems()) }
    problemList.run(.migration) { .complete(migration.warnings.map { ServerProblem(.migration, $0) }) }
    // Send a test entry to failing audit devices, because a node that is not ready gets no requests that would show
    // that a device works again.
    audit?.broker.probe(alsoUntried: StringSet(failingAuditDevices.map(\.subject)))
  }

  private func roleProblems() throws -> [ServerProblem] {
    if let warning = initializer.warning { return [ServerProblem(.notInitialized, warning)] }
    let hasLeft = composition.cluster?.problems.contains { $0.kind == .stopped || $0.kind == .damaged } == true
    if standby != nil, !hasLeft, composition.cluster?.status.leader?.isHealthy != true {
      return [ServerProblem(.noLeader, "the node has no leader, because most nodes are down, sealed or cut off")]
    }
    guard isSealed, try isInitialized else { return [] }
    let cause =
      composition.seals.isAutomatic ? "the node is sealed, although it unseals itself" : "the node is sealed"
    return [ServerProblem(.sealed, cause)]
  }

  private var sealTokenProblems: [ServerProblem] {
    let now = composition.clock.now()
    return composition.seals.automatic.compactMap { named in
      guard let end = named.seal.credentialsEnd, end - now < Self.sealTokenWarning else { return nil }
      let cause = "the token of the seal \"\(named.name)\" cannot be renewed beyond \(end.rfc3339)"
      return ServerProblem(.sealTokenExpiring, cause, of: named.name)
    }
  }

  // MARK: Audit devices

  private var failingAuditDevices: [ServerProblem] {
    problemList.problems { $0 == .audit }.filter { $0.kind == .auditFailing || $0.kind == .auditBlocked }
  }

  private func auditProblems() -> ProblemLedger.Finding {
    guard let devices = audit?.broker.health else { return .partial([]) }
    // The audit devices are reopened whenever the node changes between leader and standby. That repairs nothing, so a
    // device keeps its earlier failure until it has written again.
    let earlier = failingAuditDevices
    func failure(_ device: AuditDeviceHealth) -> String? {
      switch device.lastWrite {
      case .succeeded: nil
      case .failed(let error): "the audit device \(device.path) cannot write its entries: \(error)"
      case .none: earlier.first { $0.subject == device.path }?.cause
      }
    }
    let refusedStanzas: [ServerProblem] = audit?.stanzaProblems ?? []
    let servesAll = devices.contains { $0.takesAllRequests && failure($0) == nil }
    return .complete(
      devices.compactMap { device in
        if let cause = failure(device) {
          return ServerProblem(servesAll ? .auditFailing : .auditBlocked, cause, of: device.path)
        }
        let isLow = device.freeBytes.map { $0 < Self.minAuditSpace } ?? false
        guard let time = isLow ? .zero : device.timeUntilFull, time < GrowthForecast.warningTime else { return nil }
        let cause = "the volume of the audit device \(device.path) will be full in \(time.seconds / 3600) hours"
        return ServerProblem(.auditVolumeLow, cause, of: device.path)
      } + refusedStanzas)
  }
}
