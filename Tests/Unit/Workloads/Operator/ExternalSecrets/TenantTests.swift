import ClusterFixture
import ExternalSecrets
import JSONText
import KubernetesClient
import Primitives
import Reconciliation
import Testing

/// What the author of a store or an ExternalSecret cannot do.
@Suite struct TenantTests {
  private static let own = ObjectName(namespace: "operator", name: "stores")

  private func store(_ auth: String, server: String = "https://vault", more: String = "") -> String {
    #"{\#(more) "provider": {"vault": {"server": "\#(server)", "path": "secret", "auth": \#(auth)}}}"#
  }

  private func kubernetes(_ role: String = "hr", mount: String = "kubernetes") -> String {
    #"{"kubernetes": {"role": "\#(role)", "mountPath": "\#(mount)"}}"#
  }

  private func reserve(_ shop: SimulatedShop, for namespace: String, _ auth: String) throws {
    let conditions = #""conditions": [{"namespaces": ["\#(namespace)"]}],"#
    try shop.create(.clusterSecretStore, namespace, store(auth, more: conditions))
  }

  /// The Events if the secret does not arrive.
  private func refusal(_ shop: SimulatedShop, _ store: String, spec: String = "") throws -> String? {
    shop.vault.write("secret/data/web", ["password": "first"])
    try shop.create(.secretStore, "vault", store)
    let spec = spec.isEmpty ? #""dataFrom": [{"extract": {"key": "web"}}]"# : spec
    try shop.create(.externalSecret, "web", #"{"secretStoreRef": {"name": "vault"}, \#(spec)}"#)
    shop.simulation.run(.seconds(2))
    return shop.data("web") == nil ? shop.simulation.events.map(\.message).joined(separator: "\n") : nil
  }

  @Test func theOwnIdentityServesTheListedNamespaces() throws {
    #expect(try refusal(SimulatedShop(), store(kubernetes())) == nil)
    #expect(try refusal(SimulatedShop(identity: OwnIdentity(namespaces: ["shop"])), store(kubernetes())) == nil)
    let text = try refusal(SimulatedShop(identity: OwnIdentity(namespaces: ["web"])), store(kubernetes()))
    #expect(text?.contains("-own-identity-namespaces") == true)
  }

  @Test(arguments: [
    ["hr", "kubernetes"], [" HR ", "kubernetes"], ["hr", "/auth//kubernetes/"], ["x/../hr", "kubernetes"],
    ["hr", "\u{212A}ubernetes"], ["hr", "kubernetes/login"],
  ])
  func conditionsKeepARoleInEachSpelling(_ login: [String]) throws {
    let shop = try SimulatedShop()
    try reserve(shop, for: "hr", kubernetes())
    let text = try refusal(shop, store(kubernetes(login[0], mount: login[1]), server: "https://alias:443"))
    #expect(text?.contains("conditions of ClusterSecretStore hr") == true)
  }

  @Test func conditionsLeaveOtherRolesAndTheirOwnNamespaces() throws {
    for auth in [kubernetes("shop"), kubernetes(mount: "other")] {
      let shop = try SimulatedShop()
      try reserve(shop, for: "hr", kubernetes())
      #expect(try refusal(shop, store(auth)) == nil)
    }
    let shop = try SimulatedShop()
    for namespace in ["hr", "shop"] { try reserve(shop, for: namespace, kubernetes()) }
    #expect(try refusal(shop, store(kubernetes())) == nil)
  }

  @Test func aStoreCanNameTheOwnIdentity() throws {
    let shop = try SimulatedShop(identity: OwnIdentity(account: Self.own))
    let account = #""serviceAccountRef": {"name": "stores", "namespace": "operator"}"#
    try reserve(shop, for: "hr", #"{"kubernetes": {"role": "hr", \#(account)}}"#)
    #expect(try refusal(shop, store(kubernetes()))?.contains("conditions of ClusterSecretStore hr") == true)
  }

  @Test func tokensOfAccountsAreNotCopied() throws {
    let template = #"{"templateFrom": [{"secret": {"name": "account", "items": [{"key": "token"}]}}]}"#
    let entry = #"{"name": "account", "key": "token"}"#
    let uses = [
      (kubernetes(), #""dataFrom": [{"extract": {"key": "web"}}], "target": {"template": \#(template)}"#),
      (#"{"appRole": {"roleRef": \#(entry), "secretRef": \#(entry)}}"#, ""),
    ]
    for (auth, spec) in uses {
      let shop = try SimulatedShop()
      var secret = KubernetesObject(.secret, ObjectName(namespace: "shop", name: "account"))
      secret["type"] = "kubernetes.io/service-account-token"
      secret["data"] = ["token": "c2VjcmV0"]
      try shop.cluster.create(.secret, secret)
      try shop.create(
        .pushSecret, "push", #"{"secretStoreRefs": [{"name": "vault"}], "selector": {"secret": {"name": "account"}}}"#)
      #expect(try refusal(shop, store(auth), spec: spec)?.contains("gives access to the cluster") == true)
      #expect(shop.condition("push", .pushSecret)?.message.contains("gives access to the cluster") == true)
    }
  }

  @Test func allRewritesShareOneBudget() throws {
    let entry = #"{"extract": {"key": "web"}, "rewrite": [{"regexp": {"source": "(x)(y)(z)a{1000}", "target": ""}}]}"#
    let spec = #""dataFrom": [\#(Array(repeating: entry, count: 300).joined(separator: ","))]"#
    #expect(try refusal(SimulatedShop(), store(kubernetes()), spec: spec)?.contains("too much work") == true)
  }

  @Test func limitsOfAStoreAreEnforcedOrRefused() throws {
    let conditions = #""conditions": [{"namespaces": ["web"]}],"#
    #expect(try refusal(SimulatedShop(), store(kubernetes(), more: conditions))?.contains("does not admit") == true)
    let jwt =
      #"{"jwt": {"kubernetesServiceAccountToken": {"serviceAccountRef": {"name": "shop"}, "expirationSeconds": 9}}}"#
    #expect(try refusal(SimulatedShop(), store(jwt))?.contains("expirationSeconds") == true)
  }

  @Test func copiesAndPropertiesHaveABudget() throws {
    func message(_ value: JSONValue, _ property: String, entries: Int) throws -> String? {
      let shop = try SimulatedShop()
      shop.vault.write("secret/data/x", ["l": value])
      let data = (0..<entries).map {
        #"{"secretKey": "k\#($0)", "remoteRef": {"key": "x", "property": "\#(property)"}}"#
      }
      return try refusal(shop, store(kubernetes()), spec: #""data": [\#(data.joined(separator: ","))]"#)
    }
    #expect(try message(.string(String(repeating: "a", count: 100_000)), "l", entries: 200)?.contains("16 MiB") == true)
    let pattern = "l.#(%" + String(repeating: "*a", count: 200) + ")"
    #expect(
      try message([.string(String(repeating: "a", count: 100_000))], pattern, entries: 1)?.contains("too much work")
        == true)
  }

  @Test func aGeneratorOfAnotherControllerIsNotCalled() throws {
    let shop = try SimulatedShop()
    let provider = #"{"server": "https://vault", "auth": \#(kubernetes())}"#
    try shop.create(
      .dynamicSecretGenerator, "a", #"{"controller": "other", "path": "tools/random", "provider": \#(provider)}"#)
    let spec = #""dataFrom": [{"sourceRef": {"generatorRef": {"kind": "VaultDynamicSecret", "name": "a"}}}]"#
    // The resource is that controller's, too, unless a store names Coffer.
    try shop.create(.externalSecret, "alone", "{\(spec)}")
    let named = store(kubernetes(), more: #""controller": "coffer","#)
    #expect(try refusal(shop, named, spec: spec)?.contains("is for the controller") == true)
    #expect(shop.data("alone") == nil && shop.condition("alone") == nil)
  }
}
