import JSONText
import KubernetesClient
import Primitives
import SecretMemory
import Testing

@testable import ExternalSecrets

@Suite struct ResourceTests {
  static func object(_ type: ResourceType, _ spec: JSONObject, namespace: String = "shop") -> KubernetesObject {
    var object = KubernetesObject(type, ObjectName(namespace: type.isNamespaced ? namespace : "", name: "web"))
    object["spec"] = .object(spec)
    return object
  }

  static func login(_ auth: String) throws -> StoreLogin {
    let spec = parsed(#"{"provider": {"vault": {"server": "http://vault:8200", "path": "secret", "auth": \#(auth)}}}"#)
    return try SecretStore(object(.secretStore, spec)).vault().login
  }

  @Test func logins() throws {
    let entry = KeyReference(name: "login", key: "secret")
    let reference = #"{"name": "login", "key": "secret"}"#
    #expect(try Self.login(#"{"tokenSecretRef": \#(reference)}"#) == .token(entry))
    let appRole = try Self.login(#"{"appRole": {"path": "a", "roleId": "r", "secretRef": \#(reference)}}"#)
    #expect(appRole == .appRole(path: "a", role: .literal("r"), secret: entry))
    let own = try Self.login(#"{"kubernetes": {"role": "shop"}}"#)
    #expect(own == .kubernetes(path: "kubernetes", role: "shop", credential: .ownAccount))
    let account = AccountReference(name: "shop", audiences: ["vault"])
    let named = try Self.login(
      #"{"kubernetes": {"role": "shop", "serviceAccountRef": {"name": "shop", "audiences": ["vault"]}}}"#)
    #expect(named == .kubernetes(path: "kubernetes", role: "shop", credential: .account(account)))
    let jwt = try Self.login(
      #"{"jwt": {"role": "r", "kubernetesServiceAccountToken": {"serviceAccountRef": {"name": "shop"}}}}"#)
    #expect(jwt == .jwt(path: "jwt", role: "r", credential: .account(account, lifetime: .seconds(600))))
    let userpass = try Self.login(#"{"userPass": {"username": "u", "secretRef": \#(reference)}}"#)
    #expect(userpass == .password(path: "userpass", username: "u", password: entry, isLDAP: false))
    // A token comes before everything else.
    let both = try Self.login(#"{"kubernetes": {"role": "r"}, "tokenSecretRef": \#(reference)}"#)
    #expect(both == .token(entry))
  }

  @Test(arguments: [
    "{}", #"{"iam": {"vaultRole": "r"}}"#, #"{"appRole": {"path": "a"}}"#, #"{"kubernetes": {}}"#, #"{"cert": {}}"#,
  ])
  func refusesIncompleteLogins(_ auth: String) {
    #expect(throws: SyncFailure.self) { try Self.login(auth) }
  }

  @Test func otherProvidersAreNotForVault() throws {
    let store = try SecretStore(Self.object(.secretStore, ["provider": ["aws": ["region": "eu-west-1"]]]))
    #expect(!store.isForVault)
  }

  @Test func namespacesOfReferences() throws {
    let store = try SecretStore(Self.object(.secretStore, [:]))
    #expect(store.namespace(of: "other", for: "user") == "shop")
    let cluster = try SecretStore(Self.object(.clusterSecretStore, [:]))
    #expect(cluster.namespace(of: "other", for: "user") == "other")
    #expect(cluster.namespace(of: nil, for: "user") == "user")
  }

  @Test func selectors() {
    let selector = LabelSelector(
      fields: parsed(
        #"""
        {"matchLabels": {"zone": "public"}, "matchExpressions": [
          {"key": "team", "operator": "In", "values": ["a", "b"]}, {"key": "old", "operator": "DoesNotExist"}]}
        """#))
    #expect(selector.matches(["zone": "public", "team": "a"]))
    #expect(!selector.matches(["zone": "public", "team": "c"]))
    #expect(!selector.matches(["zone": "public", "team": "a", "old": ""]))
    #expect(!selector.matches(["team": "a"]))
    #expect(selector.text == "zone=public,team in (a,b),!old")
    #expect(LabelSelector(fields: [:]).matches([:]))
  }

  @Test func anUnknownOperatorSelectsNothingInAList() {
    let selector = LabelSelector(fields: parsed(#"{"matchExpressions": [{"key": "team", "operator": "in"}]}"#))
    #expect(!selector.matches(["team": "a"]) && !selector.matches([:]))
    #expect(selector.text == "team,!team")
  }

  @Test(arguments: [
    "{}", #"{"data": [{"secretKey": "a"}]}"#,
    #"{"dataFrom": [{"extract": {"key": "a"}, "find": {"name": {"regexp": "a"}}}]}"#,
    #"{"dataFrom": [{"extract": {"key": "a"}, "rewrite": [{}]}]}"#,
    #"{"dataFrom": [{"extract": {"key": "a"}}], "refreshInterval": "1d"}"#,
    #"{"dataFrom": [{"extract": {"key": "a"}}], "target": {"creationPolicy": "Sometimes"}}"#,
    #"{"dataFrom": [{"extract": {"key": "a"}}], "target": {"creationPolicy": "None", "deletionPolicy": "Merge"}}"#,
    #"{"dataFrom": [{"extract": {"key": "a"}}], "target": {"template": {"type": "kubernetes.io/service-account-token"}}}"#,
    #"{"data": [{"secretKey": "a", "remoteRef": {"key": "a"}}, {"secretKey": "a", "remoteRef": {"key": "b"}}]}"#,
  ])
  func refusesExternalSecrets(_ spec: String) {
    #expect(throws: SyncFailure.self) { try ExternalSecret(Self.object(.externalSecret, parsed(spec))) }
  }

  /// Each of these rules doubles the name.
  @Test func rewrittenNamesAreLimited() throws {
    let rule = try RewriteRule(["regexp": ["source": "(.+)", "target": "$1$1"]])
    #expect(throws: SyncFailure.self) {
      var data: SecretData = ["user": SecretBytes("shop")]
      for _ in 0..<40 { data = try rule.applied(to: data, NameBudget()) }
    }
  }

  @Test func aRewriteDropsNoValue() throws {
    let rule = try RewriteRule(["regexp": ["source": "-", "target": "_"]])
    #expect {
      try rule.applied(to: ["a-b": SecretBytes("1"), "a_b": SecretBytes("2")], NameBudget())
    } throws: { "\($0)".contains(#"both "a-b" and "a_b""#) }
    let same = try rule.applied(to: ["a-b": SecretBytes("1"), "a_b": SecretBytes("1")], NameBudget())
    #expect(same == ["a_b": SecretBytes("1")])
  }

  @Test func pushedEntries() throws {
    let spec = parsed(
      #"""
      {"secretStoreRefs": [{"name": "vault"}], "selector": {"secret": {"name": "web"}},
        "data": [{"match": {"secretKey": "user", "remoteRef": {"remoteKey": "shop/web", "property": "login"}}}]}
      """#)
    let push = try PushSecret(Self.object(.pushSecret, spec))
    #expect(push.source == .secret(name: "web"))
    #expect(push.data[0].statusKey == "shop/web/login")
    let expected = parsed(
      #"""
      {"conversionStrategy": "None",
        "match": {"secretKey": "user", "remoteRef": {"remoteKey": "shop/web", "property": "login"}}}
      """#)
    #expect(push.data[0].status == expected)
  }

  @Test func mergedSecrets() throws {
    let data: SecretData = [
      "eu/cache": SecretBytes(#"{"password": "second"}"#),
      "eu/queue": SecretBytes(#"{"password": "third", "port": "5672"}"#),
    ]
    func merged(_ rule: JSONObject) throws -> SecretData {
      try RewriteRule(["merge": .object(rule)]).applied(to: data, NameBudget())
    }
    #expect { try merged([:]) } throws: { "\($0)".contains("password") }
    #expect(try merged(["conflictPolicy": "Ignore"])["password"] == SecretBytes("third"))
    #expect(
      try merged(["conflictPolicy": "Ignore", "priority": ["eu/cache"]])["password"] == SecretBytes("second"))
    #expect(throws: SyncFailure.self) { try merged(["conflictPolicy": "Ignore", "priority": ["eu/mail"]]) }
    let all = try merged(["conflictPolicy": "Ignore", "strategy": "JSON", "into": "all"])
    #expect(all.keys.sorted() == ["all", "eu/cache", "eu/queue"])
    #expect(all["all"] == SecretBytes(#"{"password":"third","port":"5672"}"#))
  }
}
