internal import JSONText
internal import Primitives

/// Requests about pods that are not plain reads and writes of objects.
extension APIServerClient {
  /// The version of the API server, such as `v1.34.1`.
  package func serverVersion() throws(KubernetesError) -> String {
    try perform(APICall(method: "GET", path: "/version"))["gitVersion"]?.stringValue ?? ""
  }

  /// What the API server would store, after all webhooks. Creates nothing.
  package func dryRun(creating pod: KubernetesObject) throws(KubernetesError) -> KubernetesObject {
    let path = try ResourceType.pod.path(namespace: pod.name.namespace)
    let call = APICall(method: "POST", path: path, query: [("dryRun", "All")], body: .object(pod.json))
    return KubernetesObject(try perform(call).objectValue ?? [:])
  }

  package func evict(_ pod: KubernetesObject) throws(KubernetesError) {
    let path = try ResourceType.pod.path(pod.name, subresource: "eviction")
    _ = try perform(
      APICall(
        method: "POST", path: path,
        body: [
          "apiVersion": "policy/v1", "kind": "Eviction",
          "metadata": ["name": .string(pod.name.name), "namespace": .string(pod.name.namespace)],
          "deleteOptions": ["preconditions": ["uid": .string(pod.uid)]],
        ]))
  }
}
