import ClusterFixture
import InjectedWorkloads
import JSONText
import KubernetesClient
import Primitives
import Reconciliation
import SecretMemory
import Testing
import VaultSecrets

/// A cluster with a Deployment whose pods have an agent.
private struct Team {
  static let name = ObjectName(namespace: "shop", name: "web")

  let simulation: OperatorSimulation
  var vault: SimulatedVault { simulation.vault }

  init(_ annotations: JSONObject = ["restart-on-change": "true"], namespace: String = "", seed: UInt64 = 1) throws {
    let settings = VaultSecretsSettings(
      operatorNamespace: "operator", digestKey: ContentDigestKey(SecretBytes(copying: Array(repeating: 7, count: 16))))
    simulation = OperatorSimulation(
      WorkloadReconciler.types.map {
        WorkloadReconciler($0, settings, address: "https://vault", defaultNamespace: namespace)
      },
      scopes: (WorkloadReconciler.types + [.serviceAccount]).map { WatchScope($0) }, seed: seed)
    var all: JSONObject = [
      "vault.hashicorp.com/agent-inject": "true", "vault.hashicorp.com/role": "web",
      "vault.hashicorp.com/agent-inject-secret-config": "secret/web",
      "vault.hashicorp.com/agent-inject-secret-login": "postgres/creds/web",
    ]
    for member in annotations.members { all["vault.hashicorp.com/" + member.name] = member.value }
    _ = try simulation.cluster.create(
      .serviceAccount, KubernetesObject(.serviceAccount, ObjectName(namespace: "shop", name: "web")))
    var deployment = KubernetesObject(.deployment, Self.name)
    deployment["spec"] = [
      "selector": ["matchLabels": ["app": "web"]],
      "template": ["metadata": ["annotations": .object(all)], "spec": ["serviceAccountName": "web"]],
    ]
    vault.write("secret/data/web", ["level": "info"])
    _ = try simulation.cluster.create(.deployment, deployment)
  }

  var restart: String? {
    simulation.cluster.object(.deployment, Self.name)?.spec["template"]?["metadata"]?["annotations"]?[
      "coffer.dev/restarted-at"]?.stringValue
  }
}

@Suite struct InjectedWorkloadsTests {
  @Test func aChangedSecretRestartsTheWorkloadOnce() throws {
    let team = try Team()
    team.simulation.run(.minutes(3))
    #expect(team.restart == nil)
    team.vault.write("secret/data/web", ["level": "debug"])
    team.simulation.run(.minutes(2))
    let first = try #require(team.restart)
    team.simulation.run(.minutes(5))
    #expect(team.restart == first)
    // Reading the secrets of a database would create logins.
    #expect(team.vault.activeLeases(now: team.simulation.now) == 0)
  }

  @Test func digestsOfALostKeyRestartNothing() throws {
    let team = try Team()
    team.simulation.run(.minutes(1))
    let annotations: JSONValue = [
      "coffer.dev/secret-digests": #"{"secret/data/web":"other"}"#, "coffer.dev/secret-digests-key": "other",
    ]
    try team.simulation.cluster.patch(.deployment, Team.name, ["metadata": ["annotations": annotations]])
    team.simulation.run(.minutes(2))
    #expect(team.restart == nil)
    team.vault.write("secret/data/web", ["level": "debug"])
    team.simulation.run(.minutes(2))
    #expect(team.restart != nil)
  }

  @Test func requestsGoToTheDefaultNamespaceOfTheInjector() throws {
    let team = try Team(namespace: "tenant")
    var namespaces: [String] = []
    team.vault.proxy = { request in
      namespaces.append(request.login.namespace)
      return nil
    }
    team.simulation.run(.minutes(1))
    #expect(StringSet(namespaces).sorted() == ["tenant"])
  }

  @Test func aNewVersionWithTheSameDataIsNoChange() throws {
    let team = try Team()
    team.simulation.run(.minutes(2))
    team.vault.write("secret/data/web", ["level": "info"])
    team.simulation.run(.minutes(3))
    team.vault.delete("secret/data/web")
    team.simulation.run(.minutes(3))
    #expect(team.restart == nil)
  }

  @Test func changesWhileNoOperatorRanCount() throws {
    let team = try Team()
    team.simulation.run(.minutes(2))
    team.vault.write("secret/data/web", ["level": "debug"])
    team.simulation.changeLeader()
    team.simulation.run(.minutes(1))
    let first = try #require(team.restart)
    team.simulation.changeLeader()
    team.simulation.run(.minutes(3))
    #expect(team.restart == first)
  }

  @Test func withoutTheAnnotationOnlyTheLoginIsChecked() throws {
    let team = try Team([:])
    team.simulation.run(.minutes(1))
    team.vault.write("secret/data/web", ["level": "debug"])
    team.simulation.run(.minutes(3))
    #expect(team.restart == nil)
    #expect(team.vault.logins == 1)
    #expect(team.simulation.events.isEmpty)
  }

  @Test func waitingPodsSayThatNoRoleAdmitsThem() throws {
    let team = try Team([:])
    team.vault.refusesLogins = true
    var pod = KubernetesObject(.pod, ObjectName(namespace: "shop", name: "web-1"))
    _ = try team.simulation.cluster.create(.pod, pod)
    pod["status"] = ["phase": "Pending"]
    _ = try team.simulation.cluster.replace(.pod, pod, subresource: "status")
    team.simulation.run(.seconds(2))
    // One at the workload, one at the pod.
    #expect(team.simulation.events.map(\.reason) == ["VaultLoginRefused", "VaultLoginRefused"])
    #expect(
      team.simulation.events.first?.message.hasPrefix(
        "the role kubernetes/web does not admit the ServiceAccount shop/web: ") == true)
    team.vault.refusesLogins = false
    team.simulation.run(.minutes(2))
    let count = team.simulation.events.count
    team.simulation.run(.minutes(5))
    #expect(team.simulation.events.count == count)
  }

  /// Whatever fails, there is one restart for each change.
  @Test func restartsAreExactAfterAnyHistory() throws {
    for seed in 1...20 as ClosedRange<UInt64> {
      let team = try Team(seed: seed)
      team.simulation.run(.minutes(2))
      team.simulation.failureRate = 100
      team.simulation.watchDelay = .seconds(30)
      team.vault.write("secret/data/web", ["level": .string("\(seed)")])
      team.simulation.run(.minutes(10)) { if team.simulation.chance(10) { team.simulation.changeLeader() } }
      team.simulation.failureRate = 0
      team.simulation.run(.minutes(3))
      let restart = try #require(team.restart, "seed \(seed)")
      let generation = team.simulation.cluster.object(.deployment, Team.name)?.generation
      #expect(generation == 2, "seed \(seed)")
      team.simulation.run(.minutes(3))
      #expect(team.restart == restart, "seed \(seed)")
    }
  }
}
