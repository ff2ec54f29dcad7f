import ClusterFixture
import ExternalSecrets
import JSONText
import KubernetesClient
import Primitives
import Reconciliation
import Testing

/// ExternalSecrets in a simulated cluster, with virtual time.
@Suite struct DeliveryTests {
  @Test func deliversAndFollowsChanges() throws {
    let shop = try SimulatedShop()
    shop.vault.write("secret/data/shop/web", ["user": "shop", "password": "first"])
    try shop.createStore()
    try shop.createExternalSecret("web", reads: "shop/web")
    shop.simulation.run(.seconds(5))
    #expect(shop.data("web") == ["user": "shop", "password": "first"])
    #expect(shop.condition("web") == Condition("Ready", true, reason: "SecretSynced", "secret synced"))
    #expect(shop.condition("vault", .secretStore)?.message == "store validated")
    #expect(shop.object(.externalSecret, "web")?.status["binding"]?["name"] == "web")
    #expect(shop.vault.logins == 1)

    let version = shop.object(.secret, "web")?.resourceVersion
    shop.simulation.run(.seconds(60))
    #expect(shop.object(.secret, "web")?.resourceVersion == version)
    shop.vault.write("secret/data/shop/web", ["password": "second"])
    shop.simulation.run(.seconds(12))
    #expect(shop.data("web") == ["password": "second"])
  }

  @Test func undoesEditsByHand() throws {
    let shop = try SimulatedShop()
    shop.vault.write("secret/data/shop/web", ["password": "first"])
    try shop.createStore()
    try shop.createExternalSecret("web", reads: "shop/web")
    shop.simulation.run(.seconds(3))
    try shop.cluster.patch(
      .secret, ObjectName(namespace: "shop", name: "web"), ["data": ["password": "aGFja2Vk", "extra": "MQ=="]])
    shop.simulation.run(.seconds(2))
    #expect(shop.data("web") == ["password": "first"])
    try shop.cluster.delete(.secret, ObjectName(namespace: "shop", name: "web"))
    shop.simulation.run(.seconds(2))
    #expect(shop.data("web") == ["password": "first"])
  }

  /// Tools that wait for a release must not take a store that comes later for a failure.
  @Test func waitsForItsStore() throws {
    let shop = try SimulatedShop()
    shop.vault.write("secret/data/shop/web", ["password": "first"])
    try shop.createExternalSecret("web", reads: "shop/web")
    shop.simulation.run(.seconds(2))
    #expect(shop.condition("web")?.status == .unknown)
    #expect(shop.condition("web")?.message.contains("vault") == true)
    try shop.createStore()
    shop.simulation.run(.seconds(2))
    #expect(shop.condition("web")?.status == .yes)
  }

  @Test func namesAStoreOfAnotherNamespace() throws {
    let shop = try SimulatedShop()
    try shop.createStore(namespace: "web")
    try shop.createExternalSecret("web", reads: "shop/web")
    shop.simulation.run(.seconds(2))
    let condition = try #require(shop.condition("web"))
    #expect(condition.status == .no)
    #expect(condition.message.contains("namespace web") && condition.message.contains("ClusterSecretStore"))
  }

  @Test func leavesOtherProvidersAlone() throws {
    let shop = try SimulatedShop()
    try shop.create(.secretStore, "vault", #"{"provider": {"aws": {"service": "SecretsManager"}}}"#)
    try shop.create(
      .secretStore, "foreign", #"{"controller": "other", "provider": {"vault": {"server": "https://vault"}}}"#)
    try shop.createExternalSecret("web", reads: "shop/web")
    shop.simulation.run(.seconds(5))
    for (type, name) in [(ResourceType.secretStore, "vault"), (.secretStore, "foreign"), (.externalSecret, "web")] {
      #expect(shop.object(type, name)?["status"] == nil)
    }
    #expect(shop.simulation.events.isEmpty)
  }

  @Test func findsSecretsWhereThePathRepeatsData() throws {
    let shop = try SimulatedShop()
    shop.vault.write("kv/data/shop/web", ["password": "first"])
    try shop.createStore(path: "kv/data")
    try shop.createExternalSecret("web", reads: "shop/web")
    shop.simulation.run(.seconds(3))
    #expect(shop.data("web") == ["password": "first"])
  }

  @Test(
    arguments: [
      ("Retain", ["password": "first", "relay": "mx"], "SecretSyncedError"),
      ("Delete", ["relay": "mx"], "SecretSynced"),
      ("Merge", ["relay": "mx"], "SecretSynced"),
    ] as [(String, StringMap<String>, String)])
  func absentSecrets(_ policy: String, _ expected: StringMap<String>, _ reason: String) throws {
    let shop = try SimulatedShop()
    shop.vault.write("secret/data/shop/web", ["password": "first"])
    shop.vault.write("secret/data/shop/mail", ["relay": "mx"])
    try shop.createStore()
    try shop.createExternalSecret(
      "web", reads: "shop/web", "shop/mail", target: #"{"deletionPolicy": "\#(policy)"}"#)
    shop.simulation.run(.seconds(3))
    shop.vault.delete("secret/data/shop/web")
    shop.simulation.run(.seconds(20))
    #expect(shop.data("web") == expected)
    #expect(shop.condition("web")?.reason == reason)
    shop.vault.delete("secret/data/shop/mail")
    shop.simulation.run(.seconds(20))
    switch policy {
    case "Retain": #expect(shop.data("web") == expected)
    case "Delete":
      #expect(shop.object(.secret, "web") == nil)
      #expect(shop.condition("web")?.reason == "SecretDeleted")
    default: #expect(shop.data("web") == [:])
    }
  }

  /// The watch does not show such a Secret, because it has no label yet.
  @Test func waitsForASecretOfOthers() throws {
    let shop = try SimulatedShop()
    shop.vault.write("secret/data/shop/web", ["password": "first"])
    try shop.createStore()
    try shop.createExternalSecret("web", reads: "shop/web", target: #"{"creationPolicy": "Merge"}"#)
    shop.simulation.run(.seconds(3))
    #expect(shop.condition("web")?.reason == "SecretMissing")
    var secret = KubernetesObject(.secret, ObjectName(namespace: "shop", name: "web"))
    secret["data"] = ["own": "MQ=="]
    try shop.cluster.create(.secret, secret)
    shop.simulation.run(.seconds(15))
    #expect(shop.data("web") == ["own": "1", "password": "first"])
  }

  @Test func renamedTargets() throws {
    let shop = try SimulatedShop()
    shop.vault.write("secret/data/shop/web", ["password": "first"])
    try shop.createStore()
    try shop.createExternalSecret("web", reads: "shop/web")
    shop.simulation.run(.seconds(3))
    try shop.cluster.patch(
      .externalSecret, ObjectName(namespace: "shop", name: "web"), ["spec": ["target": ["name": "renamed"]]])
    shop.simulation.run(.seconds(3))
    #expect(shop.object(.secret, "web") == nil)
    #expect(shop.data("renamed") == ["password": "first"])
  }

  /// Each read of a generator makes an account, so only the interval and changes count.
  @Test func generatesOneAccountForEachInterval() throws {
    let shop = try SimulatedShop()
    try shop.create(
      .dynamicSecretGenerator, "reader",
      #"""
      {"path": "/postgres/creds/reader", "provider": {"server": "https://vault", "auth": {"kubernetes": {
        "role": "shop", "serviceAccountRef": {"name": "shop"}}}}}
      """#)
    try shop.create(
      .externalSecret, "web",
      #"""
      {"refreshInterval": "30s", "dataFrom": [
        {"sourceRef": {"generatorRef": {"kind": "VaultDynamicSecret", "name": "reader"}}}]}
      """#)
    shop.simulation.run(.seconds(5))
    let first = try #require(shop.data("web")?["username"])
    #expect(shop.vault.activeLeases(now: shop.simulation.now) == 1)
    // A changed account starts an attempt, which must not make another one.
    try shop.cluster.patch(
      .serviceAccount, ObjectName(namespace: "shop", name: "shop"), ["metadata": ["labels": ["a": "b"]]])
    shop.simulation.run(.seconds(10))
    #expect(shop.data("web")?["username"] == first)
    shop.simulation.run(.seconds(20))
    #expect(shop.data("web")?["username"] != first)
    #expect(shop.vault.isValid(username: first, now: shop.simulation.now))
  }

  @Test func aWrongTemplateLeavesNoGeneratedAccountsBehind() throws {
    let shop = try SimulatedShop()
    try shop.create(
      .dynamicSecretGenerator, "reader",
      #"""
      {"path": "/postgres/creds/reader", "provider": {"server": "https://vault", "auth": {"kubernetes": {
        "role": "shop", "serviceAccountRef": {"name": "shop"}}}}}
      """#)
    try shop.create(
      .externalSecret, "web",
      #"""
      {"refreshInterval": "1h", "target": {"template": {"data": {"name": "{{ index .username 1000 }}"}}}, "dataFrom": [
        {"sourceRef": {"generatorRef": {"kind": "VaultDynamicSecret", "name": "reader"}}}]}
      """#)
    shop.simulation.run(.seconds(30))
    #expect(shop.condition("web")?.status == .no)
    #expect(shop.vault.activeLeases(now: shop.simulation.now) == 0)
  }

  @Test func generatedAccountsThatEndedWithTheirTokenAreReplaced() throws {
    let shop = try SimulatedShop()
    try shop.create(
      .dynamicSecretGenerator, "reader",
      #"""
      {"path": "/postgres/creds/reader", "provider": {"server": "https://vault", "auth": {"kubernetes": {
        "role": "shop", "serviceAccountRef": {"name": "shop"}}}}}
      """#)
    try shop.create(
      .externalSecret, "web",
      #"""
      {"refreshInterval": "12h", "dataFrom": [
        {"sourceRef": {"generatorRef": {"kind": "VaultDynamicSecret", "name": "reader"}}}]}
      """#)
    shop.simulation.run(.seconds(5))
    shop.vault.revokeTokens()
    // The operator starts an attempt when it has logged in again. Here, the changed Secret does.
    try shop.cluster.patch(
      .secret, ObjectName(namespace: "shop", name: "web"), ["metadata": ["annotations": ["a": "b"]]])
    shop.simulation.run(.seconds(5))
    let username = try #require(shop.data("web")?["username"])
    #expect(shop.vault.isValid(username: username, now: shop.simulation.now))
  }

  @Test func servesNamespacesThatMatch() throws {
    let shop = try SimulatedShop()
    shop.vault.write("secret/data/shop/web", ["password": "first"])
    try shop.createStore()
    try shop.createStore(namespace: "web")
    try shop.create(.serviceAccount, "shop", "{}", namespace: "web")
    try shop.create(
      .clusterExternalSecret, "registry",
      #"""
      {"externalSecretName": "login", "namespaceSelectors": [{"matchLabels": {"registry": "yes"}}],
        "externalSecretSpec": {"secretStoreRef": {"name": "vault"}, "dataFrom": [{"extract": {"key": "shop/web"}}]}}
      """#)
    func label(_ namespace: String, _ value: JSONValue) throws {
      try shop.cluster.patch(.namespace, ObjectName(name: namespace), ["metadata": ["labels": ["registry": value]]])
    }
    try label("web", "yes")
    shop.simulation.run(.seconds(15))
    #expect(shop.data("login", namespace: "web") == ["password": "first"])
    #expect(shop.object(.externalSecret, "login") == nil)
    let status = shop.object(.clusterExternalSecret, "registry")?.status
    #expect(status?["provisionedNamespaces"] == ["web"])

    // Somebody else's resource stays, and the status names its namespace.
    try shop.createExternalSecret("login", reads: "shop/web")
    try label("shop", "yes")
    try label("web", nil)
    shop.simulation.run(.seconds(15))
    #expect(shop.object(.externalSecret, "login", namespace: "web") == nil)
    let failed = shop.object(.clusterExternalSecret, "registry")?.status["failedNamespaces"]
    #expect(failed?.arrayValue?.first?["namespace"] == "shop")
  }

  @Test func pushesSecrets() throws {
    let shop = try SimulatedShop()
    try shop.createStore()
    try shop.create(
      .pushSecret, "web",
      #"""
      {"refreshInterval": "10s", "secretStoreRefs": [{"name": "vault"}], "selector": {"secret": {"name": "web"}},
        "data": [{"match": {"secretKey": "password", "remoteRef": {"remoteKey": "shop/web", "property": "secret"}}}]}
      """#)
    shop.simulation.run(.seconds(3))
    #expect(shop.condition("web", .pushSecret)?.reason == "Errored")
    var secret = KubernetesObject(.secret, ObjectName(namespace: "shop", name: "web"))
    secret["data"] = ["password": "Zmlyc3Q="]
    try shop.cluster.create(.secret, secret)
    shop.simulation.run(.seconds(60))
    #expect(shop.vault.fields("secret/data/shop/web") == ["secret": "first"])
    #expect(shop.condition("web", .pushSecret)?.message == "PushSecret synced successfully")
    let pushed = shop.object(.pushSecret, "web")?.status["syncedPushSecrets"]?["SecretStore/vault"]?.objectValue
    #expect(pushed?.names == ["shop/web/secret"])

    // A secret without the mark belongs to somebody else.
    shop.vault.write("secret/data/shop/mail", ["relay": "mx"])
    try shop.create(
      .pushSecret, "mail",
      #"""
      {"secretStoreRefs": [{"name": "vault"}], "selector": {"secret": {"name": "web"}},
        "data": [{"match": {"remoteRef": {"remoteKey": "shop/mail"}}}]}
      """#)
    shop.simulation.run(.seconds(3))
    #expect(shop.condition("mail", .pushSecret)?.reason == "Errored")
    #expect(shop.vault.fields("secret/data/shop/mail") == ["relay": "mx"])
  }

  /// As in a namespace that is being deleted.
  @Test func aMissingStoreDoesNotKeepAPushSecret() throws {
    let shop = try SimulatedShop()
    try shop.createStore()
    var secret = KubernetesObject(.secret, ObjectName(namespace: "shop", name: "web"))
    secret["data"] = ["password": "Zmlyc3Q="]
    try shop.cluster.create(.secret, secret)
    try shop.create(
      .pushSecret, "web",
      #"""
      {"deletionPolicy": "Delete", "secretStoreRefs": [{"name": "vault"}], "selector": {"secret": {"name": "web"}},
        "data": [{"match": {"secretKey": "password", "remoteRef": {"remoteKey": "shop/web", "property": "secret"}}}]}
      """#)
    shop.simulation.run(.seconds(5))
    #expect(shop.vault.fields("secret/data/shop/web") == ["secret": "first"])
    for (type, name) in [(ResourceType.secretStore, "vault"), (.pushSecret, "web")] {
      try shop.cluster.delete(type, ObjectName(namespace: "shop", name: name))
    }
    shop.simulation.run(.minutes(2))
    #expect(shop.object(.pushSecret, "web") == nil)
    #expect(shop.simulation.events.contains { $0.message.hasPrefix("the pushed secrets stay in the store") })
  }

  @Test func propertiesThatOthersPushAtTheSameTimeStay() throws {
    let shop = try SimulatedShop()
    let vault = shop.vault
    try shop.createStore()
    vault.write("secret/metadata/shop/web", ["custom_metadata": ["managed-by": "external-secrets"]])
    vault.write("secret/data/shop/web", ["user": "first"])
    var secret = KubernetesObject(.secret, ObjectName(namespace: "shop", name: "web"))
    secret["data"] = ["password": "Zmlyc3Q="]
    try shop.cluster.create(.secret, secret)
    var isFirst = true
    shop.simulation.failure = { action in
      if case .request(let request) = action, request.method == "PUT", isFirst {
        isFirst = false
        vault.write("secret/data/shop/web", ["user": "second"])
      }
      return nil
    }
    try shop.create(
      .pushSecret, "web",
      #"""
      {"refreshInterval": "1h", "secretStoreRefs": [{"name": "vault"}], "selector": {"secret": {"name": "web"}},
        "data": [{"match": {"secretKey": "password", "remoteRef": {"remoteKey": "shop/web", "property": "secret"}}}]}
      """#)
    shop.simulation.run(.seconds(30))
    let fields = vault.fields("secret/data/shop/web")
    #expect(fields?["user"] == "second")
    #expect(fields?["secret"] == "first")
  }

  @Test func pushesManyKeysOfSelectedSecrets() throws {
    let shop = try SimulatedShop()
    try shop.createStore()
    for (name, key) in [("a", "DB_HOST"), ("b", "DB_PORT"), ("c", "OTHER")] {
      var secret = KubernetesObject(.secret, ObjectName(namespace: "shop", name: name))
      secret.labels = ["team": "web"]
      secret["data"] = .object([key: "eA=="])
      try shop.cluster.create(.secret, secret)
    }
    try shop.create(
      .pushSecret, "web",
      #"""
      {"refreshInterval": "10s", "secretStoreRefs": [{"name": "vault"}],
        "selector": {"secret": {"selector": {"matchLabels": {"team": "web"}}}},
        "dataTo": [{"storeRef": {"name": "vault"}, "remoteKey": "shop/db", "match": {"regexp": "^DB_"},
          "rewrite": [{"regexp": {"source": "^DB_", "target": ""}}]}]}
      """#)
    shop.simulation.run(.seconds(15))
    #expect(shop.vault.fields("secret/data/shop/db") == ["HOST": "x", "PORT": "x"])
    #expect(shop.condition("web", .pushSecret)?.reason == "Synced")
  }

  @Test func pushesGeneratedCredentialsOnceInEachInterval() throws {
    let shop = try SimulatedShop(leaseDuration: 3600)
    try shop.createStore()
    try shop.create(
      .dynamicSecretGenerator, "db",
      #"""
      {"path": "postgres/creds/web", "provider": {"server": "https://vault", "auth": {"kubernetes":
        {"mountPath": "kubernetes", "role": "shop", "serviceAccountRef": {"name": "shop"}}}}}
      """#)
    try shop.create(
      .pushSecret, "web",
      #"""
      {"refreshInterval": "10m", "secretStoreRefs": [{"name": "vault"}],
        "selector": {"generatorRef": {"kind": "VaultDynamicSecret", "name": "db"}},
        "data": [{"match": {"secretKey": "username", "remoteRef": {"remoteKey": "shop/db", "property": "user"}}}]}
      """#)
    shop.simulation.run(.minutes(5))
    let first = try #require(shop.vault.fields("secret/data/shop/db")?["user"])
    shop.simulation.changeLeader()
    shop.simulation.run(.minutes(4))
    #expect(shop.vault.fields("secret/data/shop/db")?["user"] == first)
    shop.simulation.run(.minutes(3))
    #expect(shop.vault.fields("secret/data/shop/db")?["user"] != first)

    // The next leader knows the lease, too.
    shop.vault.revokeTokens()
    shop.simulation.changeLeader()
    shop.simulation.run(.seconds(5))
    let user = try #require(shop.vault.fields("secret/data/shop/db")?["user"]?.stringValue)
    #expect(shop.vault.isValid(username: user, now: shop.simulation.now))
  }

  /// Failed requests, leaders that die, a sealed server and late watches: in the end, everything is in sync.
  @Test(arguments: 1...12)
  func endsInSyncAfterFailures(_ seed: UInt64) throws {
    let shop = try SimulatedShop(seed: seed)
    let simulation = shop.simulation
    try shop.createStore()
    for index in 0..<5 {
      shop.vault.write("secret/data/shop/\(index)", ["value": "0"])
      try shop.createExternalSecret("web-\(index)", reads: "shop/\(index)")
    }
    simulation.failureRate = 100
    simulation.watchDelay = .seconds(30)
    var round = 0
    simulation.run(.minutes(5)) {
      round += 1
      shop.vault.write("secret/data/shop/\(simulation.below(5))", ["value": .string("\(round)")])
      if simulation.chance(20) { shop.vault.isSealed.toggle() }
      if simulation.chance(10) { simulation.changeLeader() }
    }
    simulation.failureRate = 0
    simulation.watchDelay = .zero
    shop.vault.isSealed = false
    simulation.run(.minutes(3))
    for index in 0..<5 {
      let value = shop.vault.fields("secret/data/shop/\(index)")?["value"]?.stringValue
      #expect(shop.data("web-\(index)")?["value"] == value)
      #expect(shop.condition("web-\(index)")?.status == .yes)
    }
  }

  @Test func aSearchWithOnlyAPathFindsAllBelowIt() throws {
    let shop = try SimulatedShop()
    try shop.createStore()
    shop.vault.write("secret/data/folder/one", ["a": "b"])
    shop.vault.proxy = {
      $0.method == "LIST" ? .success(ServerResponse(status: 200, json: ["data": ["keys": ["one"]]])) : nil
    }
    try shop.create(
      .externalSecret, "web", #"{"secretStoreRef": {"name": "vault"}, "dataFrom": [{"find": {"path": "folder"}}]}"#)
    shop.simulation.run(.seconds(2))
    #expect(shop.data("web") == ["folder_one": #"{"a":"b"}"#])
  }
}

extension DeliveryTests {
  @Test func aTemplateThatPrintsNoValueLeavesTheSecret() throws {
    let shop = try SimulatedShop()
    shop.vault.write("secret/data/shop/web", ["settings": #"{"password": "first"}"#])
    try shop.createStore()
    let template = #"{"template": {"data": {"password": "{{ index (fromJson .settings) \"password\" }}"}}}"#
    try shop.createExternalSecret("web", reads: "shop/web", target: template)
    shop.simulation.run(.seconds(5))
    shop.vault.write("secret/data/shop/web", ["settings": "{}"])
    shop.simulation.run(.seconds(12))
    #expect(shop.data("web") == ["password": "first"])
    #expect(shop.condition("web")?.status == .no)
  }
}
