internal import Injector
internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation

extension StatusEntry {
  /// A pod is ready here when its agent has let the application start, and still runs if it should.
  init?(pod: KubernetesObject, _ workload: Workload) {
    guard let agent = workload.agent else { return nil }
    self.init(.pod, pod, .notReady)
    hasAgent = true
    secrets = agent
    addRole(ofAgent: pod)
    workloads = [workload.name]
    if PodInspection.lacksAgent(.object(pod.json)) {
      state = .noAgent
      cause = "the pod started without its agent: check the injector, then replace the pod"
      return
    }
    let agents = ["initContainerStatuses", "containerStatuses"].flatMap { pod.status[$0]?.arrayValue ?? [] }
      .filter { $0["name"]?.stringValue?.hasPrefix("vault-agent") ?? false }
    guard let waiting = agents.first(where: { $0["ready"] != true }) else {
      if !agents.isEmpty { state = .ready }
      return
    }
    cause = ["state", "lastState"].compactMap { waiting[$0]?["terminated"]?["message"]?.stringValue }.first ?? ""
  }

  /// - Parameter object: a pod, or a workload with a template for pods.
  mutating func addRole(ofAgent object: KubernetesObject) {
    guard let pod = try? PodSecrets(.object(object.json)) else { return }
    let namespace = ServerRequest.completePath(pod.loginNamespace, in: pod.namespace)
    roles = [LoginRole(pod.role, mount: pod.mount, namespace: namespace)]
  }
}
