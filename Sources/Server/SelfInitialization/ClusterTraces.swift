internal import JSONText
package import KubernetesClient
internal import Primitives

/// Finds what Kubernetes still has of an installation after its namespace is deleted: persistent volumes, and a
/// ConfigMap with the cluster's ID.
package struct ClusterTraces: Sendable {
  private static let volume: ResourceType = ResourceType(
    group: "", version: "v1", kind: "PersistentVolume", plural: "persistentvolumes", isNamespaced: false)

  private let api: any KubernetesAPI
  private let record: ObjectName?
  private let claims: ObjectName?
  private let nodes: Int

  /// Sets where to look in Kubernetes for the traces of an earlier cluster.
  /// - Parameters:
  ///   - record: the ConfigMap, in another namespace, that records the cluster's ID.
  ///   - claims: the name of the data volumes' claims, without the pod's number at the end.
  package init(_ api: any KubernetesAPI, record: ObjectName?, claims: ObjectName?, nodes: Int) {
    self.api = api
    self.record = record
    self.claims = claims
    self.nodes = nodes
  }

  package func earlierClusters() throws(KubernetesError) -> EarlierClusters {
    var earlierClusters = EarlierClusters()
    if let record, let found = try api.get(.configMap, record) {
      earlierClusters.recordedCluster = found["data"]?["cluster_id"]?.stringValue ?? ""
    }
    if claims != nil {
      earlierClusters.volumes = try api.list(Self.volume, namespace: nil, where: survives).map(\.name.name).sorted()
    }
    return earlierClusters
  }

  /// Whether a persistent volume may have data of an earlier cluster. Volumes bound to the running nodes do not count,
  /// because those nodes report their data themselves.
  private func survives(_ volume: KubernetesObject) -> Bool {
    let claim = volume.spec["claimRef"]
    guard let claims, claim?["namespace"] == .string(claims.namespace), !volume.isBeingDeleted,
      let number = claim?["name"]?.stringValue?.after(prefix: claims.name).flatMap({ Int($0) })
    else { return false }
    if volume.status["phase"] == "Bound" { return number >= nodes }
    return volume.spec["persistentVolumeReclaimPolicy"] == "Retain"
  }

  package func record(cluster id: String) throws(KubernetesError) {
    guard let record else { return }
    let note: JSONValue = "While this ConfigMap exists, a server with empty volumes does not begin a new cluster."
    let data: JSONValue = ["cluster_id": .string(id), "note": note]
    let found = try api.get(.configMap, record)
    if found?["data"]?["cluster_id"] == .string(id) { return }
    var new = found ?? KubernetesObject(.configMap, record)
    new["data"] = data
    if found == nil { return try api.createUnlessPresent(.configMap, new) }
    _ = try api.replace(.configMap, new, subresource: "")
  }
}
