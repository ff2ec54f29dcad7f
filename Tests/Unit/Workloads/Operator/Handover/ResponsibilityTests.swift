import ClusterFixture
import ExternalSecrets
import Handover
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

  private let original = Locked(OriginalState.ready(after: nil))
  private let shop: SimulatedShop

  init() throws {
    shop = try SimulatedShop(original: original)
    try shop.createStore()
    try shop.create(.secretStore, "aws", #"{"provider": {"aws": {}}}"#)
    try shop.create(.passwordGenerator, "a", "{}")
    shop.vault.write("secret/data/web", ["a": "b"])
  }

  private func name(_ name: String) -> ObjectName { ObjectName(namespace: SimulatedShop.namespace, name: name) }

  private func endOriginal() { setOriginal(.gone) }

  private func setOriginal(_ state: OriginalState) {
    original.withLock { $0 = state }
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

  // MARK: Objects that Coffer has served

  private static let pending: OriginalState = .notReady(pod: ObjectName(namespace: "eso", name: "eso-1"), after: nil)

  /// Records who has written a status, one second after the other, as the API server does.
  private func setWriters(_ names: [String], _ type: ResourceType = .externalSecret, of object: String = "plain") throws
  {
    let managers = names.enumerated().map { index, name -> JSONValue in
      let time = Timestamp(seconds: 1_800_000_000 + Int64(index)).rfc3339
      return ["manager": .string(name), "time": .string(time), "fieldsV1": ["f:status": ["f:refreshTime": [:]]]]
    }
    try shop.cluster.patch(type, name(object), ["metadata": ["managedFields": .array(managers)]])
  }

  private func deliversAChange() -> Bool {
    let value = "\(shop.simulation.now.seconds)"
    shop.vault.write("secret/data/web", ["a": .string(value)])
    shop.simulation.run(.seconds(15))
    return shop.data("plain") == ["a": value]
  }

  @Test(
    arguments: [
      (["coffer"], pending, true), (["coffer"], .ready(after: nil), true),
      (["coffer", "velero"], .ready(after: nil), true),
      (["coffer"], .ready(after: .givenBack), false), (["coffer"], .unknown, false),
      (["coffer"], .notReady(pod: ObjectName(name: "eso-2"), after: .givenBack), false),
      (["coffer", "external-secrets"], pending, false),
      (["coffer", "external-secrets"], .ready(after: .takenOver), false),
      (["external-secrets", "coffer"], pending, true), (["external-secrets", "coffer"], .ready(after: nil), false),
      (["external-secrets", "coffer"], .ready(after: .takenOver), true), (["velero"], pending, false),
    ] as [([String], OriginalState, Bool)])
  func theWritersOfAnObjectDecide(writers: [String], state: OriginalState, isKept: Bool) throws {
    try shop.createExternalSecret("plain", reads: "web")
    endOriginal()
    try setWriters(writers)
    setOriginal(state)
    #expect(deliversAChange() == isKept)
    #expect(shop.condition("plain")?.status == .yes)
  }

  @Test(
    arguments: [["controller": .null], ["controller": .null, "provider": ["vault": .null, "aws": [:]]]] as [JSONValue])
  func anEditOfTheStoreGivesItsResourcesBack(edit: JSONValue) throws {
    try shop.cluster.patch(.secretStore, name("vault"), ["spec": ["controller": "coffer"]])
    try shop.createExternalSecret("plain", reads: "web")
    try setWriters(["coffer"])
    #expect(deliversAChange())
    try shop.cluster.patch(.secretStore, name("vault"), ["spec": edit])
    #expect(!deliversAChange())
    try shop.cluster.patch(.externalSecret, name("plain"), ["metadata": ["annotations": ["force-sync": "1"]]])
    #expect(!deliversAChange())
    #expect(shop.condition("plain")?.status == .yes)
  }

  @Test(arguments: ["velero", "external-secrets"]) func onlyTheStatusOfAnOperatorStopsCoffer(writer: String) throws {
    try shop.createExternalSecret("plain", reads: "web")
    endOriginal()
    try setWriters([writer])
    try shop.cluster.patch(
      .externalSecret, name("plain"), ["status": ["refreshTime": "2026-01-01T00:00:00Z"]], subresource: "status")
    #expect(deliversAChange() == (writer == "velero"))
  }

  @Test func aPushSecretGoesOnBesideAPendingPod() throws {
    var secret = KubernetesObject(.secret, name("source"))
    secret["data"] = ["a": "MQ=="]
    try shop.cluster.create(.secret, secret)
    try shop.create(
      .pushSecret, "push",
      """
      {"secretStoreRefs": [{"name": "vault"}], "selector": {"secret": {"name": "source"}},
       "data": [{"match": {"remoteRef": {"remoteKey": "pushed"}}}]}
      """)
    endOriginal()
    try setWriters(["coffer"], .pushSecret, of: "push")
    try shop.cluster.patch(.secret, secret.name, ["data": ["a": "Mg=="]])
    setOriginal(Self.pending)
    #expect(shop.vault.fields("secret/data/pushed") == ["a": "2"])
  }

  @Test(arguments: ["coffer", "external-secrets"]) func withinOneSecondTheFieldsOfASyncDecide(last: String) throws {
    try shop.createExternalSecret("plain", reads: "web")
    endOriginal()
    let managers = ["coffer", "external-secrets"].map { name -> JSONValue in
      let fields: JSONValue = name == last ? ["f:refreshTime": [:]] : ["f:binding": [:]]
      return ["manager": .string(name), "time": "2027-01-01T00:00:00Z", "fieldsV1": ["f:status": fields]]
    }
    try shop.cluster.patch(.externalSecret, name("plain"), ["metadata": ["managedFields": .array(managers)]])
    setOriginal(Self.pending)
    #expect(deliversAChange() == (last == "coffer"))
  }
}
