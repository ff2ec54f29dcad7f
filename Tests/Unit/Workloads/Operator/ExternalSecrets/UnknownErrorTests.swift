import ExternalSecrets
import JSONText
import KubernetesClient
import Primitives
import Reconciliation
import Testing

/// Nothing is deleted or overwritten for a response that does not confirm the absence of a secret.
@Suite struct UnknownErrorTests {
  private static let responses: [Result<ServerResponse, ServerError>] = [
    .failure(.unrecognized(status: 404, "Code: 404")), .failure(.refused(status: 404, "Code: 404")),
    .success(ServerResponse(status: 204, json: [:])), .success(ServerResponse(status: 200, json: ["data": ["a": "b"]])),
  ]

  @Test(arguments: responses, ["Delete", "Merge"])
  func theSecretStays(response: Result<ServerResponse, ServerError>, policy: String) throws {
    let shop = try SimulatedShop()
    try shop.createStore()
    shop.vault.write("secret/data/web", ["password": "first"])
    try shop.createExternalSecret("web", reads: "web", target: #"{"deletionPolicy": "\#(policy)"}"#)
    shop.simulation.run(.seconds(5))
    shop.vault.proxy = { $0.path.hasPrefix("secret/") ? response : nil }
    shop.simulation.run(.minutes(1))
    #expect(shop.data("web") == ["password": "first"])
    #expect(shop.condition("web")?.status == .no)
  }

  @Test func aWriteThatFindsNothingIsNoSuccess() throws {
    let shop = try SimulatedShop()
    try shop.createStore()
    var secret = KubernetesObject(.secret, ObjectName(namespace: SimulatedShop.namespace, name: "web"))
    secret["data"] = ["password": "Zmlyc3Q="]
    try shop.cluster.create(.secret, secret)
    shop.vault.proxy = { $0.method == "PUT" ? .failure(.absent("Code: 404")) : nil }
    try shop.create(
      .pushSecret, "web",
      """
      {"secretStoreRefs": [{"name": "vault"}], "selector": {"secret": {"name": "web"}},
       "data": [{"match": {"remoteRef": {"remoteKey": "web"}}}]}
      """)
    shop.simulation.run(.seconds(5))
    #expect(shop.condition("web", .pushSecret)?.status == .no)
    shop.vault.proxy = { _ in nil }
    shop.simulation.run(.minutes(1))
    #expect(shop.vault.fields("secret/data/web") == ["password": "first"])
  }
}
