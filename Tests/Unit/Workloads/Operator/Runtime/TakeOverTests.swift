import ClusterFixture
import JSONText
import KubernetesClient
import KubernetesOperator
import Primitives
import Testing

@Suite struct TakeOverTests {
  private static let store = ResourceType(
    group: "external-secrets.io", version: "v1", kind: "SecretStore", plural: "secretstores")

  private let cluster = SimulatedCluster()

  private func deployment(_ labels: StringMap<String> = [:]) throws -> ObjectName {
    let name = ObjectName(namespace: "vso", name: "controller")
    var object = KubernetesObject(.deployment, name)
    object.labels = labels.merging(["app.kubernetes.io/name": "vault-secrets-operator"]) { $1 }
    object["spec"] = ["replicas": 2]
    try cluster.create(.deployment, object)
    return name
  }

  private func replicas(_ name: ObjectName) -> Int64? {
    cluster.object(.deployment, name)?.spec["replicas"]?.int64Value
  }

  @Test func stopsAndStartsTheVaultSecretsOperator() throws {
    let name = try deployment()
    let takeOver = VaultSecretsTakeOver(cluster)
    #expect(try takeOver.run(isUndone: false).first?.hasPrefix("Scaled vso/controller to 0") == true)
    #expect(replicas(name) == 0)
    #expect(try takeOver.run(isUndone: false) == ["Nothing to do."])
    #expect(try takeOver.run(isUndone: true).first?.hasPrefix("Scaled vso/controller to 2") == true)
    #expect(replicas(name) == 2)
    #expect(cluster.object(.deployment, name)?.annotations.isEmpty == true)
  }

  @Test func leavesManagedDeploymentsToGit() throws {
    let name = try deployment(["argocd.argoproj.io/instance": "vso"])
    #expect(throws: TakeOverError.self) { try VaultSecretsTakeOver(cluster).run(isUndone: false) }
    #expect(replicas(name) == 2)
  }

  @Test func movesStoresForVaultOnly() throws {
    for (name, provider) in [("vault", "vault"), ("aws", "aws")] {
      var store = KubernetesObject(Self.store, ObjectName(namespace: "shop", name: name))
      store["spec"] = ["provider": [provider: [:]]]
      try cluster.create(Self.store, store)
    }
    func controller(_ name: String) -> String? {
      cluster.object(Self.store, ObjectName(namespace: "shop", name: name))?.spec["controller"]?.stringValue
    }
    let takeOver = ExternalSecretsTakeOver(cluster)
    #expect(try takeOver.run(namespace: "other", isUndone: false) == ["Nothing to do."])
    #expect(try takeOver.run(namespace: "", isUndone: false) == ["SecretStore shop/vault: Coffer serves it now"])
    #expect(controller("vault") == "coffer")
    #expect(controller("aws") == nil)
    _ = try takeOver.run(namespace: "shop", isUndone: true)
    #expect(controller("vault") == nil)
  }

  @Test func firstProtectsDefinitionsFromHelm() throws {
    var definition = KubernetesObject(
      .customResourceDefinition, ObjectName(name: "externalsecrets.external-secrets.io"))
    definition.annotations = ["meta.helm.sh/release-name": "eso"]
    try cluster.create(.customResourceDefinition, definition)
    #expect(throws: TakeOverError.self) {
      try ExternalSecretsTakeOver(cluster).run(namespace: "", isUndone: false)
    }
    definition.annotations["helm.sh/resource-policy"] = "keep"
    definition.metadata["uid"] = nil
    try cluster.replace(.customResourceDefinition, definition)
    #expect(try ExternalSecretsTakeOver(cluster).run(namespace: "", isUndone: false) == ["Nothing to do."])
  }
}
