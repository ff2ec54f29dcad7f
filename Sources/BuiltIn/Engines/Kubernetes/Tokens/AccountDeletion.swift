internal import EngineAPI
internal import JSONText
internal import KubernetesClient
internal import ManagedAccounts
internal import Primitives

extension AccountObjects {
  private static let ownerTypes: [ResourceType] = [.role, .clusterRole, .roleBinding, .clusterRoleBinding]

  /// What is needed to delete all objects: the one that owns the others.
  var owner: JSONObject { Self.owner(ownerType, name: name, namespace: namespace) }

  static func owner(_ type: ResourceType, name: String, namespace: String) -> JSONObject {
    ["kind": .string(type.kind), "name": .string(name), "namespace": .string(namespace)]
  }

  static func delete(_ owner: JSONObject, in cluster: any KubernetesAPI) throws(AccountError) {
    guard let type = ownerTypes.first(where: { $0.kind == owner["kind"]?.stringValue ?? "" }),
      let name = owner["name"]?.stringValue, let namespace = owner["namespace"]?.stringValue
    else { return }
    do throws(KubernetesError) {
      try cluster.delete(
        type, ObjectName(namespace: type.isNamespaced ? namespace : "", name: name), uid: "", resourceVersion: "")
    } catch { throw AccountError(error) }
  }
}

extension KubernetesMount {
  /// Deletes a ServiceAccount that the engine has created, with its rights.
  func deleteAccount(_ owner: JSONObject) throws {
    guard let configuration = try configuration.get() else {
      throw AccountError("the connection to Kubernetes is not configured: write config", isUnavailable: true)
    }
    try AccountObjects.delete(owner, in: try configuration.client(pod: pod, http: context.http))
  }
}
