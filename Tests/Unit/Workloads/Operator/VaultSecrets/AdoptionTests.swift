import ClusterFixture
import JSONText
import KubernetesClient
import Primitives
import Reconciliation
import ResourceDefinitions
import Testing
import VaultSecrets

/// The operator starts with resources and Secrets as the Vault Secrets Operator leaves them.
@Suite struct AdoptionTests {
  private static let name = ObjectName(namespace: SimulatedTeam.namespace, name: "web")
  private static let staticRole = "postgres/static-creds/shop"
  private static let noLease: JSONValue = ["id": "", "duration": 0, "renewable": false, "requestID": "1"]

  private let team: SimulatedTeam
  private var now: Int64 { team.simulation.now.seconds }
  private var secret: KubernetesObject? { team.status(.secret, "web") }

  init() throws {
    team = try SimulatedTeam(leaseDuration: 3600)
    try team.create(.deployment, "web", ["template": ["metadata": [:]]])
  }

  /// Creates a synced resource with its Secret. Its digest is made with a key that this operator does not have.
  private func leave(
    _ type: ResourceType, spec: JSONObject, status: JSONObject, data: [(String, String)], templates: JSONObject = [:]
  ) throws {
    var spec = spec
    spec["vaultAuthRef"] = "shop"
    spec["destination"] = ["name": "web", "create": true, "transformation": ["templates": .object(templates)]]
    spec["rolloutRestartTargets"] = [["kind": "Deployment", "name": "web"]]
    let owner = try team.create(type, "web", spec)
    var status = status
    status["lastGeneration"] = 1
    status["secretMAC"] = .string(Base64.encode([UInt8](repeating: 1, count: 32)))
    try team.cluster.patch(type, Self.name, ["status": .object(status)], subresource: "status")

    var secret = KubernetesObject(.secret, Self.name)
    secret.labels = [
      "app.kubernetes.io/name": "vault-secrets-operator", "app.kubernetes.io/managed-by": "hashicorp-vso",
      "app.kubernetes.io/component": "secret-sync", "secrets.hashicorp.com/vso-ownerRefUID": owner.uid,
    ]
    secret.metadata["ownerReferences"] = [["kind": .string(type.kind), "name": "web", "uid": .string(owner.uid)]]
    secret["type"] = "Opaque"
    secret["data"] = .object(JSONObject(data.map { ($0.0, JSONValue.string(Base64.encode(Array($0.1.utf8)))) }))
    try team.cluster.create(.secret, secret)
  }

  private func leaveCertificate(serialInSecret: String = "0a:0b") throws {
    try leave(
      .vaultPKISecret, spec: ["mount": "pki", "role": "web", "commonName": "web"],
      status: [
        "serialNumber": "0a:0b", "expiration": .int(now + 3600), "lastRotation": .int(now), "valid": true, "error": "",
      ], data: [("certificate", "old certificate"), ("private_key", "old key"), ("serial_number", serialInSecret)])
  }

  private func leaveStaticRole(spec more: JSONObject, rotation: JSONValue) throws {
    team.vault.write(Self.staticRole, ["username": "app", "password": "first"])
    var spec: JSONObject = ["mount": "postgres", "path": "static-creds/shop"]
    for member in more.members { spec[member.name] = member.value }
    try leave(
      .vaultDynamicSecret, spec: spec,
      status: ["lastRenewalTime": .int(now), "secretLease": Self.noLease, "staticCredsMetaData": rotation],
      data: [
        ("_raw", #"{"last_vault_rotation":"2027-01-15T08:00:00Z","password":"first","ttl":60,"username":"app"}"#),
        ("password", "first"), ("rotation_period", "3600"), ("ttl", "60"), ("username", "app"),
      ])
  }

  /// Lets two leaders work, one after the other.
  private func expectNoWriteAndNoRestart(sourceLocation: SourceLocation = #_sourceLocation) {
    let before = secret
    for _ in 0..<2 {
      team.simulation.changeLeader()
      team.simulation.run(.minutes(3))
    }
    #expect(secret == before, sourceLocation: sourceLocation)
    #expect(team.restart("web") == nil, sourceLocation: sourceLocation)
  }

  private func expectNextPassword(sourceLocation: SourceLocation = #_sourceLocation) {
    team.vault.write(Self.staticRole, ["username": "app", "password": "second"])
    team.simulation.run(.hours(1))
    #expect(team.field("web", "password") == "second", sourceLocation: sourceLocation)
    #expect(team.restart("web") != nil, sourceLocation: sourceLocation)
  }

  @Test func aStaticSecretStays() throws {
    team.vault.write("secret/data/shop/web", ["password": "first"])
    try leave(
      .vaultStaticSecret, spec: ["type": "kv-v2", "mount": "secret", "path": "shop/web"], status: [:],
      data: [("_raw", #"{"data":{"password":"first"},"metadata":{"version":1}}"#), ("password", "first")])
    expectNoWriteAndNoRestart()
  }

  @Test func aCertificateStaysUntilItIsDue() throws {
    try leaveCertificate()
    expectNoWriteAndNoRestart()
    #expect(team.vault.certificates == 0)
    // The original operator decodes the digest when it gets the resource back.
    let digest = try #require(team.status(.vaultPKISecret, "web")?.status["secretMAC"]?.stringValue)
    #expect((try? Base64.decode(digest)) != nil)
    team.simulation.run(.minutes(50))
    #expect(team.vault.certificates == 1)
    #expect(team.restart("web") != nil)
  }

  @Test(arguments: [true, false])
  func aCertificateWithALeaseIsReplaced(mayReadRole: Bool) throws {
    let expiration = now + 3600
    team.vault.proxy = { request in
      if request.path == "pki/roles/web" {
        return mayReadRole
          ? .success(ServerResponse(status: 200, json: ["data": ["generate_lease": true]]))
          : .failure(.refused(status: 403, "permission denied"))
      }
      guard request.path == "pki/issue/web" else { return nil }
      let data: JSONValue = ["certificate": "new", "serial_number": "0e", "expiration": .int(expiration)]
      return .success(ServerResponse(status: 200, json: ["lease_id": "pki/issue/web/1", "data": data]))
    }
    try leaveCertificate()
    team.simulation.run(.seconds(1))
    #expect(team.field("web", "certificate") == "new")
  }

  @Test func aCertificateWithoutALeaseStaysIfItsRoleCannotBeRead() throws {
    team.vault.proxy = { $0.path == "pki/roles/web" ? .failure(.refused(status: 403, "permission denied")) : nil }
    try leaveCertificate()
    expectNoWriteAndNoRestart()
    #expect(team.vault.certificates == 1)
  }

  @Test func aGeneratedValueStaysInEachHandover() throws {
    let client: JSONValue = ["cacheKey": "kubernetes-0123", "id": "4567"]
    try leave(
      .vaultDynamicSecret, spec: ["mount": "tools", "path": "random"],
      status: [
        "lastRenewalTime": .int(now), "secretLease": Self.noLease, "vaultClientMeta": client,
        "staticCredsMetaData": ["lastVaultRotation": 0, "rotationPeriod": 0, "ttl": 0],
      ], data: [("value", "first")])
    expectNoWriteAndNoRestart()
    // After a return, the original operator has made another value, and has left Coffer's digest in the status.
    try team.cluster.patch(.secret, Self.name, ["data": ["value": "c2Vjb25k"]])
    try team.cluster.patch(
      .vaultDynamicSecret, Self.name, ["status": ["vaultClientMeta": client]], subresource: "status")
    expectNoWriteAndNoRestart()
  }

  @Test func aSecretThatLacksTheKeyOfATemplateGetsIt() throws {
    try leave(
      .vaultDynamicSecret, spec: ["mount": "tools", "path": "random"],
      status: ["lastRenewalTime": .int(now), "secretLease": Self.noLease],
      data: [("_raw", #"{"value":"first"}"#), ("value", "first")],
      templates: ["url": ["text": "a/{{ .Secrets.value }}"]])
    team.simulation.run(.seconds(5))
    #expect(team.field("web", "url") == "a/first")
    #expect(team.field("web", "value") == "first")
  }

  @Test func anAdoptedCertificateIsRepaired() throws {
    try leaveCertificate()
    expectNoWriteAndNoRestart()
    try team.cluster.patch(.secret, Self.name, ["data": ["private_key": "b3RoZXI="]])
    team.simulation.changeLeader()
    team.simulation.run(.seconds(5))
    #expect(team.field("web", "private_key") == "key")
  }

  @Test func aSecretWithAnotherCertificateIsNotAdopted() throws {
    try leaveCertificate(serialInSecret: "0c:0d")
    team.simulation.run(.seconds(5))
    #expect(team.field("web", "serial_number") == "1")
  }

  @Test func thePasswordOfAStaticRoleStaysUntilItChanges() throws {
    try leaveStaticRole(
      spec: ["allowStaticCreds": true], rotation: ["lastVaultRotation": .int(now), "rotationPeriod": 3600, "ttl": 60])
    expectNoWriteAndNoRestart()
    expectNextPassword()
  }

  /// Without `allowStaticCreds`, the status says nothing about rotations, and has no time for the next read.
  @Test(arguments: [true, false])
  func aPolledPasswordStaysUntilItChanges(hasEmptyRotation: Bool) throws {
    let empty: JSONValue = ["lastVaultRotation": 0, "rotationPeriod": 0, "ttl": 0]
    try leaveStaticRole(spec: ["refreshAfter": "60s"], rotation: hasEmptyRotation ? empty : JSONValue.null)
    expectNoWriteAndNoRestart()
    expectNextPassword()
  }

  @Test func aLeaseOfTheOtherOperatorIsReplacedOnce() throws {
    try leave(
      .vaultDynamicSecret, spec: ["mount": "postgres", "path": "creds/shop"],
      status: [
        "lastRenewalTime": .int(now), "vaultClientMeta": ["cacheKey": "kubernetes-0123", "id": "4567"],
        "secretLease": ["id": "postgres/creds/shop/old", "duration": 3600, "renewable": true, "requestID": "1"],
      ], data: [("password", "old"), ("username", "v-old")])
    team.simulation.run(.minutes(3))
    let username = try #require(team.field("web", "username"))
    #expect(team.vault.isValid(username: username, now: team.simulation.now))
    #expect(team.vault.activeLeases(now: team.simulation.now) == 1)
    #expect(!team.simulation.events.contains { $0.message.contains("SecretDataDrift") })
  }
}
