internal import KubernetesClient
internal import Primitives

/// Reads the objects of a running cluster.
struct ClusterObjects {
  private static let sealedSecret = ResourceType(
    group: "bitnami.com", version: "v1alpha1", kind: "SealedSecret", plural: "sealedsecrets")
  /// What can use Secrets.
  private static let users = [
    ResourceType.deployment, .statefulSet, .daemonSet, .job, .serviceAccount,
    ResourceType(group: "batch", version: "v1", kind: "CronJob", plural: "cronjobs"),
    ResourceType(group: "networking.k8s.io", version: "v1", kind: "Ingress", plural: "ingresses"),
  ]

  let client: APIServerClient
  /// All if empty.
  let namespaces: [String]

  func read(withUsers: Bool) throws(KubernetesError) -> [KubernetesObject] {
    var objects = try read(.secret)
    do throws(KubernetesError) { objects += try read(Self.sealedSecret) } catch {
      // Most clusters do not know this type.
      guard error.isNotFound else { throw error }
    }
    if withUsers { for type in Self.users { objects += try read(type) } }
    return objects
  }

  private func read(_ type: ResourceType) throws(KubernetesError) -> [KubernetesObject] {
    if namespaces.isEmpty { return try client.listWithManagers(type, namespace: nil) }
    var objects: [KubernetesObject] = []
    for namespace in namespaces { objects += try client.listWithManagers(type, namespace: namespace) }
    return objects
  }
}
