import ClusterFixture
import JSONText
import KubernetesClient
import Primitives
import Reconciliation
import ResourceDefinitions
import Testing

@Suite struct CopiedLabelsTests {
  private static let name = ObjectName(namespace: SimulatedShop.namespace, name: "web")
  private let shop: SimulatedShop

  init() throws {
    shop = try SimulatedShop()
    try shop.createStore()
    shop.vault.write("secret/data/web", ["a": "b"])
  }

  private func edit(_ changes: JSONObject) throws -> KubernetesObject {
    try shop.cluster.patch(.externalSecret, Self.name, changes)
    shop.simulation.run(.seconds(2))
    return try #require(shop.object(.secret, "web"))
  }

  @Test func labelsFollowWithoutANewPasswordOrARestart() throws {
    try shop.create(.deployment, "web", #"{"template": {"metadata": {}}}"#)
    try shop.create(.passwordGenerator, "pw", "{}")
    try shop.create(
      .externalSecret, "web",
      #"""
      {"secretStoreRef": {"name": "vault"},
        "dataFrom": [{"extract": {"key": "web"}}, {"sourceRef": {"generatorRef": {"kind": "Password", "name": "pw"}}}]}
      """#)
    let first = try edit(["metadata": ["annotations": ["coffer.dev/rollout-restart-targets": "Deployment/web"]]])
    let labels: JSONValue = [
      "app.kubernetes.io/part-of": "argocd", "argocd.argoproj.io/secret-type": "repository",
      "app.kubernetes.io/instance": "shop",
    ]
    let annotations: JSONValue = ["argocd.argoproj.io/tracking-id": "shop", "helm.sh/hook": "pre-install"]
    let secret = try edit(["metadata": ["labels": labels, "annotations": annotations]])
    #expect(
      secret.labels.keys.filter { first.labels[$0] == nil }.sorted(by: <)
        == ["app.kubernetes.io/part-of", "argocd.argoproj.io/secret-type"])
    #expect(secret.annotations == first.annotations)
    shop.simulation.run(.seconds(10))
    #expect(secret["data"] == first["data"])
    #expect(shop.object(.deployment, "web")?.generation == 1)
  }

  @Test func aLabelGoesWhenTheTemplateNoLongerHasIt() throws {
    let label = "app.kubernetes.io/instance"
    try shop.createExternalSecret(
      "web", reads: "web", target: #"{"template": {"metadata": {"labels": {"\#(label)": "a"}}}}"#)
    #expect(try edit([:]).labels[label] == "a")
    let written: JSONValue = [
      "manager": "externalsecrets.external-secrets.io/web",
      "fieldsV1": ["f:metadata": ["f:labels": ["f:app.kubernetes.io/instance": [:]]]],
    ]
    try shop.cluster.patch(.secret, Self.name, ["metadata": ["managedFields": [written]]])
    #expect(try edit(["spec": ["target": ["template": ["metadata": ["labels": .null]]]]]).labels[label] == nil)
  }
}
