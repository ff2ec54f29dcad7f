import ClusterFixture
import JSONText
import KubernetesClient
import Primitives
import Reconciliation
import ResourceDefinitions
import Testing

/// Edits of a SecretTransformation that resources with credentials name.
@Suite struct SharedTransformationTests {
  private static let name = ObjectName(namespace: SimulatedTeam.namespace, name: "web")
  private let team: SimulatedTeam

  init() throws {
    team = try SimulatedTeam(leaseDuration: 3600)
    try team.create(.deployment, "web", ["template": ["metadata": [:]]])
    try team.create(.secretTransformation, "web", ["templates": ["host": ["text": "old"]]])
    team.vault.write("postgres/static-creds/shop", ["username": "app", "password": "first"])
  }

  private var restarts: Int64 { (team.status(.deployment, "web")?.generation ?? 0) - 1 }

  private func create(_ mount: String, _ path: String, excludesRaw: Bool = false) throws -> ResourceType {
    let type: ResourceType = mount == "pki" ? .vaultPKISecret : .vaultDynamicSecret
    let transformation: JSONValue = ["transformationRefs": [["name": "web"]], "excludeRaw": .bool(excludesRaw)]
    try team.create(
      type, "web",
      [
        "mount": .string(mount), mount == "pki" ? "role" : "path": .string(path), "vaultAuthRef": "shop",
        "rolloutRestartTargets": [["kind": "Deployment", "name": "web"]],
        "destination": ["name": "web", "create": true, "transformation": transformation],
      ])
    team.simulation.run(.seconds(2))
    return type
  }

  private func setHost(_ text: JSONValue) throws {
    try team.cluster.patch(.secretTransformation, Self.name, ["spec": ["templates": ["host": ["text": text]]]])
    team.simulation.run(.seconds(10))
  }

  @Test(arguments: [("postgres", "creds/shop"), ("postgres", "static-creds/shop"), ("pki", "web"), ("tools", "random")])
  func anEditArrivesOnceAndAnUpgradeChangesNothing(mount: String, path: String) throws {
    let type = try create(mount, path)
    let before = try #require(team.status(.secret, "web"))
    let generated = team.field("web", "value")
    let digest = try #require(team.status(type, "web")?.status["secretMAC"]?.stringValue)
    // The Vault Secrets Operator decodes it when it gets the resource back.
    #expect(Base64.encode(try Base64.decode(digest)) == digest)
    // That of Coffer 0.4.0 has nothing between the request and the data.
    let earlier = String(digest.prefix(16) + digest.suffix(44))
    try team.cluster.patch(type, Self.name, ["status": ["secretMAC": .string(earlier)]], subresource: "status")
    team.simulation.changeLeader()
    team.simulation.run(.seconds(10))
    #expect(team.status(.secret, "web") == before)
    #expect(restarts == 0)

    try setHost("new")
    team.simulation.changeLeader()
    team.simulation.run(.seconds(10))
    #expect(team.field("web", "host") == "new")
    #expect(team.field("web", "value") == generated)
    #expect(restarts == 1)
  }

  @Test func aGeneratedValueThatPreventsTheEditIsKeptAndReported() throws {
    let type = try create("tools", "random", excludesRaw: true)
    let before = try #require(team.status(.secret, "web"))
    try setHost("new")
    #expect(team.status(type, "web")?.condition("Ready")?.message.contains("cannot be read again") == true)
    try setHost("old")
    #expect(team.status(type, "web")?.condition("Ready")?.status == .yes)
    #expect(team.status(.secret, "web") == before)
  }
}
