package import KubernetesClient
internal import Primitives
package import ResourceDefinitions

/// Plans a handover between an original operator and Coffer's, performs it, and verifies its effect.
package struct TakeOver {
  package enum Result: Sendable, Equatable {
    /// The other operator serves each resource that has worked before.
    case verified
    /// The resources have moved, but for these reasons not all are known to work.
    case incomplete([String])
    /// Nothing that worked has stopped, but for these reasons Coffer serves none of what it was to take.
    case nothingTaken([String])
    /// Coffer has served nothing for these reasons, so the original operator has the resources again.
    case undone([String])
  }

  /// How long resources may fail when all have had an attempt, in case the cause is transient.
  private static let retryTime: TimeSpan = .seconds(10)

  private let api: any KubernetesAPI
  private let family: ResourceFamily
  private let operatorNamespace: String?
  private let waiting: Waiting
  private var original: any OperatorSwitch
  /// Nil if Coffer's operator has made no plan.
  private var channel: OperatorChannel?

  /// - Parameters:
  ///   - namespace: limits a handover from the External Secrets Operator. Nil for the whole cluster.
  ///   - operatorNamespace: of Coffer's operator. Nil to look for it.
  package init(
    _ api: any KubernetesAPI, _ family: ResourceFamily, namespace: String?, operatorNamespace: String?,
    _ waiting: Waiting
  ) throws(KubernetesError) {
    self.api = api
    self.family = family
    self.operatorNamespace = operatorNamespace
    self.waiting = waiting
    switch family {
    case .vso: original = try VaultSecretsTakeOver(api, clock: waiting.clock)
    case .eso: original = try ExternalSecretsTakeOver(api, namespace: namespace, clock: waiting.clock)
    }
  }

  /// - Parameter isDryRun: also plans for the stores that a person has to move in Git.
  package mutating func plan(isDryRun: Bool) throws(KubernetesError) -> HandoverReport {
    var plan = HandoverReport()
    plan.problems = try InstalledDefinition.all(api, of: [family]).compactMap(\.problem)
    plan.warnings = try original.warnings()
    // Before the plan, so that a resource which is created meanwhile is not missed there.
    var existing: [ResourceReport] = []
    for type in ResourceKind.types(.watched, of: family)
    where type.deliversSecrets || MovableSource.types.contains(type) {
      existing += try api.objects(type, namespace: original.request.namespace)
        .filter { $0.isWorking && !$0.isBeingDeleted }.map { ResourceReport(type, $0.name) }
    }
    do throws(TakeOverError) {
      let channel = try OperatorChannel(api, namespace: operatorNamespace, waiting)
      var request = original.request
      request.movesManaged = isDryRun
      let report = try channel.ask(request)
      plan.resources = report.resources
      plan.warnings += report.warnings
      plan.problems += report.problems
      if report.problems.isEmpty { plan.resources += Self.unseen(existing, by: report) }
      self.channel = channel
    } catch { plan.problems.append(error.description) }
    plan.problems += try original.problems(home: channel?.namespace)
    return plan
  }

  /// An operator that serves only some namespaces does not know of the resources that would be left without one.
  private static func unseen(_ existing: [ResourceReport], by report: HandoverReport) -> [ResourceReport] {
    let planned = StringSet(report.resources.map(\.title))
    return existing.filter { !planned.contains($0.title) }.map { entry in
      var entry = entry
      entry.change = .failing
      entry.reason = "Coffer's operator does not see it: look at its flag -namespace"
      entry.blocks = true
      entry.mustWork = true
      return entry
    }
  }

  package func planOfReturn() throws(KubernetesError) -> HandoverReport { try original.planOfReturn() }

  /// - Parameter mayUndo: gives the resources back if Coffer serves none of them.
  package mutating func handOver(
    _ plan: HandoverReport, mayUndo: Bool, report: (String) -> Void
  ) throws(KubernetesError) -> Result {
    let leftBehind = try original.leftBehind()
    do throws(KubernetesError) { try original.handOver(report: report) } catch {
      guard original.hasMoved else { throw error }
      return .incomplete(["the handover has stopped halfway: \(error)"])
    }
    guard let channel else { return .incomplete(["Coffer's operator has confirmed nothing"]) }
    let expected = plan.resources.filter(\.mustWork)
    let (served, problems) = verify(expected, channel)
    if problems.isEmpty {
      let reasons = whyNothingIsTaken(plan, leftBehind: leftBehind.filter { !served.contains($0) })
      return reasons.isEmpty ? .verified : .nothingTaken(reasons)
    }
    // Connections and stores are served even if no secret gets through.
    let delivering = expected.filter(\.deliversSecrets)
    let hasServed = (delivering.isEmpty ? expected : delivering).contains { served.contains($0.title) }
    guard original.hasMoved, mayUndo, !hasServed else { return .incomplete(problems) }
    report("Coffer serves nothing, so the handover is undone.")
    for entry in try original.planOfReturn().resources where entry.change != .unchanged {
      report("\(entry.title) changes on the way back: \(entry.reason)")
    }
    return .undone(problems + (try original.giveBack(waiting, report: report)))
  }

  /// Empty if Coffer serves some of what it was to take, or if there was nothing to take.
  private func whyNothingIsTaken(_ plan: HandoverReport, leftBehind: [String]) -> [String] {
    guard original.hasMoved else { return leftBehind.map { "\($0) stays with \(family.title): move it in Git" } }
    let delivering = plan.resources.filter(\.deliversSecrets)
    let isAnyServed = delivering.contains { $0.mustWork || $0.change != .failing }
    return isAnyServed ? [] : delivering.map { "\($0.title): \($0.reason)" }
  }

  /// - Returns: the titles of the resources that Coffer has served, and what is wrong with the other expected ones.
  private func verify(_ expected: [ResourceReport], _ channel: OperatorChannel) -> (
    served: StringSet, problems: [String]
  ) {
    func results(_ report: HandoverReport) -> StringMap<ResourceReport> {
      StringMap(report.resources.map { ($0.title, $0) }, uniquingKeysWith: { $1 })
    }
    var request = original.request
    request.step = .verify
    var attempted: Timestamp?
    let last: HandoverReport
    do throws(TakeOverError) {
      last = try channel.ask(request) { report in
        let results = results(report)
        guard report.problems.isEmpty, expected.allSatisfy({ results[$0.title] != nil }) else { return false }
        let since = attempted ?? waiting.clock.now()
        attempted = since
        return expected.allSatisfy { results[$0.title]?.change != .failing }
          || waiting.clock.now() - since > Self.retryTime
      }
    } catch { return ([], [error.description]) }
    let served = results(last)
    let unserved = expected.compactMap { entry -> String? in
      guard let result = served[entry.title] else {
        return last.problems.isEmpty ? "\(entry.title): Coffer has not served it in time" : nil
      }
      return result.change == .failing ? "\(entry.title): \(result.reason)" : nil
    }
    return (StringSet(served.values.filter { $0.change != .failing }.map(\.title)), last.problems + unserved)
  }

  package func giveBack(report: (String) -> Void) throws(KubernetesError) -> Result {
    let problems = try original.giveBack(waiting, report: report)
    return problems.isEmpty ? .verified : .incomplete(problems)
  }
}

extension ResourceReport {
  fileprivate var deliversSecrets: Bool { ResourceKind.types().contains { $0.kind == kind && $0.deliversSecrets } }
}
