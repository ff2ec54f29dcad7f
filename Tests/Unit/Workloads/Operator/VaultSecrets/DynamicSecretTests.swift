import JSONText
import KubernetesClient
import Primitives
import Reconciliation
import ResourceDefinitions
import Testing
import VaultSecrets

@Suite struct DynamicSecretTests {
  private static let secret = ObjectName(namespace: SimulatedTeam.namespace, name: "database")

  /// A team whose Secret `database` has a login to a database.
  private func team() throws -> SimulatedTeam {
    let team = try SimulatedTeam()
    try create(team)
    return team
  }

  private func create(_ team: SimulatedTeam, _ more: JSONObject = [:]) throws {
    var spec: JSONObject = [
      "mount": "postgres", "path": "creds/shop", "vaultAuthRef": "shop", "renewalPercent": 67,
      "destination": ["name": "database", "create": true],
    ]
    for member in more.members { spec[member.name] = member.value }
    try team.create(.vaultDynamicSecret, "database", spec)
  }

  @Test func anAnnotationOnTheSecretCreatesNoNewLogin() throws {
    let team = try team()
    team.simulation.run(.seconds(5))
    let username = try #require(team.field("database", "username"))
    try team.cluster.patch(.secret, Self.secret, ["metadata": ["annotations": ["example.com/seen": "1"]]])
    team.simulation.run(.seconds(5))
    #expect(team.field("database", "username") == username)
    #expect(team.vault.activeLeases(now: team.simulation.now) == 1)
  }

  @Test func dataThatChangedWithoutAnOperatorIsReplaced() throws {
    let team = try team()
    team.simulation.run(.seconds(5))
    try team.cluster.patch(.secret, Self.secret, ["data": ["username": "bm9ib2R5"]])
    team.simulation.changeLeader()
    team.simulation.run(.seconds(5))
    let username = try #require(team.field("database", "username"))
    #expect(team.vault.isValid(username: username, now: team.simulation.now))
  }

  @Test func noLoginIsCreatedForASecretOfSomebodyElse() throws {
    let team = try SimulatedTeam()
    var foreign = KubernetesObject(.secret, Self.secret)
    foreign["data"] = ["username": "bWluZQ=="]
    try team.cluster.create(.secret, foreign)
    try create(team)
    team.simulation.run(.minutes(5))
    #expect(team.field("database", "username") == "mine")
    #expect(team.vault.activeLeases(now: team.simulation.now) == 0)
  }

  @Test func aWrongTemplateLeavesNoLoginsBehind() throws {
    let team = try SimulatedTeam(leaseDuration: 3600)
    let templates: JSONObject = ["name": ["text": "{{ index .Secrets.username 1000 }}"]]
    try create(
      team, ["destination": ["name": "database", "create": true, "transformation": ["templates": .object(templates)]]])
    team.simulation.run(.minutes(5))
    #expect(team.status(.secret, "database") == nil)
    #expect(team.vault.activeLeases(now: team.simulation.now) == 0)
  }

  @Test func tokensOfServiceAccountsAreNeverWritten() throws {
    let team = try SimulatedTeam()
    team.vault.write("secret/data/shop/web", ["password": "first"])
    try team.createStaticSecret(
      "web", spec: ["destination": ["name": "web", "create": true, "type": "kubernetes.io/service-account-token"]])
    team.simulation.run(.seconds(5))
    #expect(team.status(.secret, "web") == nil)
    let condition = team.status(.vaultStaticSecret, "web")?.condition("SecretSynced")
    #expect(condition?.message.contains("would give access to the cluster") == true)
  }

  @Test func certificatesThatLiveShorterThanTheirOffsetAreNotReplacedAtOnce() throws {
    let team = try SimulatedTeam(leaseDuration: 3600)
    try team.create(
      .vaultPKISecret, "web",
      [
        "mount": "pki", "role": "web", "commonName": "web", "vaultAuthRef": "shop", "expiryOffset": "24h",
        "destination": ["name": "web", "create": true],
      ])
    team.simulation.run(.minutes(50))
    #expect(team.vault.certificates == 1)
    team.simulation.run(.minutes(8))
    #expect(team.vault.certificates == 2)
  }

  @Test func aRestartThatFailsDoesNotEndTheLease() throws {
    let team = try SimulatedTeam()
    try team.create(.deployment, "web", ["template": ["metadata": [:]]])
    try create(team, ["rolloutRestartTargets": [["kind": "Deployment", "name": "web"]]])
    team.simulation.run(.seconds(5))
    team.simulation.failure = { action in
      if case .patch(.deployment, _, _, _) = action { KubernetesError(status: 500, "a webhook is away") } else { nil }
    }
    team.vault.revokeTokens()
    team.simulation.run(.minutes(5))
    let username = try #require(team.field("database", "username"))
    #expect(team.vault.isValid(username: username, now: team.simulation.now))
    #expect(team.restart("web") == nil)
    team.simulation.failure = { _ in nil }
    team.simulation.run(.seconds(15))
    #expect(team.restart("web") != nil)
    #expect(team.field("database", "username") == username)
  }

  @Test func secretsWithoutALeaseStayUntilSomethingChanges() throws {
    let team = try SimulatedTeam()
    try team.create(.deployment, "web", ["template": ["metadata": [:]]])
    try create(
      team,
      ["mount": "tools", "path": "random", "rolloutRestartTargets": [["kind": "Deployment", "name": "web"]]])
    team.simulation.run(.seconds(5))
    let value = try #require(team.field("database", "value"))
    team.simulation.changeLeader()
    team.simulation.run(.minutes(5))
    #expect(team.field("database", "value") == value)
    #expect(team.restart("web") == nil)
  }

  @Test(arguments: [ServerError.unrecognized(status: 404, ""), .refused(status: 404, ""), .refused(status: 429, "")])
  func aProxyThatRefusesARenewalReplacesNoLogin(error: ServerError) throws {
    let team = try SimulatedTeam(leaseDuration: 600)
    try create(team)
    team.simulation.run(.seconds(5))
    let username = try #require(team.field("database", "username"))
    team.vault.proxy = { $0.path == "sys/leases/renew" ? .failure(error) : nil }
    team.simulation.run(.seconds(550))
    #expect(team.field("database", "username") == username)
    // The lease ends, whatever the proxy says.
    team.simulation.run(.minutes(6))
    #expect(team.field("database", "username") != username)
  }

  @Test func aFailedRenewalIsShownAndOneThatEndsTheLeaseReplacesItAtOnce() throws {
    let team = try SimulatedTeam(leaseDuration: 3600)
    func renewal() -> Condition.Status? {
      team.status(.vaultDynamicSecret, "database")?.condition("LeaseRenewal")?.status
    }
    try create(team)
    team.simulation.run(.seconds(5))
    let username = try #require(team.field("database", "username"))
    team.vault.proxy = { $0.path == "sys/leases/renew" ? .failure(.refused(status: 400, "")) : nil }
    team.simulation.run(.seconds(2800))
    #expect(renewal() == .no)
    #expect(team.field("database", "username") == username)
    team.vault.proxy = { [vault = team.vault] request in
      if request.path == "sys/leases/renew" { vault.revoke(request.body?["lease_id"]?.stringValue ?? "") }
      return nil
    }
    team.simulation.run(.seconds(61))
    #expect(team.field("database", "username") != username)
    #expect(renewal() == .yes)
  }

  @Test func aSyncWithNothingToDoClearsTheErrorOfAnOutage() throws {
    let team = try SimulatedTeam(leaseDuration: 3600)
    try create(team)
    team.simulation.run(.seconds(5))
    let username = team.field("database", "username")
    team.vault.isSealed = true
    team.simulation.changeLeader()
    team.simulation.run(.seconds(5))
    #expect(team.status(.vaultDynamicSecret, "database")?.condition("Ready")?.status == .no)
    team.vault.isSealed = false
    team.simulation.run(.seconds(30))
    #expect(team.status(.vaultDynamicSecret, "database")?.condition("Ready")?.status == .yes)
    #expect(team.field("database", "username") == username)
  }

  @Test func aCertificateIsValidAgainWhenItsAccountIsBack() throws {
    let team = try SimulatedTeam(leaseDuration: 3600)
    try team.create(
      .vaultPKISecret, "web",
      ["mount": "pki", "role": "web", "vaultAuthRef": "shop", "destination": ["name": "web", "create": true]])
    team.simulation.run(.seconds(5))
    try team.cluster.delete(.serviceAccount, ObjectName(namespace: SimulatedTeam.namespace, name: "shop"), uid: "")
    team.simulation.run(.seconds(5))
    #expect(team.status(.vaultPKISecret, "web")?.status["valid"] == false)
    try team.create(.serviceAccount, "shop", [:])
    team.simulation.run(.seconds(30))
    #expect(team.status(.vaultPKISecret, "web")?.status["valid"] == true)
    #expect(team.status(.vaultPKISecret, "web")?.condition("Ready")?.status == .yes)
    #expect(team.vault.certificates == 1)
  }

  @Test func aGeneratedValueSurvivesAnotherKey() throws {
    let team = try SimulatedTeam()
    try create(team, ["mount": "tools", "path": "random"])
    team.simulation.run(.seconds(5))
    let value = try #require(team.field("database", "value"))
    try team.cluster.patch(.secret, Self.secret, ["data": ["extra": "eA=="]])
    team.simulation.run(.seconds(5))
    #expect(team.field("database", "value") == value)
    #expect(team.field("database", "extra") == nil)
  }

  @Test func aLostKeyOfAGeneratedValueIsRenderedFromRaw() throws {
    let team = try SimulatedTeam()
    try create(team, ["mount": "tools", "path": "random"])
    team.simulation.run(.seconds(5))
    let value = try #require(team.field("database", "value"))
    try team.cluster.patch(.secret, Self.secret, ["data": ["value": .null]])
    team.simulation.run(.seconds(5))
    #expect(team.field("database", "value") == value)
  }

  @Test func onlyOneResourceFillsAnExistingSecret() throws {
    let team = try SimulatedTeam()
    try team.cluster.create(.secret, KubernetesObject(.secret, Self.secret))
    try create(team, ["destination": ["name": "database"]])
    team.simulation.run(.seconds(5))
    let username = try #require(team.field("database", "username"))
    team.vault.write("secret/data/shop/web", ["password": "first"])
    try team.createStaticSecret("web", spec: ["destination": ["name": "database"]])
    team.simulation.run(.minutes(2))
    #expect(team.field("database", "username") == username)
    let refusal = team.status(.vaultStaticSecret, "web")?.condition("Ready")?.message
    #expect(refusal?.contains("belongs to VaultDynamicSecret database") == true)
  }

  @Test func aLoginIsRenewedWhileItsSuccessorCannotBeWritten() throws {
    let team = try team()
    team.simulation.run(.seconds(5))
    let username = try #require(team.field("database", "username"))
    try team.cluster.patch(.secret, Self.secret, ["immutable": true])
    try team.cluster.patch(.vaultDynamicSecret, Self.secret, ["metadata": ["annotations": ["force": "1"]]])
    team.simulation.run(.minutes(10))
    #expect(team.vault.isValid(username: username, now: team.simulation.now))
    #expect(team.vault.activeLeases(now: team.simulation.now) == 1)
  }

  @Test func aForcedSyncThatFailsIsRepeated() throws {
    let team = try SimulatedTeam(leaseDuration: 3600)
    try create(team)
    team.simulation.run(.seconds(5))
    let username = team.field("database", "username")
    team.vault.isForbidden = true
    try team.cluster.patch(.vaultDynamicSecret, Self.secret, ["metadata": ["annotations": ["force": "1"]]])
    team.simulation.run(.seconds(5))
    team.vault.isForbidden = false
    team.simulation.run(.minutes(1))
    #expect(team.field("database", "username") != username)
  }
}
