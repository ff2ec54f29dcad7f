package import KubernetesClient
package import Primitives

extension SimulatedCluster: KubernetesAPI {
  package func get(_ type: ResourceType, _ name: ObjectName) throws(KubernetesError) -> KubernetesObject? {
    object(type, name)
  }

  package func list(
    _ type: ResourceType, namespace: String?, selector: String
  ) throws(KubernetesError) -> (objects: [KubernetesObject], resourceVersion: String) {
    let scope = WatchScope(type, namespace: namespace, selector: selector)
    return (objects(type).filter(scope.contains), "1")
  }

  package func patch(
    _ type: ResourceType, _ name: ObjectName, _ patch: KubernetesPatch, subresource: String
  ) throws(KubernetesError) -> KubernetesObject {
    switch patch {
    case .merge(let changes), .strategicMerge(let changes):
      return try self.patch(type, name, changes, subresource: subresource)
    case .json, .apply: throw KubernetesError(status: 415, "the simulation has no such patches")
    }
  }

  package func delete(
    _ type: ResourceType, _ name: ObjectName, uid: String, resourceVersion: String
  ) throws(KubernetesError) { try delete(type, name, uid: uid) }

  package func evict(_ pod: KubernetesObject) throws(KubernetesError) { try delete(.pod, pod.name, uid: pod.uid) }

  package func token(
    _ account: ObjectName, audiences: [String], lifetime: TimeSpan
  ) throws(KubernetesError) -> AccountToken {
    throw KubernetesError(status: 404, "the simulation has no tokens")
  }
}
