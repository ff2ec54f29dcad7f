import ClusterFixture
import JSONText
import KubernetesClient
import Primitives
import Reconciliation
import ResourceDefinitions
import Testing

/// A backup tool brings resources and Secrets back with new uids, and without owner references.
@Suite struct RestoredResourceTests {
  private let team: SimulatedTeam

  init() throws {
    team = try SimulatedTeam()
    team.vault.write("secret/data/shop/web", ["password": "first"])
  }

  private func restore(_ type: ResourceType) throws {
    team.simulation.run(.seconds(2))
    let resource = try #require(team.status(type, "web"))
    var secret = try #require(team.status(.secret, "web"))
    try team.cluster.delete(type, resource.name)
    team.simulation.run(.seconds(2))
    secret.metadata["ownerReferences"] = nil
    try team.cluster.create(.secret, secret)
    try team.create(type, "web", resource.spec)
    team.simulation.run(.seconds(2))
    #expect(team.status(type, "web")?.condition("Ready")?.status == .yes)
    #expect(team.status(.secret, "web")?.owners.first?["uid"]?.stringValue == team.status(type, "web")?.uid)
  }

  @Test func aStoredSecretFollowsAgain() throws {
    try team.createStaticSecret("web")
    try restore(.vaultStaticSecret)
    team.vault.write("secret/data/shop/web", ["password": "second"])
    team.simulation.run(.minutes(1))
    #expect(team.field("web", "password") == "second")
  }

  @Test func aGeneratedValueStays() throws {
    try team.create(
      .vaultDynamicSecret, "web",
      ["mount": "tools", "path": "random", "vaultAuthRef": "shop", "destination": ["name": "web", "create": true]])
    team.simulation.run(.seconds(2))
    let value = try #require(team.field("web", "value"))
    try restore(.vaultDynamicSecret)
    #expect(team.field("web", "value") == value)
  }
}
