import ClusterFixture
import Handover
import JSONText
import KubernetesClient
import Primitives
import Reconciliation
import ResourceDefinitions
import SecretMemory
import VaultSecrets

/// A cluster with the application `shop`: its account, login and workloads.
struct SimulatedTeam {
  static let namespace = "shop"

  let simulation: OperatorSimulation
  var cluster: SimulatedCluster { simulation.cluster }
  var vault: SimulatedVault { simulation.vault }

  /// - Parameter defaultAddress: the operator's flag. With it, there is no VaultConnection.
  init(seed: UInt64 = 1, leaseDuration: Int64 = 60, defaultAddress: String = "") throws {
    var settings = VaultSecretsSettings(
      operatorNamespace: "operator", digestKey: ContentDigestKey(SecretBytes(copying: Array(repeating: 7, count: 16))))
    settings.defaultAddress = defaultAddress
    simulation = OperatorSimulation(
      [
        ConnectionReconciler(settings), AuthReconciler(settings), TransformationReconciler(),
        StaticSecretReconciler(settings), DynamicSecretReconciler(settings), PKISecretReconciler(settings),
      ].map { (reconciler: any Reconciler) in ExclusiveReconciler(reconciler, Responsibility()) },
      scopes: ResourceKind.types(.watched, of: .vso).map { WatchScope($0) } + [
        WatchScope(.serviceAccount), WatchScope(.secret, selector: OwnerLabels.selector, onlyMetadata: true),
      ], vault: SimulatedVault(leaseDuration: leaseDuration), seed: seed)
    try create(.serviceAccount, "shop", [:])
    if defaultAddress.isEmpty {
      try create(.vaultConnection, "default", ["address": "https://vault"], namespace: "operator")
    }
    try create(
      .vaultAuth, "shop",
      ["method": "kubernetes", "mount": "kubernetes", "kubernetes": ["role": "shop", "serviceAccount": "shop"]])
  }

  @discardableResult
  func create(
    _ type: ResourceType, _ name: String, _ spec: JSONObject, namespace: String = SimulatedTeam.namespace
  ) throws -> KubernetesObject {
    var object = KubernetesObject(type, ObjectName(namespace: namespace, name: name))
    if !spec.isEmpty { object["spec"] = .object(spec) }
    return try cluster.create(type, object)
  }

  func createStaticSecret(_ name: String, restarting workload: String = "", spec more: JSONObject = [:]) throws {
    var spec: JSONObject = [
      "type": "kv-v2", "mount": "secret", "path": .string("shop/\(name)"), "refreshAfter": "30s",
      "vaultAuthRef": "shop", "destination": ["name": .string(name), "create": true],
    ]
    if !workload.isEmpty {
      spec["rolloutRestartTargets"] = [["kind": "Deployment", "name": .string(workload)]]
    }
    for member in more.members { spec[member.name] = member.value }
    try create(.vaultStaticSecret, name, spec)
  }

  func status(_ type: ResourceType, _ name: String) -> KubernetesObject? {
    cluster.object(type, ObjectName(namespace: Self.namespace, name: name))
  }

  /// A field of a delivered Secret.
  func field(_ secret: String, _ name: String) -> String? {
    cluster.object(.secret, ObjectName(namespace: Self.namespace, name: secret))?["data"]?[name]?.stringValue
      .flatMap { try? Base64.decode($0) }.map { String(decoding: $0, as: UTF8.self) }
  }

  /// The times of restarts of a workload.
  func restart(_ workload: String) -> String? {
    status(.deployment, workload)?.spec["template"]?["metadata"]?["annotations"]?[
      "vso.secrets.hashicorp.com/restartedAt"]?.stringValue
  }
}
