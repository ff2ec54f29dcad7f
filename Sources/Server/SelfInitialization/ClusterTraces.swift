internal import JSONText
package import KubernetesClient
internal import Primitives

/// Finds what Kubernetes still has of an earlier installation. After its namespace is deleted, these are persistent
/// volumes and a ConfigMap with the cluster's ID. After its release is renamed, they are its volume claims.
package struct ClusterTraces: Sendable {
  private static let volume: ResourceType = ResourceType(
    group: "", version: "v1", kind: "PersistentVolume", plural: "persistentvolumes", isNamespaced: false)
  private static let claim: ResourceType = ResourceType(
    group: "", version: "v1", kind: "PersistentVolumeClaim", plural: "persistentvolumeclaims")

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
    if let claims {
      earlierClusters.volumes = try api.list(Self.volume, namespace: nil, where: survives).map(\.name.name).sorted()
      do throws(KubernetesError) { earlierClusters.abandonedClaims = try abandonedClaims(beside: claims) } catch {
        // The right to list claims is optional.
        guard error.status == 403 else { throw error }
      }
    }
    return earlierClusters
  }

  /// The data claims of other installations whose StatefulSet is gone or being deleted. One that runs is a second
  /// release in the same namespace.
  private func abandonedClaims(beside own: ObjectName) throws(KubernetesError) -> [String] {
    var names: [String] = []
    for claim in try api.list(Self.claim, namespace: own.namespace, where: Self.isOfServer) {
      guard let owner = Self.statefulSet(ofClaim: claim.name.name), "data-\(owner)-" != own.name else { continue }
      let set = try api.get(.statefulSet, ObjectName(namespace: own.namespace, name: owner))
      if set?.isBeingDeleted != false { names.append(claim.name.name) }
    }
    return names.sorted()
  }

  /// A claim has the labels of its StatefulSet's selector. If `nameOverride` has changed those, the annotation of
  /// `KeptClaims` still tells Coffer's claims from Vault's.
  private static func isOfServer(_ claim: KubernetesObject) -> Bool {
    claim.labels["component"] == "server" && !claim.isBeingDeleted
      && (claim.labels["app.kubernetes.io/name"] == "coffer" || claim.annotations["coffer.dev/server"] == "true")
  }

  /// Nil unless the name has the form `data-STATEFULSET-NUMBER`.
  private static func statefulSet(ofClaim name: String) -> String? {
    guard let rest = name.after(prefix: "data-"), let dash = rest.utf8.lastIndex(of: UInt8(ascii: "-")),
      Int(rest[rest.utf8.index(after: dash)...]) != nil
    else { return nil }
    return String(rest[..<dash])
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
