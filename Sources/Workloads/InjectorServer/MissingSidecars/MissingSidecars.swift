internal import Injector
internal import JSONText
package import KubernetesClient
internal import Primitives

/// Finds pods that ask for an agent and run without one, because the webhook was not available when they started.
package struct MissingSidecars: Sendable {
  package struct Finding: Sendable, Equatable {
    package enum Action: Sendable, Equatable {
      case reported
      /// Its controller creates another one.
      case evicted
      /// Why the pod stays.
      case kept(String)
    }

    package let pod: ObjectName
    let uid: String
    package let action: Action

    init(_ pod: KubernetesObject, _ action: Action) {
      self.pod = pod.name
      uid = pod.uid
      self.action = action
    }
  }

  /// These create a new pod at once. A Job would start its work again, and nobody replaces a pod without a controller.
  private static let replacingControllers = ["ReplicaSet", "StatefulSet", "DaemonSet", "ReplicationController"]

  private let api: any KubernetesAPI
  /// Nil to report only.
  private let replacement: (any PodReplacement)?

  package init(_ api: any KubernetesAPI, replacement: (any PodReplacement)? = nil) {
    self.api = api
    self.replacement = replacement
  }

  /// Looks at all pods once. Replaces at most one pod of each controller, so the others go on working.
  /// - Parameter namespace: nil for the whole cluster.
  package func check(namespace: String?) throws(KubernetesError) -> [Finding] {
    let pods = try api.list(.pod, namespace: namespace) { pod in
      ["Pending", "Running"].contains(pod.status["phase"]?.stringValue ?? "") && !pod.isBeingDeleted
        && PodInspection.lacksAgent(.object(pod.json))
    }
    var controllers: StringSet = []
    return pods.map { pod in
      guard let replacement else { return Finding(pod, .reported) }
      let controller = pod.owners.first { $0["controller"]?.boolValue == true }
      guard let controller, Self.replacingControllers.contains(controller["kind"]?.stringValue ?? "") else {
        return Finding(pod, .kept("no controller would replace it"))
      }
      guard controllers.insert(controller["uid"]?.stringValue ?? "").inserted else {
        return Finding(pod, .kept("another pod of its controller is replaced first"))
      }
      return Finding(pod, replace(pod, replacement))
    }
  }

  private func replace(_ pod: KubernetesObject, _ replacement: any PodReplacement) -> Finding.Action {
    do throws(KubernetesError) {
      let result = try replacement.dryRun(creating: Self.successor(of: pod))
      if PodInspection.lacksAgent(.object(result.json)) { return .kept("a new pod would have no agent, either") }
      try replacement.evict(pod)
      return .evicted
    } catch {
      return .kept(error.status == 429 ? "its PodDisruptionBudget does not allow it now" : "\(error)")
    }
  }

  /// The pod as its controller would create it, without what belongs to this one only.
  private static func successor(of pod: KubernetesObject) -> KubernetesObject {
    var spec = pod.spec
    for member in ["nodeName", "ephemeralContainers"] { spec[member] = nil }
    var new = KubernetesObject(["apiVersion": "v1", "kind": "Pod", "spec": .object(spec)])
    new.metadata = ["generateName": "agent-check-", "namespace": .string(pod.name.namespace)]
    new.labels = pod.labels
    new.annotations = pod.annotations
    return new
  }
}
