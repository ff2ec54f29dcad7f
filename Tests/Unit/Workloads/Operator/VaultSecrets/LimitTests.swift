import ClusterFixture
import JSONText
import KubernetesClient
import Primitives
import Reconciliation
import ResourceDefinitions
import Testing
import VaultSecrets

@Suite struct VaultSecretsLimitTests {
  private func isRefused(_ team: SimulatedTeam, _ spec: JSONObject, with text: String) throws -> Bool {
    team.vault.write("secret/data/shop/web", ["password": "first"])
    try team.createStaticSecret("web", spec: spec)
    team.simulation.run(.seconds(2))
    return team.field("web", "password") == nil && team.simulation.events.contains { $0.message.contains(text) }
  }

  @Test func theDefaultLoginKeepsToItsNamespaces() throws {
    let team = try SimulatedTeam()
    let auth: JSONObject = [
      "method": "kubernetes", "mount": "kubernetes", "kubernetes": ["role": "shop", "serviceAccount": "shop"],
      "allowedNamespaces": ["hr"],
    ]
    try team.create(.vaultAuth, "default", auth, namespace: "operator")
    #expect(try isRefused(team, ["vaultAuthRef": ""], with: "is not allowed"))
  }

  @Test func filtersHaveABudget() throws {
    let includes = JSONValue.strings([String](repeating: "(x)(y)(z)a{1000}", count: 300))
    let spec: JSONObject = ["destination": ["name": "web", "create": true, "transformation": ["includes": includes]]]
    #expect(try isRefused(SimulatedTeam(), spec, with: "too much work"))
  }
}
