internal import AuditTrail
internal import Primitives
internal import SealAPI
package import ServerProblems

/// The checks that each node runs on itself.
extension Node {
  private static let sealTokenWarning: TimeSpan = .hours(21 * 24)
  private static let minAuditSpace: Int64 = 2 << 20

  /// Those of this node. Health checks and heartbeats ask for them, so it never waits.
  package var problems: [ServerProblem] {
    // Probes and the handover must not be a second late with these two.
    (composition.cluster?.problems ?? []) + timekeeper.problems
      + problemList.problems { !$0.isOfCluster && $0 != .storage && $0 != .clock }
  }

  /// On the leader: the problems that belong to no node.
  package var sharedProblems: [ServerProblem] { problemList.problems(of: \.isOfCluster).filter(\.node.isEmpty) }

  /// What callers without a token learn: the problems of this node, and those of the whole cluster.
  package func problemKinds(own: [ServerProblem], leader: ClusterView.Contact?) -> [ProblemKind] {
    var seen: Set<ProblemKind> = []
    let fromLeader = leader?.isHealthy == true ? leader?.sharedProblems ?? [] : []
    return ((own + sharedProblems).map(\.kind) + fromLeader).filter { seen.insert($0).inserted }
  }

  /// Runs the checks that never wait. Call this every second.
  package func reviewProblems() {
    problemList.run(.storage) { .complete(composition.cluster?.problems ?? []) }
    problemList.run(.clock) { .complete(timekeeper.problems) }
    problemList.run(.audit, auditProblems)
    problemList.run(.sealTokens) { .complete(sealTokenProblems) }
    problemList.remindSubscribers()
  }

  /// Runs the node's checks that can wait for a disk or an audit device. Call this every second.
  package func examineNode() {
    problemList.run(.role) { .complete(try roleProblems()) }
    problemList.run(.migration) { .complete(migration.warnings.map { ServerProblem(.migration, $0) }) }
    // A node that is not ready gets no requests that would show the repair.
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
    guard let devices = audit?.broker.health else {
      // Such a standby passes every request on.
      return standby != nil && composition.cluster?.allowsStandbyReads == false ? .complete([]) : .partial([])
    }
    // Each change of the role opens the devices anew. That repairs nothing.
    let earlier = failingAuditDevices
    func failure(_ device: AuditDeviceHealth) -> String? {
      switch device.lastWrite {
      case .succeeded: nil
      case .failed(let error): "the audit device \(device.path) cannot write its entries: \(error)"
      case .none: earlier.first { $0.subject == device.path }?.cause
      }
    }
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
      })
  }
}
