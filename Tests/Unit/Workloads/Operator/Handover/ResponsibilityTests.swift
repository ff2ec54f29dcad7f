import ClusterFixture
import ExternalSecrets
import JSONText
import KubernetesClient
import Primitives
import Reconciliation
import ResourceDefinitions
import Testing

/// Coffer's operator beside a running External Secrets Operator.
@Suite struct ResponsibilityTests {
  private static let provider = """
    {"server": "https://vault", "path": "secret",
     "auth": {"kubernetes": {"role": "shop", "serviceAccountRef": {"name": "shop"}}}}
    """
  private static let child = #"{"dataFrom": [{"sourceRef": {"generatorRef": {"kind": "Password", "name": "a"}}}]}"#

  private let original = Locked(true)
  private let shop: SimulatedShop

  init() throws {
    shop = try SimulatedShop(original: original)
    try shop.createStore()
    try shop.create(.secretStore, "aws", #"{"provider": {"aws": {}}}"#)
    try shop.create(.passwordGenerator, "a", "{}")
    shop.vault.write("secret/data/web", ["a": "b"])
  }

  private func name(_ name: String) -> ObjectName { ObjectName(namespace: SimulatedShop.namespace, name: name) }

  private func endOriginal() {
    original.withLock { $0 = false }
    shop.simulation.changeLeader()
    shop.simulation.run(.seconds(2))
  }

  @Test func nothingIsWrittenBeforeTheHandover() throws {
    try shop.createExternalSecret("plain", reads: "web")
    try shop.create(.externalSecret, "invalid", #"{"secretStoreRef": {"name": "vault"}}"#)
    try shop.create(
      .externalSecret, "no-store", #"{"secretStoreRef": {"name": "no"}, "dataFrom": [{"extract": {"key": "a"}}]}"#)
    try shop.create(.dynamicSecretGenerator, "db", #"{"path": "postgres/creds/a", "provider": \#(Self.provider)}"#)
    try shop.create(
      .externalSecret, "leased",
      #"{"dataFrom": [{"sourceRef": {"generatorRef": {"kind": "VaultDynamicSecret", "name": "db"}}}]}"#)
    try shop.create(.clusterExternalSecret, "all", #"{"namespaces": ["shop"], "externalSecretSpec": \#(Self.child)}"#)
    try shop.create(
      .pushSecret, "push", #"{"secretStoreRefs": [{"name": "aws"}], "selector": {"secret": {"name": "a"}}}"#)
    try shop.cluster.patch(
      .pushSecret, name("push"), ["metadata": ["finalizers": ["pushsecret.externalsecrets.io/finalizer"]]])
    try shop.cluster.delete(.pushSecret, name("push"))
    shop.simulation.failure = { action in
      if case .get = action { return nil }
      Issue.record("\(action)")
      return nil
    }
    shop.simulation.run(.minutes(1))
    #expect(shop.simulation.events.isEmpty)

    shop.simulation.failure = { _ in nil }
    try shop.cluster.patch(.secretStore, name("vault"), ["spec": ["controller": "coffer"]])
    try shop.cluster.patch(.dynamicSecretGenerator, name("db"), ["spec": ["controller": "coffer"]])
    shop.simulation.run(.seconds(35))
    #expect(shop.data("plain") == ["a": "b"] && shop.data("leased")?["username"] != nil)
    #expect(shop.object(.externalSecret, "all") == nil)
    endOriginal()
    #expect(shop.data("all")?["password"] != nil)
    #expect(shop.object(.pushSecret, "push") != nil && shop.object(.secretStore, "aws")?.status.isEmpty == true)
  }

  /// The original operator skips it for the store that names Coffer.
  @Test func aResourceWithStoresOfBothOperatorsFailsVisibly() throws {
    try shop.cluster.patch(.secretStore, name("vault"), ["spec": ["controller": "coffer"]])
    try shop.create(
      .externalSecret, "mixed",
      """
      {"secretStoreRef": {"name": "vault"},
       "data": [{"secretKey": "a", "remoteRef": {"key": "a"}, "sourceRef": {"storeRef": {"name": "aws"}}}]}
      """)
    shop.simulation.run(.seconds(2))
    #expect(shop.condition("mixed")?.status == .no)
  }

  /// An operator with `-namespace` has no right to it.
  @Test func aGeneratorThatMayNotBeReadIsReported() throws {
    let source = #"{"sourceRef": {"generatorRef": {"kind": "ClusterGenerator", "name": "a"}}}"#
    try shop.create(.externalSecret, "web", #"{"dataFrom": [\#(source)]}"#)
    shop.simulation.failure = {
      if case .get(.clusterGenerator, _) = $0 { KubernetesError(status: 403, "no") } else { nil }
    }
    endOriginal()
    #expect(shop.condition("web")?.status == .no)
  }

  @Test func aStoreForAnotherControllerStaysAloneWithoutTheOriginal() throws {
    try shop.cluster.patch(.secretStore, name("vault"), ["spec": ["controller": "team-b"]])
    try shop.createExternalSecret("plain", reads: "web")
    endOriginal()
    #expect(shop.condition("vault", .secretStore) == nil && shop.condition("plain") == nil)
  }

  @Test func aChildKeepsItsGenerationAndItsNamespaceIsReleased() throws {
    let parent = try shop.create(
      .clusterExternalSecret, "all", #"{"namespaces": ["shop"], "externalSecretSpec": \#(Self.child)}"#)
    let finalizer: JSONValue = "externalsecrets.external-secrets.io/clusterexternalsecret-cleanup"
    try shop.cluster.patch(.clusterExternalSecret, parent.name, ["metadata": ["finalizers": [finalizer]]])
    try shop.cluster.patch(
      .namespace, ObjectName(name: "shop"),
      ["metadata": ["finalizers": ["externalsecrets.external-secrets.io/ces-all"]]])
    try shop.create(.externalSecret, "all", Self.child)
    let child = try shop.cluster.patch(
      .externalSecret, name("all"),
      [
        "metadata": ["ownerReferences": [["uid": .string(parent.uid)]]],
        "spec": ["refreshInterval": "1h0m0s", "target": [:]],
      ])
    endOriginal()
    #expect(shop.object(.externalSecret, "all")?.generation == child.generation)
    #expect(
      shop.object(.namespace, "shop")?.finalizers == [] && shop.object(.clusterExternalSecret, "all")?.finalizers == [])
  }

  @Test func aDeletedStoreWaitsForThePushSecretThatDeletesThroughIt() throws {
    try shop.create(
      .pushSecret, "push",
      """
      {"deletionPolicy": "Delete", "secretStoreRefs": [{"name": "vault"}],
       "selector": {"generatorRef": {"kind": "Password", "name": "a"}},
       "data": [{"match": {"secretKey": "password", "remoteRef": {"remoteKey": "pushed", "property": "password"}}}]}
      """)
    try shop.cluster.patch(
      .secretStore, name("vault"), ["metadata": ["finalizers": ["secretstore.externalsecrets.io/finalizer"]]])
    endOriginal()
    try shop.cluster.delete(.secretStore, name("vault"))
    shop.simulation.run(.seconds(2))
    #expect(shop.object(.secretStore, "vault") != nil)
    try shop.cluster.delete(.pushSecret, name("push"))
    shop.simulation.run(.seconds(31))
    #expect(shop.object(.pushSecret, "push") == nil && shop.object(.secretStore, "vault") == nil)
  }
}
