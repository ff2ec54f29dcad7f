internal import JSONText
package import KubernetesClient
package import KubernetesOperator
internal import Primitives
package import Reconciliation
internal import ResourceDefinitions

/// What the operator's process consists of, as far as a handover depends on it.
package struct OperatorSetup: Sendable {
  /// The operator's own.
  let namespace: String
  let responsibility: Responsibility
  let reconcilers: @Sendable (Responsibility) -> [any Reconciler]
  let results: SyncResults = SyncResults()

  /// - Parameter reconcilers: makes those of the operator, for the case that it has this responsibility.
  package init(
    namespace: String, responsibility: Responsibility,
    reconcilers: @escaping @Sendable (Responsibility) -> [any Reconciler]
  ) {
    self.namespace = namespace
    self.responsibility = responsibility
    self.reconcilers = reconcilers
  }

  /// The reconcilers with which the operator works.
  package var exclusiveReconcilers: [any Reconciler] {
    reconcilers(responsibility).map { ExclusiveReconciler(PollingReporter($0), responsibility, results: results) }
  }
}

/// Responds to the requests of `coffer kubernetes take-over`, each on a thread of its own.
package final class HandoverResponder: Sendable {
  private static let maxRequests: Int = 4
  private static let interval: TimeSpan = .milliseconds(300)

  private let api: any KubernetesAPI
  private let runtime: OperatorRuntime
  private let setup: OperatorSetup
  private let warn: @Sendable (String) -> Void
  /// The uids of the Secrets with requests that are in work.
  private let open: ConditionLocked<StringSet> = ConditionLocked([])

  package init(
    _ api: any KubernetesAPI, _ runtime: OperatorRuntime, _ setup: OperatorSetup,
    warn: @escaping @Sendable (String) -> Void
  ) {
    self.api = api
    self.runtime = runtime
    self.setup = setup
    self.warn = warn
  }

  /// Responds while the closure runs.
  package func responding(_ watches: any WatchSource, while body: () throws -> Void) throws {
    let scope = WatchScope(.secret, namespace: setup.namespace, selector: HandoverRequest.label + "=true")
    let watch = try watches.watch(scope) { [warn] in
      warn("watching the requests of take-over failed: \($0)")
    } receive: { event in
      switch event {
      case .replaced(let all):
        self.open.update { open in open = StringSet(all.map(\.uid).filter(open.contains)) }
        for secret in all { self.begin(secret) }
      case .changed(let secret): self.begin(secret)
      case .deleted(let secret): self.open.update { _ = $0.remove(secret.uid) }
      }
    }
    defer {
      watch.stop()
      open.update { $0 = [] }
    }
    try body()
  }

  private func begin(_ secret: KubernetesObject) {
    guard let request = HandoverRequest(secret),
      open.withLock({ $0.count < Self.maxRequests && $0.insert(secret.uid).inserted })
    else { return }
    BackgroundThread {
      do throws(KubernetesError) { try self.respond(to: request, in: secret) } catch {
        if !error.isMissingObject { self.warn("a request of take-over got no response: \(error)") }
      }
      self.open.update { _ = $0.remove(secret.uid) }
    }?.detach()
  }

  private func respond(to request: HandoverRequest, in secret: KubernetesObject) throws(KubernetesError) {
    let end = WallClock.uptime.now() + request.timeout + .seconds(10)
    /// Returns false when the command no longer waits.
    func pause(_ time: TimeSpan = Self.interval) -> Bool {
      open.wait(atMost: time) { $0.contains(secret.uid) ? nil : true } == nil && WallClock.uptime.now() < end
    }
    try write([], to: secret)
    while !runtime.isReady, pause() {}
    if runtime.isReady, request.step == .plan {
      let planner = HandoverPlanner(
        request, setup, cache: runtime.cache, now: WallClock.system.now()
      ) { self.runtime.perform($0, for: $1, of: $2) }
      let plan = planner.plan { !pause(.zero) }
      if pause(.zero) { try write(plan.encoded, to: secret) }
      while pause(.seconds(1)) {}
    } else if runtime.isReady {
      try setup.results.recording { () throws(KubernetesError) in
        runtime.reconsider(group: request.family.group)
        var sent: HandoverReport?
        while pause() {
          let report = progress(of: request.family)
          if report != sent { try write(report.encoded, to: secret) }
          sent = report
        }
      }
    }
    // If this replica is no longer the leader, the request stays for the next one.
    if WallClock.uptime.now() >= end { try api.delete(.secret, secret.name, uid: secret.uid, resourceVersion: "") }
  }

  /// The resources that Coffer has served, as unchanged or failing.
  private func progress(of family: ResourceFamily) -> HandoverReport {
    var report = HandoverReport()
    report.resources = setup.results.all.filter { $0.key.type.family == family }.map { key, result in
      ResourceReport(key.type, key.name, result.failure == nil ? .unchanged : .failing, result.failure ?? "")
    }.sorted { $0.title < $1.title }
    if family == .vso, setup.responsibility.original(.vso).isPresent {
      report.problems.append("the Vault Secrets Operator still has a pod, or renews its Lease")
    }
    return report
  }

  private func write(_ response: [UInt8], to secret: KubernetesObject) throws(KubernetesError) {
    let change: JSONObject = [
      "metadata": ["resourceVersion": .null], "data": [HandoverRequest.responseKey: .string(Base64.encode(response))],
    ]
    _ = try api.replace(.secret, secret.merging(change), subresource: "")
  }
}
