import ClusterFixture
import Handover
import KubernetesClient
import Primitives
import Testing

@Suite struct FinalizerRemovalTests {
  private static let auth = ResourceType(
    group: "secrets.hashicorp.com", version: "v1beta1", kind: "VaultAuth", plural: "vaultauths")
  private static let finalizer = "vaultauth.secrets.hashicorp.com/finalizer"

  private let cluster = SimulatedCluster()

  private func create(_ namespace: String, _ name: String, _ finalizers: [String]) throws -> ObjectName {
    var object = KubernetesObject(Self.auth, ObjectName(namespace: namespace, name: name))
    object.finalizers = finalizers
    try cluster.create(Self.auth, object)
    return object.name
  }

  @Test func removesOnlyOwnFinalizersInTheNamespace() throws {
    let own = try create("vso", "default", ["example.com/finalizer", Self.finalizer])
    let elsewhere = try create("shop", "default", [Self.finalizer])
    _ = try create("vso", "new", [])
    let removal = FinalizerRemoval(cluster)
    #expect(try removal.run([Self.auth], namespace: "vso") == ["Removed the finalizer of VaultAuth vso/default."])
    #expect(cluster.object(Self.auth, own)?.finalizers == ["example.com/finalizer"])
    #expect(cluster.object(Self.auth, elsewhere)?.finalizers == [Self.finalizer])
    #expect(try removal.run([Self.auth], namespace: "vso").isEmpty)
  }

  @Test func coversTheClusterAndTheFinalizerOfPushSecrets() throws {
    let names = try [
      create("shop", "a", [Self.finalizer]), create("web", "b", ["pushsecret.externalsecrets.io/finalizer"]),
    ]
    #expect(try FinalizerRemoval(cluster).run([Self.auth], namespace: nil).count == 2)
    #expect(names.map { cluster.object(Self.auth, $0)?.finalizers } == [[], []])
  }

  @Test func aNamespaceLosesOnlyTheFinalizersOfClusterExternalSecrets() throws {
    var namespace = KubernetesObject(.namespace, ObjectName(name: "shop"))
    namespace.finalizers = ["externalsecrets.external-secrets.io/ces-web", "example.com./finalizer"]
    try cluster.create(.namespace, namespace)
    #expect(try FinalizerRemoval(cluster).run([.namespace], namespace: "shop").isEmpty)
    #expect(try FinalizerRemoval(cluster).run([.namespace], namespace: nil).count == 1)
    #expect(cluster.object(.namespace, namespace.name)?.finalizers == ["example.com./finalizer"])
  }

  @Test func aDeletionThatWaitsGoesOn() throws {
    let name = try create("vso", "default", [Self.finalizer])
    try cluster.delete(Self.auth, name)
    #expect(cluster.object(Self.auth, name) != nil)
    _ = try FinalizerRemoval(cluster).run([Self.auth], namespace: "vso")
    #expect(cluster.object(Self.auth, name) == nil)
  }
}
