internal import HTTPClientAPI
internal import Kernel
internal import KubernetesClient
internal import Primitives
internal import Reconciliation
internal import ServerProblems
internal import WorkloadStatus

/// The leader's check of what Kubernetes shows about the delivery of secrets. Only one thread calls it.
final class DeliveryCheck: Sendable {
  private struct State {
    var observer: DeliveryObserver = DeliveryObserver()
    var next: Deadline?
    /// A server that was never allowed to read the cluster, or never reached it, is not meant to.
    var hasRead: Bool = false
  }

  private static let interval: TimeSpan = .seconds(20)
  /// Each refused request appears in the cluster's audit log.
  private static let pauseWithoutRights: TimeSpan = .minutes(10)
  private static let timeLimit: TimeSpan = .seconds(40)
  /// Whoever may edit one Kubernetes namespace gets only these places in the list.
  private static let maxOfNamespace: Int = 10

  private let cluster: (client: APIServerClient, namespace: String)?
  private let state: Locked<State> = Locked(State())

  init(_ access: ClusterAccess?, http: any HTTPClient) {
    cluster = access.map { (APIServerClient($0, http: http, version: Version.number), $0.namespace) }
  }

  func run(for node: Node) {
    guard node.state != nil else { return state.withLock { $0.next = nil } }
    var state = self.state.withLock { $0 }
    guard state.next?.hasPassed != false else { return }
    state.next = Deadline(after: Self.interval)
    defer { self.state.withLock { [state] in $0 = state } }
    guard let cluster else { return node.recordDelivery(.complete([]), frozenSecrets: []) }
    let end = Deadline(after: Self.timeLimit)
    do throws(KubernetesError) {
      let report = try state.observer.observe(
        cluster.client.limited { end.remaining }, ownNamespace: cluster.namespace, now: node.composition.clock.now())
      if report.isForbidden { state.next = Deadline(after: Self.pauseWithoutRights) } else { state.hasRead = true }
      node.recordDelivery(finding(report, failingMounts: node.failingMounts), frozenSecrets: report.frozenSecrets)
    } catch {
      let isExpected = state.hasRead || !node.problemList.problems { $0 == .delivery }.isEmpty
      node.recordDelivery(
        isExpected ? .failed("cannot read the Kubernetes API: \(error)") : .partial([]), frozenSecrets: nil)
    }
  }

  private func finding(_ report: DeliveryReport, failingMounts: [(path: String, type: String)]) -> ProblemLedger.Finding
  {
    let silent = report.silentOperators.map { namespace, time in
      ServerProblem(
        .operatorSilent, "the operator in \(namespace) has not renewed its Lease since \(time.rfc3339)", of: namespace)
    }
    let failing: [ServerProblem] = report.failing.map { entry in
      let state = entry.awaitsOperator ? "is not synced" : "was ready, and now fails"
      var problem = Self.problem(.deliveryFailing, entry, state, cause: entry.cause)
      problem.isConsequence = failingMounts.contains { mount in
        mount.type == "kubernetes" && mount.path.hasPrefix("auth/")
          || entry.secrets.paths.contains { $0.hasPrefix(mount.path) }
      }
      return problem
    }
    let dead = report.withDeadCredentials.map {
      Self.problem(.deadCredential, $0, "has a new secret", cause: OutdatedPod.summary(of: $0.deadPods))
    }
    let unrestarted = report.unrestarted.map {
      Self.problem(.restartFailed, $0, "has a new secret", cause: $0.restartFailure ?? "")
    }
    let unready = StringSet(report.unready.map(Self.subject))
    let isComplete = report.frozenSecrets != nil
    return .limited(silent + failing + dead + unrestarted) {
      [knowsOperators = report.knowsOperators, knowsPods = report.knowsPods] problem in
      switch problem.kind {
      case .operatorSilent: knowsOperators
      case .deadCredential: isComplete && knowsPods
      case .restartFailed: isComplete
      default: isComplete && !unready.contains(problem.subject)
      }
    }
  }

  private static func problem(_ kind: ProblemKind, _ entry: StatusEntry, _ state: String, cause: String)
    -> ServerProblem
  {
    let subject = subject(entry)
    // The resource's editors choose its texts, so they come last, and on one line.
    let text = String(
      decoding: cause.utf8.prefix(kind == .deadCredential ? 900 : 300).map { max($0, 0x20) }, as: UTF8.self)
    var problem = ServerProblem(kind, "\(subject) \(state): \(text)", of: subject)
    problem.scope = ServerProblem.Scope(entry.name.namespace, limit: maxOfNamespace)
    return problem
  }

  /// The API server allows no slash in these names.
  private static func subject(_ entry: StatusEntry) -> String {
    "\(entry.name.namespace)/\(entry.kind)/\(entry.name.name)"
  }
}
