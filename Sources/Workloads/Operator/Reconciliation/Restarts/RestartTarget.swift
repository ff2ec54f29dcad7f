internal import JSONText
package import KubernetesClient
package import Primitives

/// A workload, such as a Deployment, that the operator restarts when its Secret changes.
package struct RestartTarget: Sendable, Equatable {
  private static let annotation = "vso.secrets.hashicorp.com/restartedAt"

  package let kind: String
  package let name: ObjectName

  package init(kind: String, name: ObjectName) {
    self.kind = kind
    self.name = name
  }

  package var reference: String { "\(kind)/\(name.name)" }
  var title: String { "\(kind) \(name.name)" }

  /// The workload's Kubernetes resource type. Nil if the operator cannot restart workloads of this kind.
  package var type: ResourceType? {
    switch kind {
    case "Deployment": .deployment
    case "StatefulSet": .statefulSet
    case "DaemonSet": .daemonSet
    case "argo.Rollout":
      ResourceType(group: "argoproj.io", version: "v1alpha1", kind: "Rollout", plural: "rollouts")
    default: nil
    }
  }

  private var isArgo: Bool { kind == "argo.Rollout" }

  func lastRestart(of workload: KubernetesObject) -> Timestamp? {
    let time =
      isArgo ? workload.spec["restartAt"] : workload.spec["template"]?["metadata"]?["annotations"]?[Self.annotation]
    return time?.stringValue.flatMap { Timestamp(rfc3339: $0) }
  }

  /// The time of the last restart before a pod was created. It has that from its template.
  package static func restart(thatMade pod: KubernetesObject) -> Timestamp? {
    pod.annotations[annotation].flatMap { Timestamp(rfc3339: $0) }
  }

  /// Whether something else manages the workload or its restarts: a controller, or Stakater's Reloader.
  package static func isManagedByOthers(_ workload: KubernetesObject) -> Bool {
    let ofTemplate = workload.spec["template"]?["metadata"]?["annotations"]?.objectValue?.names ?? []
    return workload.owners.contains { $0["controller"] == true }
      || (Array(workload.annotations.keys) + ofTemplate).contains { $0.contains("reloader.stakater.com/") }
  }

  func isPaused(_ workload: KubernetesObject) -> Bool { !isArgo && workload.spec["paused"] == true }

  func patch(restartingAt time: Timestamp) -> KubernetesPatch {
    if isArgo { return .merge(["spec": ["restartAt": .string(time.rfc3339)]]) }
    let metadata: JSONObject = ["annotations": [Self.annotation: .string(time.rfc3339)]]
    return .strategicMerge(["spec": ["template": ["metadata": .object(metadata)]]])
  }

  /// Whether the workload's rollout is complete: all its pods are from the last restart, and are available.
  func isRolledOut(_ workload: KubernetesObject) -> Bool {
    let status = workload.status
    if isArgo { return status["phase"] == "Healthy" && status["restartedAt"] == workload.spec["restartAt"] }
    func count(_ name: String) -> Int64 { status[name]?.int64Value ?? 0 }
    guard count("observedGeneration") >= workload.generation else { return false }
    if kind == "DaemonSet" {
      return ["updatedNumberScheduled", "numberAvailable"].allSatisfy { count($0) == count("desiredNumberScheduled") }
    }
    let wanted = workload.spec["replicas"]?.int64Value ?? 1
    return count("terminatingReplicas") == 0
      && ["replicas", "updatedReplicas", "availableReplicas"].allSatisfy { count($0) == wanted }
  }
}
