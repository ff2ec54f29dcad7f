import ClusterFixture
import ExternalSecrets
import Handover
import JSONText
import KubernetesClient
import Primitives
import Reconciliation
import SecretMemory

/// A cluster with the application `shop`, its store and its account.
struct SimulatedShop {
  static let namespace = "shop"

  let simulation: OperatorSimulation
  var cluster: SimulatedCluster { simulation.cluster }
  var vault: SimulatedVault { simulation.vault }

  /// - Parameter original: the state of the External Secrets Operator. Change the leader when that changes.
  init(
    seed: UInt64 = 1, identity: OwnIdentity = OwnIdentity(), leaseDuration: Int64 = 60,
    original: Locked<OriginalState> = Locked(.gone)
  ) throws {
    let responsibility = Responsibility { _ in original.withLock { $0 } }
    let selection = StoreSelection(identity: identity) { original.withLock { $0.isPresent } }
    let scopes = ExternalSecretsResources.scopes(namespace: nil) + [WatchScope(.serviceAccount)]
    simulation = OperatorSimulation(
      ExternalSecretsResources.reconcilers(
        selection, key: ContentDigestKey(SecretBytes("sixteen byte key")), isClusterWide: true
      ).map { ExclusiveReconciler($0, responsibility) },
      scopes: scopes,
      vault: SimulatedVault(leaseDuration: leaseDuration), seed: seed)
    for namespace in [Self.namespace, "web"] {
      try cluster.create(.namespace, KubernetesObject(.namespace, ObjectName(name: namespace)))
    }
    try create(.serviceAccount, "shop", "{}")
  }

  @discardableResult
  func create(
    _ type: ResourceType, _ name: String, _ spec: String, namespace: String = SimulatedShop.namespace
  ) throws -> KubernetesObject {
    var object = KubernetesObject(type, ObjectName(namespace: type.isNamespaced ? namespace : "", name: name))
    object["spec"] = .object(parsed(spec))
    return try cluster.create(type, object)
  }

  func createStore(_ name: String = "vault", path: String = "secret", namespace: String = Self.namespace) throws {
    try create(
      .secretStore, name,
      #"""
      {"provider": {"vault": {"server": "https://vault", "path": "\#(path)", "auth": {"kubernetes": {
        "role": "shop", "serviceAccountRef": {"name": "shop"}}}}}}
      """#, namespace: namespace)
  }

  /// An ExternalSecret with all fields of secrets of the store.
  func createExternalSecret(_ name: String, reads keys: String..., target: String = "{}") throws {
    let sources = keys.map { #"{"extract": {"key": "\#($0)"}}"# }.joined(separator: ", ")
    try create(
      .externalSecret, name,
      #"""
      {"refreshInterval": "10s", "secretStoreRef": {"name": "vault"}, "target": \#(target), "dataFrom": [\#(sources)]}
      """#)
  }

  func object(_ type: ResourceType, _ name: String, namespace: String = Self.namespace) -> KubernetesObject? {
    cluster.object(type, ObjectName(namespace: type.isNamespaced ? namespace : "", name: name))
  }

  /// The fields of a Secret.
  func data(_ name: String, namespace: String = Self.namespace) -> StringMap<String>? {
    object(.secret, name, namespace: namespace)?["data"]?.objectValue.map { data in
      StringMap(
        uniqueKeysWithValues: data.members.map { member in
          let bytes = (try? Base64.decode(member.value.stringValue ?? "")) ?? []
          return (member.name, String(decoding: bytes, as: UTF8.self))
        })
    }
  }

  func condition(_ name: String, _ type: ResourceType = .externalSecret) -> Condition? {
    object(type, name)?.condition("Ready")
  }
}
