import ClusterFixture
import ExternalSecrets
import JSONText
import KubernetesClient
import Primitives
import Reconciliation
import Testing

/// Tests that edits of ExternalSecrets, PushSecrets and their Secrets lose no data.
@Suite struct KeptSecretTests {
  private static let name = ObjectName(namespace: SimulatedShop.namespace, name: "app")
  private static let generator = #"[{"sourceRef": {"generatorRef": {"kind": "Password", "name": "pw"}}}]"#

  private let shop: SimulatedShop

  init() throws {
    shop = try SimulatedShop()
    try shop.createStore()
    try shop.create(.passwordGenerator, "pw", #"{"length": 16}"#)
  }

  private func settle() { shop.simulation.run(.seconds(15)) }

  private func push(_ data: JSONObject, property: String?, _ more: String = "") throws {
    var secret = KubernetesObject(.secret, ObjectName(namespace: SimulatedShop.namespace, name: "source"))
    secret["data"] = .object(data)
    try shop.cluster.create(.secret, secret)
    try shop.create(
      .pushSecret, "app",
      #"""
      {"secretStoreRefs": [{"name": "vault"}], "selector": {"secret": {"name": "source"}}, \#(more)
        "data": \#(JSONText(entries(property)).string)}
      """#)
    settle()
  }

  private func entries(_ property: String?) -> JSONValue {
    guard let name = property.map({ JSONValue.string($0) }) else {
      return [["match": ["remoteRef": ["remoteKey": "app"]]]]
    }
    return [["match": ["secretKey": name, "remoteRef": ["remoteKey": "app", "property": name]]]]
  }

  @Test(arguments: [("password", nil), (nil, "password")] as [(String?, String?)])
  func anotherShapeOfAPushDeletesNothingThatItDeclares(before: String?, after: String?) throws {
    try push(["password": "cA=="], property: before, #""deletionPolicy": "Delete","#)
    var deletions = 0
    shop.vault.proxy = { request in
      if request.method == "DELETE" { deletions += 1 }
      return nil
    }
    try shop.cluster.patch(.pushSecret, Self.name, ["spec": ["data": entries(after)]])
    settle()
    #expect(deletions == 0)
    #expect(shop.vault.fields("secret/data/app") == ["password": "p"])
  }

  @Test func aWholeSecretWithBinaryDataIsRefused() throws {
    try push(["user.p12": "/w=="], property: nil)
    #expect(shop.vault.fields("secret/data/app") == nil)
    #expect(shop.condition("app", .pushSecret)?.message.contains(#"index . "user.p12""#) == true)
  }

  @Test(arguments: [("password", true), ("other", false)])
  func aValueOfSomebodyElseIsEnoughForIfNotExists(present: String, isReady: Bool) throws {
    shop.vault.write("secret/data/app", JSONObject([(present, JSONValue.string("by hand"))]))
    try push(["password": "cA=="], property: "password", #""updatePolicy": "IfNotExists","#)
    #expect((shop.condition("app", .pushSecret)?.status == .yes) == isReady)
    #expect(shop.vault.fields("secret/data/app")?.names == [present])
  }

  private func generate(target: String) throws {
    try shop.create(
      .externalSecret, "app", #"{"refreshPolicy": "CreatedOnce", "target": \#(target), "dataFrom": \#(Self.generator)}"#
    )
    settle()
  }

  @Test func aPasswordSurvivesItsResourceAndAnotherName() throws {
    try generate(target: #"{"creationPolicy": "Orphan"}"#)
    let password = try #require(shop.data("app")?["password"])
    try shop.cluster.delete(.externalSecret, Self.name)
    try generate(target: #"{"creationPolicy": "Orphan"}"#)
    #expect(shop.data("app")?["password"] == password)
    try shop.cluster.patch(.externalSecret, Self.name, ["spec": ["target": ["name": "renamed"]]])
    settle()
    #expect(shop.data("renamed")?["password"] == password)
  }

  @Test(arguments: ["password", "other"])
  func aLostKeyIsMadeFromThePasswordOrReported(key: String) throws {
    let value = key == "password" ? "{{ .password }}" : "{{ .password | b64enc }}"
    try generate(target: #"{"template": {"data": {"\#(key)": "\#(value)", "url": "db:{{ .password }}"}}}"#)
    var before = try #require(shop.data("app"))
    try shop.cluster.patch(.secret, Self.name, ["data": ["url": .null]])
    settle()
    if key != "password" { before["url"] = nil }
    #expect(shop.data("app") == before)
    #expect((shop.condition("app")?.status == .yes) == (key == "password"))
  }

  @Test func anOrphanKeepsEditsButGetsALostKeyBack() throws {
    let template = #"{"data": {"password": "{{ .password }}", "url": "db:{{ .password }}"}}"#
    try generate(target: #"{"creationPolicy": "Orphan", "template": \#(template)}"#)
    let before = try #require(shop.data("app"))
    try shop.cluster.patch(.secret, Self.name, ["data": ["url": .null]])
    settle()
    #expect(shop.data("app") == before)
    try shop.cluster.patch(.secret, Self.name, ["data": ["url": "eA=="]])
    settle()
    #expect(shop.data("app")?["url"] == "x")
  }

  @Test func aSaltedKeyFollowsAnEditedPassword() throws {
    let salted = "{{ .password }} {{ randAlpha 8 }}"
    try generate(target: #"{"template": {"data": {"password": "{{ .password }}", "hash": "\#(salted)"}}}"#)
    try shop.cluster.patch(.secret, Self.name, ["data": ["password": "bWluZQ=="]])
    settle()
    let edited = try #require(shop.data("app"))
    #expect(edited["hash"]?.hasPrefix("mine ") == true)
    try shop.cluster.patch(.secret, Self.name, ["data": ["other": "eA=="]])
    shop.simulation.changeLeader()
    settle()
    #expect(shop.data("app") == edited)
  }

  @Test func anotherNameAsksForNoNewPassword() throws {
    try shop.create(.externalSecret, "app", #"{"dataFrom": \#(Self.generator)}"#)
    settle()
    let password = try #require(shop.data("app")?["password"])
    try shop.cluster.patch(.externalSecret, Self.name, ["spec": ["target": ["name": "renamed"]]])
    settle()
    #expect(shop.data("renamed")?["password"] == password)
  }

  @Test(arguments: ["host", "other"])
  func aKeyThatCannotFollowItsStoreIsReported(changed: String) throws {
    var fields: JSONObject = ["host": "a", "other": "a"]
    shop.vault.write("secret/data/app", fields)
    try shop.create(
      .externalSecret, "app",
      #"""
      {"secretStoreRef": {"name": "vault"},
        "dataFrom": [{"extract": {"key": "app"}}, {"sourceRef": {"generatorRef": {"kind": "Password", "name": "pw"}}}],
        "target": {"template": {"data": {"url": "{{ .password }}@{{ .host }}", "other": "{{ .other }}"}}}}
      """#)
    settle()
    let url = try #require(shop.data("app")?["url"])
    fields[changed] = "b"
    shop.vault.write("secret/data/app", fields)
    shop.simulation.run(.minutes(2))
    #expect(shop.data("app") == ["url": url, "other": changed == "other" ? "b" : "a"])
    #expect((shop.condition("app")?.status == .yes) == (changed == "other"))
  }

  @Test func anUnknownGeneratorIsNamed() throws {
    try shop.create(
      .externalSecret, "app", #"{"dataFrom": [{"sourceRef": {"generatorRef": {"kind": "SSHKey", "name": "a"}}}]}"#)
    settle()
    #expect(shop.condition("app")?.message.contains("SSHKey is not supported; use Password") == true)
  }

  @Test func theTargetOfATemplateHasAnyLetterCase() throws {
    try generate(target: #"{"template": {"templateFrom": [{"target": "annotations", "literal": "a: b"}]}}"#)
    #expect(shop.object(.secret, "app")?.annotations["a"] == "b")
  }

  @Test func theSecretOfAVaultStaticSecretIsNotTaken() throws {
    var secret = KubernetesObject(.secret, Self.name)
    secret.metadata["ownerReferences"] = [["kind": "VaultStaticSecret", "name": "first", "uid": "1"]]
    secret["data"] = ["key": "cA=="]
    try shop.cluster.create(.secret, secret)
    try generate(target: "{}")
    #expect(shop.data("app") == ["key": "p"])
    #expect(shop.condition("app")?.status == .no)
  }

  private func generate(beside fields: JSONObject, _ data: JSONObject) throws {
    shop.vault.write("secret/data/app", fields)
    try shop.create(
      .externalSecret, "app",
      #"""
      {"secretStoreRef": {"name": "vault"},
        "dataFrom": [{"extract": {"key": "app"}}, {"sourceRef": {"generatorRef": {"kind": "Password", "name": "pw"}}}],
        "target": {"template": {"data": \#(JSONText(data).string)}}}
      """#)
    settle()
  }

  @Test(arguments: ["{{ .password }}", "{{ .password | b64enc }}", "{{ .password | trunc 8 }}"] as [JSONValue])
  func aSaltedKeyFollowsItsStoreBesideAGeneratedValue(session: JSONValue) throws {
    try generate(beside: ["word": "old"], ["session": session, "users": "{{ .word }} {{ uuidv4 }}"])
    let before = try #require(shop.data("app")?["session"])
    shop.vault.write("secret/data/app", ["word": "new"])
    shop.simulation.run(.minutes(2))
    #expect(shop.data("app")?["users"]?.hasPrefix("new ") == true)
    #expect(shop.data("app")?["session"] == before)
    #expect(shop.condition("app")?.status == .yes)
  }

  @Test func aPasswordUnderAnotherNameIsRenderedAgain() throws {
    try generate(beside: ["host": "a"], ["PASSWORD": "{{ .password }}", "url": "{{ .password }}@{{ .host }}"])
    let password = try #require(shop.data("app")?["PASSWORD"])
    shop.vault.write("secret/data/app", ["host": "b"])
    shop.simulation.run(.minutes(2))
    #expect(shop.data("app") == ["PASSWORD": password, "url": password + "@b"])
  }

  /// The annotation has what Coffer 0.4.0 records for `AAAA@a`.
  @Test(arguments: ["a", "b"]) func aKeyThatWasOutdatedBeforeAnUpgradeIsReported(host: String) throws {
    try generate(beside: ["host": "a"], ["url": "{{ .password }}@{{ .host }}"])
    let before = shop.data("app")
    var secret = try #require(shop.object(.secret, "app"))
    let annotation = try #require(secret.annotations.keys.first { $0.hasPrefix("generated.coffer.dev/") })
    secret.annotations[annotation] = #"{"inputs": {"url": "b2eaac07a9b9c71a"}}"#
    try shop.cluster.replace(.secret, secret)
    shop.vault.write("secret/data/app", ["host": .string(host)])
    shop.simulation.changeLeader()
    settle()
    #expect(shop.data("app") == before)
    #expect((shop.condition("app")?.status == .yes) == (host == "a"))
  }
}
