import ClusterFixture
import JSONText
import KubernetesClient
import Primitives
import ResourceDefinitions
import Testing

@testable import Handover

/// The steps that change the cluster. The system tests have the whole command.
@Suite struct TakeOverTests {
  private let cluster = SimulatedCluster()
  private let clock = WallClock { Timestamp(seconds: 0) }
  private var waiting: Waiting { Waiting(timeout: .zero, clock: clock) { _ in } }

  private func deployment(_ labels: StringMap<String> = [:]) throws -> ObjectName {
    let name = ObjectName(namespace: "vso", name: "controller")
    var object = KubernetesObject(.deployment, name)
    object.labels = labels
    object["spec"] = ["replicas": 2, "template": ["spec": ["containers": [["command": ["/vault-secrets-operator"]]]]]]
    try cluster.create(.deployment, object)
    return name
  }

  @Test func stopsAndStartsTheVaultSecretsOperator() throws {
    let name = try deployment()
    var takeOver = try VaultSecretsTakeOver(cluster, clock: clock)
    try takeOver.handOver { _ in }
    #expect(takeOver.hasMoved && cluster.object(.deployment, name)?.replicas == 0)
    func mark() -> JSONValue? {
      cluster.object(.deployment, name)?.spec["template"]?["metadata"]?["annotations"]?["coffer.dev/handover"]
    }
    #expect(mark() == "taken-over")
    #expect(try takeOver.giveBack(waiting) { _ in } == ["the Vault Secrets Operator has not started: look at its pods"])
    #expect(cluster.object(.deployment, name)?.replicas == 2)
    #expect(mark() == "given-back")
    #expect(cluster.object(.deployment, name)?.annotations.isEmpty == true)
  }

  @Test func leavesManagedDeploymentsToGit() throws {
    _ = try deployment(["argocd.argoproj.io/instance": "vso"])
    #expect(
      try VaultSecretsTakeOver(cluster, clock: clock).problems(home: "coffer").first?.hasPrefix("Argo CD") == true)
  }

  @Test func movesStoresAndGeneratorsForVaultOnly() throws {
    let objects: [(ResourceType, String, JSONValue)] = [
      (.secretStore, "vault", ["controller": "blue", "provider": ["vault": [:]]]),
      (.secretStore, "aws", ["provider": ["aws": [:]]]), (.dynamicSecretGenerator, "db", ["path": "a"]),
    ]
    for (type, name, spec) in objects {
      var object = KubernetesObject(type, ObjectName(namespace: "shop", name: name))
      object["spec"] = spec
      try cluster.create(type, object)
    }
    func controllers() -> [String?] {
      objects.map { cluster.object($0.0, ObjectName(namespace: "shop", name: $0.1))?.spec["controller"]?.stringValue }
    }
    #expect(throws: KubernetesError.self) { try ExternalSecretsTakeOver(cluster, namespace: "other", clock: clock) }
    try cluster.create(.namespace, KubernetesObject(.namespace, ObjectName(name: "other")))
    var elsewhere = try ExternalSecretsTakeOver(cluster, namespace: "other", clock: clock)
    try elsewhere.handOver { _ in }
    #expect(!elsewhere.hasMoved)
    var takeOver = try ExternalSecretsTakeOver(cluster, namespace: nil, clock: clock)
    try takeOver.handOver { _ in }
    #expect(controllers() == ["coffer", nil, "coffer"])
    #expect(try takeOver.giveBack(waiting) { _ in }.count == 1)
    #expect(controllers() == ["blue", nil, nil])
  }

  @Test func firstProtectsDefinitionsFromHelm() throws {
    var definition = KubernetesObject(
      .customResourceDefinition, ObjectName(name: "externalsecrets.external-secrets.io"))
    definition.annotations = ["meta.helm.sh/release-name": "eso"]
    try cluster.create(.customResourceDefinition, definition)
    let takeOver = try ExternalSecretsTakeOver(cluster, namespace: nil, clock: clock)
    #expect(try takeOver.problems(home: "coffer").count == 1)
    definition.annotations["helm.sh/resource-policy"] = "keep"
    try cluster.replace(.customResourceDefinition, definition)
    #expect(try takeOver.problems(home: "coffer").isEmpty)
  }

  @Test func aPlanThatDoesNotFitIsNotSafe() throws {
    var plan = HandoverReport()
    plan.resources = (0..<2000).map {
      ResourceReport(
        .externalSecret, ObjectName(namespace: "shop", name: "\($0)"), .unchanged, String(repeating: "a", count: 500))
    }
    #expect(plan.encoded.count < 1 << 20)
    #expect(HandoverReport(encoded: plan.encoded)?.isSafe == false)
    plan.resources.removeLast(1000)
    #expect(HandoverReport(encoded: plan.encoded) == plan)
  }
}
