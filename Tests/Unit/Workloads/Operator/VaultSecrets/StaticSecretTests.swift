import JSONText
import KubernetesClient
import Primitives
import ResourceDefinitions
import Testing
import VaultSecrets

@Suite struct StaticSecretTests {
  @Test func aSecretArrivesAndFollowsTheServer() throws {
    let team = try SimulatedTeam()
    team.vault.write("secret/data/shop/web", ["password": "first"])
    try team.createStaticSecret("web")
    team.simulation.run(.seconds(2))
    #expect(team.field("web", "password") == "first")
    let status = try #require(team.status(.vaultStaticSecret, "web"))
    #expect(status.condition("SecretSynced")?.status == .yes)
    #expect(status.condition("Ready")?.status == .yes)
    team.vault.write("secret/data/shop/web", ["password": "second"])
    team.simulation.run(.seconds(30))
    #expect(team.field("web", "password") == "second")
  }

  @Test func theDefaultServerStandsInUntilThereIsADefaultConnection() throws {
    let team = try SimulatedTeam(defaultAddress: "https://vault")
    team.vault.write("secret/data/shop/web", ["password": "first"])
    try team.createStaticSecret("web")
    team.simulation.run(.seconds(2))
    #expect(team.field("web", "password") == "first")
    let connection: JSONObject = ["address": "https://other", "caCertSecretRef": "other-ca"]
    try team.create(.vaultConnection, "default", connection, namespace: "operator")
    team.simulation.run(.seconds(2))
    #expect(team.status(.vaultAuth, "shop")?.condition("Ready")?.message.contains("other-ca") == true)
  }

  @Test func aLoginBecomesReadyWhenTheCACertificateAppears() throws {
    let team = try SimulatedTeam(defaultAddress: "https://vault")
    let connection: JSONObject = ["address": "https://vault", "caCertSecretRef": "ca"]
    try team.create(.vaultConnection, "default", connection, namespace: "operator")
    team.simulation.run(.seconds(2))
    #expect(team.status(.vaultAuth, "shop")?.status["valid"] == false)
    var secret = KubernetesObject(.secret, ObjectName(namespace: "operator", name: "ca"))
    secret["data"] = ["ca.crt": "Y2E="]
    _ = try team.cluster.create(.secret, secret)
    team.simulation.run(.seconds(25))
    #expect(team.status(.vaultAuth, "shop")?.status["valid"] == true)
  }

  @Test func aPathWithDataTwiceIsExplained() throws {
    let team = try SimulatedTeam()
    try team.createStaticSecret("web", spec: ["path": "data/shop/web"])
    team.simulation.run(.seconds(2))
    let condition = team.status(.vaultStaticSecret, "web")?.condition("SecretSynced")
    #expect(condition?.message.contains("the path has \"data\" twice") == true)
  }

  @Test func nothingIsWrittenWithoutAChange() throws {
    let team = try SimulatedTeam()
    team.vault.write("secret/data/shop/web", ["password": "first"])
    try team.createStaticSecret("web")
    team.simulation.run(.seconds(5))
    _ = team.cluster.takeChanges()
    let before = team.status(.secret, "web")?.resourceVersion
    team.simulation.run(.minutes(5))
    #expect(team.status(.secret, "web")?.resourceVersion == before)
    #expect(team.vault.logins == 1)
  }

  @Test func aDeletedSecretOnTheServerKeepsTheData() throws {
    let team = try SimulatedTeam()
    team.vault.write("secret/data/shop/web", ["password": "first"])
    try team.createStaticSecret("web")
    team.simulation.run(.seconds(2))
    team.vault.isForbidden = true
    team.simulation.run(.minutes(2))
    #expect(team.field("web", "password") == "first")
    #expect(team.status(.vaultStaticSecret, "web")?.condition("Healthy")?.status == .no)
    team.vault.isForbidden = false
    team.simulation.run(.minutes(2))
    #expect(team.status(.vaultStaticSecret, "web")?.condition("Healthy")?.status == .yes)
  }

  @Test func workloadsRestartOnceForSeveralChanges() throws {
    let team = try SimulatedTeam()
    try team.create(.deployment, "web", ["template": ["metadata": [:]]])
    for name in ["a", "b"] {
      team.vault.write("secret/data/shop/\(name)", ["password": "first"])
      try team.createStaticSecret(name, restarting: "web")
    }
    team.simulation.run(.minutes(2))
    #expect(team.restart("web") == nil)
    let generation = try #require(team.status(.deployment, "web")).generation
    for name in ["a", "b"] { team.vault.write("secret/data/shop/\(name)", ["password": "second"]) }
    // An annotation asks for both at once.
    for name in ["a", "b"] {
      try team.cluster.patch(
        .vaultStaticSecret, ObjectName(namespace: "shop", name: name),
        ["metadata": ["annotations": ["example.com/sync": "1"]]])
    }
    team.simulation.run(.minutes(2))
    #expect(team.restart("web") != nil)
    #expect(try #require(team.status(.deployment, "web")).generation == generation + 1)
  }

  @Test func aNewNameReplacesOnlyTheSecretOfTheResource() throws {
    let team = try SimulatedTeam()
    team.vault.write("secret/data/shop/web", ["password": "first"])
    try team.createStaticSecret("web")
    team.simulation.run(.seconds(5))
    var copy = KubernetesObject(.secret, ObjectName(namespace: "shop", name: "copy"))
    copy.labels = try #require(team.status(.secret, "web")).labels
    try team.cluster.create(.secret, copy)
    try team.cluster.patch(
      .vaultStaticSecret, ObjectName(namespace: "shop", name: "web"),
      ["spec": ["destination": ["name": "new"]]])
    team.simulation.run(.seconds(5))
    #expect(team.field("new", "password") == "first")
    #expect(team.status(.secret, "web") == nil)
    #expect(team.status(.secret, "copy") != nil)
  }

  @Test func aRestartWaitsForTheAPIServer() throws {
    let team = try SimulatedTeam()
    try team.create(.deployment, "web", ["template": ["metadata": [:]]])
    team.vault.write("secret/data/shop/web", ["password": "first"])
    try team.createStaticSecret("web", restarting: "web")
    team.simulation.run(.minutes(1))
    team.simulation.failure = { action in
      if case .patch(.deployment, _, _, _) = action { KubernetesError(status: 500, "a webhook is away") } else { nil }
    }
    team.vault.write("secret/data/shop/web", ["password": "second"])
    team.simulation.run(.minutes(2))
    #expect(team.field("web", "password") == "second")
    #expect(team.restart("web") == nil)
    team.simulation.failure = { _ in nil }
    team.simulation.run(.minutes(2))
    #expect(team.restart("web") != nil)
  }

  @Test func aServerThatReturnsIsUsedAtOnce() throws {
    let team = try SimulatedTeam()
    team.vault.isSealed = true
    team.vault.write("secret/data/shop/web", ["password": "first"])
    try team.createStaticSecret("web")
    team.simulation.run(.minutes(10))
    #expect(team.field("web", "password") == nil)
    team.vault.isSealed = false
    team.simulation.run(.seconds(3))
    #expect(team.field("web", "password") == "first")
  }

  @Test func twoTemplatesWithOneNameAreRefused() throws {
    let team = try SimulatedTeam()
    team.vault.write("secret/data/shop/web", ["password": "first"])
    let templates: JSONValue = ["x": ["name": "n", "text": "1"], "y": ["name": "n", "text": "2"]]
    try team.createStaticSecret(
      "web", spec: ["destination": ["name": "web", "create": true, "transformation": ["templates": templates]]])
    team.simulation.run(.seconds(2))
    #expect(team.status(.secret, "web") == nil)
    #expect(team.status(.vaultStaticSecret, "web")?.condition("Ready")?.message.contains("two templates") == true)
  }
}
