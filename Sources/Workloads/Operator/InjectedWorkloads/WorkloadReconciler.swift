internal import Injector
internal import JSONText
package import KubernetesClient
internal import Primitives
package import Reconciliation
package import VaultSecrets

/// Looks after the workloads whose pods get an agent from the injector. The agents have no rights in the cluster, so
/// the operator does what needs some: it restarts workloads whose secrets changed, and says at pods why they do not
/// start.
package struct WorkloadReconciler: Reconciler {
  /// What the injector adds agents to. Jobs are not restarted, because they read their secrets only once.
  package static let types: [ResourceType] = [.deployment, .statefulSet, .daemonSet, .job]

  package let type: ResourceType
  private let settings: VaultSecretsSettings
  /// The server of agents that name none. Nil if the operator has no single one.
  private let address: String?
  /// In the server, for agents that name none.
  private let defaultNamespace: String

  package init(_ type: ResourceType, _ settings: VaultSecretsSettings, address: String?, defaultNamespace: String = "")
  {
    self.type = type
    self.settings = settings
    self.address = address
    self.defaultNamespace = defaultNamespace
  }

  package func reconcile(_ object: KubernetesObject, _ attempt: Attempt) throws(Interruption) -> AttemptOutcome {
    // Where the annotations are wrong, the injector refuses the pods and says why.
    guard !object.isBeingDeleted, let pod = try? PodSecrets(.object(object.json), defaultNamespace: defaultNamespace),
      pod.authType == "kubernetes",
      let login = try login(pod, object.name.namespace, attempt)
    else { return AttemptOutcome(.never) }
    do throws(Interruption) {
      if pod.restartsOnChange, type != .job {
        return try WorkloadRestart(
          type: type, object: object, login: login, namespace: pod.namespace, attempt: attempt, key: settings.digestKey
        )
        .run(pod.calls)
      }
      if attempt.memory.checkedGeneration != object.generation { _ = try attempt.logIn(login, isFollowed: false) }
      attempt.memory.checkedGeneration = object.generation
      return AttemptOutcome(.never)
    } catch {
      switch error {
      case .server(.login(let status, let text)) where (400..<500).contains(status):
        try report(text, object, attempt)
      case .server(let error): return AttemptOutcome(error)
      // The object changed since it was read. Its new version is already on its way.
      case .kubernetes(let failure) where failure.isConflict: return AttemptOutcome(.after(.seconds(1)))
      default: break
      }
      return AttemptOutcome(.retry(error.description))
    }
  }

  private func login(
    _ pod: PodSecrets, _ namespace: String, _ attempt: Attempt
  ) throws(Interruption) -> LoginSettings? {
    let name = ObjectName(namespace: namespace, name: pod.account)
    guard let account = attempt.object(.serviceAccount, name) else { return nil }
    var connection = try VaultResources.defaultConnection(settings, attempt)
    if !pod.address.isEmpty, pod.address != connection?.address { connection = ServerConnection(address: pod.address) }
    guard let connection = connection ?? address.map({ ServerConnection(address: $0) }) else { return nil }
    var login = LoginSettings(
      connection: connection, mount: pod.mount,
      method: .jwt(
        role: pod.role, .account(name, uid: account.uid, audiences: pod.audiences, lifetime: .seconds(600))))
    login.namespace = [pod.namespace, pod.loginNamespace].filter { !$0.isEmpty }.joined(separator: "/")
    return login
  }

  // MARK: Pods that wait

  private static let maxPods = 10

  /// People look at the pods first, so the Event is there, too.
  private func report(_ message: String, _ object: KubernetesObject, _ attempt: Attempt) throws(Interruption) {
    let event = ObjectEvent(isWarning: true, reason: "VaultLoginRefused", message: message)
    try attempt.report(event)
    let selector = object.podSelector
    if selector.isEmpty { return }
    let pods = try attempt.list(.pod, namespace: object.name.namespace, selector: selector)
    for pod in pods.filter({ $0.status["phase"] == "Pending" }).prefix(Self.maxPods) {
      var pod = pod
      // Objects of a list leave these out.
      pod["apiVersion"] = "v1"
      pod["kind"] = "Pod"
      try attempt.report(event, at: pod)
    }
  }
}
