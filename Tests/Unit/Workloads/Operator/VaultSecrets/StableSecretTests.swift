import ClusterFixture
import JSONText
import KubernetesClient
import Primitives
import Reconciliation
import ResourceDefinitions
import Testing
import VaultSecrets

/// Secrets whose data differs at each rendering, and restarts that bring nothing new.
@Suite struct StableSecretTests {
  private static let name = ObjectName(namespace: SimulatedTeam.namespace, name: "web")
  private let team: SimulatedTeam

  init() throws {
    team = try SimulatedTeam()
    try team.create(.deployment, "web", ["template": ["metadata": [:]]])
    team.vault.write("secret/data/shop/web", ["password": "first"])
  }

  private var restarts: Int64 { (team.status(.deployment, "web")?.generation ?? 0) - 1 }

  private func createSalted(showsPassword: Bool, _ type: ResourceType = .vaultStaticSecret) throws {
    let transformation: JSONValue = [
      "excludeRaw": true, "excludes": showsPassword ? [] : [".*"],
      "templates": ["hash": ["text": "{{ toJson .Secrets | sha1sum }} {{ randInt 0 1000000000 }}"]],
    ]
    try team.create(
      type, "web",
      [
        "type": "kv-v2", "mount": "secret", "path": type == .vaultStaticSecret ? "shop/web" : "data/shop/web",
        "refreshAfter": "30s", "vaultAuthRef": "shop",
        "rolloutRestartTargets": [["kind": "Deployment", "name": "web"]],
        "destination": ["name": "web", "create": true, "transformation": transformation],
      ])
    team.simulation.run(.seconds(5))
  }

  @Test(arguments: [ResourceType.vaultStaticSecret, .vaultDynamicSecret])
  func aSaltedKeyChangesOnlyWithItsInputs(type: ResourceType) throws {
    try createSalted(showsPassword: false, type)
    let hash = try #require(team.field("web", "hash"))
    try team.cluster.patch(type, Self.name, ["metadata": ["annotations": ["sync": "1"]]])
    team.simulation.run(.minutes(2))
    team.simulation.changeLeader()
    team.simulation.run(.minutes(2))
    #expect(team.field("web", "hash") == hash && restarts == 0)

    team.vault.write("secret/data/shop/web", ["password": "second"])
    team.simulation.changeLeader()
    team.simulation.run(.minutes(5))
    #expect(team.field("web", "hash")?.prefix(40) != hash.prefix(40) && restarts == 1)
  }

  /// As after an upgrade from 0.3.0, or a handover.
  @Test(arguments: [true, false]) func aSecretWithoutARecordRestartsOnlyForANewHash(showsPassword: Bool) throws {
    try createSalted(showsPassword: showsPassword)
    let hash = try #require(team.field("web", "hash"))
    try team.cluster.patch(.secret, Self.name, ["metadata": ["annotations": .null]])
    team.simulation.changeLeader()
    team.simulation.run(.minutes(5))
    // Without the password, the hash could be that of an older one.
    #expect((team.field("web", "hash") == hash) == showsPassword)
    #expect(restarts == (showsPassword ? 0 : 1))
  }

  @Test func aChangeBeforeTheFirstRecordRestarts() throws {
    try createSalted(showsPassword: true)
    try team.cluster.patch(.secret, Self.name, ["metadata": ["annotations": .null]])
    team.vault.write("secret/data/shop/web", ["password": "second"])
    team.simulation.changeLeader()
    team.simulation.run(.minutes(5))
    #expect(team.field("web", "password") == "second" && restarts == 1)
  }

  @Test func repairsRestartThreeTimesAndANewSecretAlways() throws {
    try team.createStaticSecret("web", restarting: "web")
    team.simulation.run(.seconds(5))
    for _ in 0..<30 {
      try team.cluster.patch(.secret, Self.name, ["data": ["password": "eA=="]])
      team.simulation.run(.minutes(1))
    }
    #expect(team.field("web", "password") == "first" && restarts == 3)
    #expect(team.status(.vaultStaticSecret, "web")?.condition("RolloutRestart")?.reason == "RolloutRestartStopped")
    #expect(team.simulation.events.contains { $0.isWarning && $0.reason == "RolloutRestartStopped" })
    team.vault.write("secret/data/shop/web", ["password": "second"])
    team.simulation.run(.minutes(1))
    #expect(restarts == 4)
  }

  @Test func theFourthRepairWithANewLoginWaits() throws {
    let team = try SimulatedTeam(leaseDuration: 3600)
    try team.create(.deployment, "web", ["template": ["metadata": [:]]])
    try team.create(
      .vaultDynamicSecret, "web",
      [
        "mount": "postgres", "path": "creds/shop", "vaultAuthRef": "shop",
        "destination": ["name": "web", "create": true],
        "rolloutRestartTargets": [["kind": "Deployment", "name": "web"]],
      ])
    for _ in 0..<8 {
      team.simulation.run(.seconds(20))
      try team.cluster.patch(.secret, Self.name, ["data": ["password": "eA=="]])
    }
    team.simulation.run(.seconds(20))
    #expect(team.status(.deployment, "web")?.generation == 4 && team.vault.activeLeases(now: team.simulation.now) == 4)
    #expect(team.simulation.events.contains { $0.isWarning && $0.reason == "RolloutRestartStopped" })
    team.simulation.run(.minutes(10))
    #expect(team.status(.deployment, "web")?.generation == 5 && team.field("web", "password") != "x")
  }

  @Test func aLoginIsLeftToExpireIfItsTargetIsMissing() throws {
    let team = try SimulatedTeam(leaseDuration: 3600)
    try team.create(
      .vaultDynamicSecret, "web",
      [
        "mount": "postgres", "path": "creds/shop", "vaultAuthRef": "shop", "revoke": true,
        "destination": ["name": "web", "create": true],
        "rolloutRestartTargets": [["kind": "StatefulSet", "name": "web"]],
      ])
    team.simulation.run(.seconds(5))
    try team.cluster.patch(.vaultDynamicSecret, Self.name, ["metadata": ["annotations": ["sync": "1"]]])
    team.simulation.run(.minutes(2))
    #expect(team.vault.activeLeases(now: team.simulation.now) == 2)
    #expect(team.simulation.events.contains { $0.isWarning && $0.reason == "RevocationSkipped" })
  }

  @Test(arguments: ["pki/issue/web", "auth/approle/role/web/secret-id"])
  func aCredentialWithoutALeaseIsReplacedBeforeItsEnd(path: String) throws {
    var issued = 0
    team.vault.proxy = { request in
      guard request.path == path else { return nil }
      issued += 1
      let secretID: JSONValue = ["secret_id": .string("\(issued)"), "secret_id_ttl": 60]
      return path.hasPrefix("pki") ? nil : .success(ServerResponse(status: 200, json: ["data": secretID]))
    }
    let parts = path.split(separator: "/", maxSplits: 1).map { JSONValue.string(String($0)) }
    try team.create(
      .vaultDynamicSecret, "web",
      [
        "mount": parts[0], "path": parts[1], "requestHTTPMethod": "PUT", "vaultAuthRef": "shop",
        "destination": ["name": "web", "create": true],
      ])
    team.simulation.run(.seconds(30))
    team.simulation.changeLeader()
    team.simulation.run(.seconds(5))
    #expect(issued == 1)
    team.simulation.run(.seconds(20))
    #expect(issued == 2)
  }
}
