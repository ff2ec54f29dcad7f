import ClusterFixture
import ExternalSecrets
import JSONText
import KubernetesClient
import Primitives
import Reconciliation
import Testing

/// What the Events of an ExternalSecret tell depends on whose login it has.
@Suite struct CauseTests {
  /// The warnings for an ExternalSecret in `web`, whose store logs in with an account of this namespace.
  private func warnings(accountIn namespace: String, refusesLogins: Bool = false, path: String = "secret") throws
    -> String
  {
    let shop = try SimulatedShop()
    try shop.create(.serviceAccount, "reader", "{}", namespace: namespace)
    try shop.create(
      .clusterSecretStore, "vault",
      #"""
      {"provider": {"vault": {"server": "https://vault", "path": "\#(path)", "auth": {"kubernetes": {
        "role": "platform", "serviceAccountRef": {"name": "reader", "namespace": "\#(namespace)"}}}}}}
      """#)
    shop.simulation.run(.seconds(2))
    shop.vault.refusesLogins = refusesLogins
    shop.vault.proxy = { request in
      let data: JSONValue? =
        switch request.path {
        case "sys/internal/ui/mounts": ["secret": ["secret/": ["type": "kv", "options": ["version": "2"]]]]
        case "sys/internal/ui/resultant-acl": ["glob_paths": ["secret/data/merger/": ["capabilities": ["read"]]]]
        default: nil
        }
      return data.map { .success(ServerResponse(status: 200, json: ["data": $0])) }
        ?? .failure(.refused(status: 403, "permission denied"))
    }
    try shop.create(
      .externalSecret, "web",
      #"{"secretStoreRef": {"name": "vault", "kind": "ClusterSecretStore"}, "dataFrom": [{"extract": {"key": "web"}}]}"#,
      namespace: "web")
    shop.simulation.run(.seconds(2))
    return shop.simulation.events.filter { $0.reason == "UpdateFailed" }.map(\.message).joined()
  }

  @Test func theTenantsOwnLoginIsDescribed() throws {
    #expect(try warnings(accountIn: "web").contains("(it may read secret/data/merger/*)"))
    #expect(
      try warnings(accountIn: "web", refusesLogins: true).contains("does not admit the ServiceAccount web/reader"))
  }

  @Test func aStoreWhosePathEndsWithDataIsToldOfItsPolicy() throws {
    let denial = try warnings(accountIn: "web", path: "secret/data")
    #expect(denial.contains("the role may not read secret/data/web"))
    #expect(denial.contains(#"add secret "web" {}"#))
    #expect(!denial.contains("twice"))
  }

  @Test func aSharedLoginIsNot() throws {
    let denial = try warnings(accountIn: "shop")
    #expect(denial.contains("the role may not read secret/data/web") && !denial.contains("merger"))
    let refusal = try warnings(accountIn: "shop", refusesLogins: true)
    #expect(refusal.contains("Code: 403") && !refusal.contains("reader") && !refusal.contains("platform"))
  }
}
