internal import JSONText
package import KubernetesClient
package import Primitives
package import ResourceDefinitions

/// How to recognise the original operator of a family in a cluster.
extension ResourceFamily {
  private static let nameLabel: String = "app.kubernetes.io/name"
  private static let program: JSONValue = "/vault-secrets-operator"

  /// The Lease that its leader renews. The External Secrets Operator has one only if its chart asks for that.
  package var leaseName: String { self == .vso ? "b0d477c0.hashicorp.com" : "external-secrets-controller" }

  /// The watches that together report all pods of its controller, and some others.
  var podScopes: [WatchScope] {
    // Kustomize and the charts' `nameOverride` change the first label.
    var renamed = WatchScope(.pod, selector: self == .vso ? "control-plane=controller-manager" : Self.nameLabel)
    if self == .eso { renamed.image = operatorName }
    return [WatchScope(.pod, selector: "\(Self.nameLabel)=\(operatorName)"), renamed]
  }

  /// Whether a pod, or the template of one, is that of its controller, as opposed to a CSI driver, a webhook or
  /// a chart's hook.
  func isController(_ pod: KubernetesObject) -> Bool {
    let labels = pod.labels
    if labels["job-name"] != nil || labels["app.kubernetes.io/component"] == "csi-driver" { return false }
    let containers = pod.spec["containers"]?.arrayValue ?? []
    let words = containers.flatMap { ($0["command"]?.arrayValue ?? []) + ($0["args"]?.arrayValue ?? []) }
    // The External Secrets Operator has one image for its three programs.
    if self == .eso, words.contains("webhook") || words.contains("certcontroller") { return false }
    return labels[Self.nameLabel] == operatorName
      || containers.contains { container in
        let image = container["image"]?.stringValue?.split(separator: "/").last?.prefix { $0 != ":" && $0 != "@" }
        return image.map { String($0) } == operatorName
          || (self == .vso && container["command"]?.arrayValue?.first == Self.program)
      }
  }

  /// Whether the API server has recorded these fields for the original operator, as opposed to a person or a backup tool.
  func isOperator(_ manager: FieldManager) -> Bool { manager.name.hasPrefix(operatorName) }

  package func isLiveController(_ pod: KubernetesObject) -> Bool { isController(pod) && !pod.hasEnded }

  /// The Deployments of its controller.
  func deployments(_ api: any KubernetesAPI) throws(KubernetesError) -> [KubernetesObject] {
    try api.list(.deployment, namespace: nil) {
      isController(KubernetesObject($0.spec["template"]?.objectValue ?? [:]))
    }
  }

  /// Whether the original operator runs, by one look at its pods and its Lease.
  package func isOriginalRunning(_ api: any KubernetesAPI, now: Timestamp) throws(KubernetesError) -> Bool {
    if try !api.list(.pod, namespace: nil, where: isLiveController).isEmpty { return true }
    do throws(KubernetesError) { return try LeaseState.all(named: leaseName, api).contains { $0.end > now } } catch {
      // Without the right to list Leases, the pods decide.
      guard error.status == 403 else { throw error }
      return false
    }
  }
}

extension KubernetesObject {
  /// Whether this is a pod that an eviction or a node's shutdown has left behind. It will never run again.
  package var hasEnded: Bool { status["phase"] == "Failed" || status["phase"] == "Succeeded" }
}

/// A Lease that has a holder.
struct LeaseState: Sendable, Equatable {
  let name: ObjectName
  /// By the holder's clock.
  let renewed: Timestamp
  let duration: TimeSpan

  init?(_ lease: KubernetesObject) {
    guard lease.spec["holderIdentity"]?.stringValue?.isEmpty == false,
      let renewed = lease.spec["renewTime"]?.stringValue.flatMap({ Timestamp(rfc3339: $0) })
    else { return nil }
    name = lease.name
    self.renewed = renewed
    // Whoever may write a Lease in one namespace must not stop the operator for long with a single write.
    duration = .seconds(min(max(lease.spec["leaseDurationSeconds"]?.int64Value ?? 15, 1), 300))
  }

  var end: Timestamp { renewed + duration }

  static func all(named name: String, _ api: any KubernetesAPI) throws(KubernetesError) -> [LeaseState] {
    try api.list(.lease, namespace: nil) { $0.name.name == name }.compactMap(LeaseState.init)
  }
}
