import ClusterFixture
import ExternalSecrets
import JSONText
import KubernetesClient
import Primitives
import Reconciliation
import Testing

/// Templates with a random value or the time.
@Suite struct StableContentsTests {
  private static let name = ObjectName(namespace: SimulatedShop.namespace, name: "web")
  private let shop: SimulatedShop

  init() throws {
    shop = try SimulatedShop()
    try shop.createStore()
    try shop.create(.deployment, "web", #"{"template": {"metadata": {}}}"#)
    shop.vault.write("secret/data/web", ["password": "first"])
  }

  private var restarts: Int64 { (shop.object(.deployment, "web")?.generation ?? 0) - 1 }

  private func create(_ text: String) throws {
    let template =
      #"{"data": {"key": "{{ .password }} \#(text)"}, "metadata": {"annotations": {"id": "{{ uuidv4 }}"}}}"#
    try shop.createExternalSecret("web", reads: "web", target: #"{"template": \#(template)}"#)
    let targets: JSONValue = ["coffer.dev/rollout-restart-targets": "Deployment/web"]
    try shop.cluster.patch(.externalSecret, Self.name, ["metadata": ["annotations": targets]])
    shop.simulation.run(.seconds(5))
  }

  @Test(arguments: ["{{ randAlphaNum 20 }}", "{{ now }}", "{{ genPrivateKey `ed25519` }}"])
  func theSecretIsWrittenOnlyForANewInput(text: String) throws {
    try create(text)
    let version = try #require(shop.object(.secret, "web")).resourceVersion
    shop.vault.write("secret/data/web", ["password": "first"])
    shop.simulation.run(.minutes(1))
    shop.simulation.changeLeader()
    shop.simulation.run(.minutes(1))
    #expect(shop.object(.secret, "web")?.resourceVersion == version && restarts == 0)

    shop.vault.write("secret/data/web", ["password": "second"])
    shop.simulation.run(.minutes(1))
    #expect(shop.data("web")?["key"]?.hasPrefix("second ") == true && restarts == 1)
  }

  /// Nothing shows which password the key was made with, so it is rendered again.
  @Test func aSecretWithoutARecordRestartsOnceForItsNewRandomKey() throws {
    try create("{{ randAlphaNum 20 }}")
    let before = shop.data("web")?["key"]
    var secret = try #require(shop.object(.secret, "web"))
    secret.annotations = secret.annotations.filter { !$0.key.hasPrefix("rendered.coffer.dev/") }
    try shop.cluster.replace(.secret, secret)
    shop.simulation.changeLeader()
    shop.simulation.run(.minutes(1))
    #expect(shop.data("web")?["key"] != before)
    #expect(restarts == 1)
    #expect(shop.object(.secret, "web")?.annotations.keys.contains { $0.hasPrefix("rendered.coffer.dev/") } == true)
  }

  @Test func aPushAddsAVersionOnlyForANewInput() throws {
    var secret = KubernetesObject(.secret, Self.name)
    secret["data"] = ["password": "Zmlyc3Q="]
    try shop.cluster.create(.secret, secret)
    try shop.create(
      .pushSecret, "web",
      #"""
      {"refreshInterval": "10s", "secretStoreRefs": [{"name": "vault"}], "selector": {"secret": {"name": "web"}},
        "template": {"data": {"hash": "{{ .password }} {{ uuidv4 }}"}},
        "data": [{"match": {"secretKey": "hash", "remoteRef": {"remoteKey": "pushed", "property": "hash"}}}]}
      """#)
    shop.simulation.run(.seconds(5))
    let pushed = try #require(shop.vault.fields("secret/data/pushed"))
    shop.simulation.changeLeader()
    shop.simulation.run(.minutes(1))
    #expect(shop.vault.fields("secret/data/pushed") == pushed)
    try shop.cluster.patch(.secret, Self.name, ["data": ["password": "c2Vjb25k"]])
    shop.simulation.run(.seconds(15))
    #expect(shop.vault.fields("secret/data/pushed")?["hash"]?.stringValue?.hasPrefix("second ") == true)
  }

  private func create(data: JSONObject) throws {
    try shop.createExternalSecret("web", reads: "web", target: #"{"template": {"data": \#(JSONText(data).string)}}"#)
    shop.simulation.run(.seconds(2))
  }

  @Test(arguments: ["{{ randAlpha 20 }}", "{{ index . `user` }}{{ genPrivateKey `ed25519` }}"] as [JSONValue])
  func aRandomValueStaysWhenAnInputChangesThatItHasNotRead(text: JSONValue) throws {
    try create(data: ["random": text, "password": "{{ .password }}"])
    let random = try #require(shop.data("web")?["random"])
    shop.vault.write("secret/data/web", ["password": "second"])
    shop.simulation.run(.seconds(15))
    #expect(shop.data("web") == ["random": random, "password": "second"])
  }

  @Test func aRandomValueOfAnotherOperatorStays() throws {
    try create(data: ["random": "{{ randAlpha 20 }}"])
    var secret = try #require(shop.object(.secret, "web"))
    secret.annotations = secret.annotations.filter { !$0.key.hasPrefix("rendered.coffer.dev/") }
    try shop.cluster.replace(.secret, secret)
    shop.simulation.changeLeader()
    shop.simulation.run(.seconds(15))
    #expect(shop.object(.secret, "web")?["data"] == secret["data"])
  }

  @Test(arguments: ["{{ randAlphaNum 20 }}", "{{ now }}"]) func forceSyncRendersOnceMore(text: String) throws {
    try create(text)
    let before = shop.data("web")
    try shop.cluster.patch(.externalSecret, Self.name, ["metadata": ["annotations": ["force-sync": "1"]]])
    shop.simulation.run(.seconds(5))
    let after = shop.data("web")
    shop.simulation.changeLeader()
    shop.simulation.run(.seconds(30))
    #expect(after != before)
    #expect(shop.data("web") == after)
    #expect(restarts == 1)
  }

  @Test func theRecordOfAnEarlierReleaseKeepsItsValues() throws {
    try create("{{ randAlphaNum 20 }}")
    try shop.cluster.patch(.externalSecret, Self.name, ["metadata": ["annotations": ["force-sync": "1"]]])
    shop.simulation.run(.seconds(5))
    let restarted = restarts
    var secret = try #require(shop.object(.secret, "web"))
    let (name, text) = try #require(secret.annotations.first { $0.key.hasPrefix("rendered.coffer.dev/") })
    let members = parsed(text).members.filter { ["inputs", "keys", "values"].contains($0.name) }
    secret.annotations[name] = JSONText(JSONObject(members: members)).string
    try shop.cluster.replace(.secret, secret)
    shop.simulation.changeLeader()
    shop.simulation.run(.seconds(30))
    #expect(shop.object(.secret, "web")?["data"] == secret["data"])
    #expect(restarts == restarted)
  }
}
