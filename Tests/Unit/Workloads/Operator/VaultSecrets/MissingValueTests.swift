import JSONText
import KubernetesClient
import Primitives
import ResourceDefinitions
import Testing
import VaultSecrets

@Suite struct MissingValueTests {
  private func destination(_ name: String, _ text: String) -> JSONValue {
    ["name": .string(name), "create": true, "transformation": ["templates": ["url": ["text": .string(text)]]]]
  }

  private func createLogin(_ team: SimulatedTeam, _ text: String) throws {
    try team.create(
      .vaultDynamicSecret, "database",
      ["mount": "postgres", "path": "creds/shop", "vaultAuthRef": "shop", "destination": destination("database", text)])
  }

  /// As another operator leaves it.
  private func plant(_ url: String, in secret: String, _ team: SimulatedTeam) throws {
    let name = ObjectName(namespace: SimulatedTeam.namespace, name: secret)
    try team.cluster.patch(.secret, name, ["data": ["url": .string(Base64.encode(Array(url.utf8)))]])
  }

  @Test(arguments: [
    ".Secrets.password", ".Secrets.password | urlquery", #"printf "%s" .Secrets.password | b64enc"#,
    ".Secrets.password | quote", "squote .Secrets.password", ".Secrets.password | quote | b64enc",
  ])
  func aLostFieldLeavesTheSecretAsItIs(action: String) throws {
    let team = try SimulatedTeam()
    team.vault.write("secret/data/shop/web", ["password": "first"])
    try team.createStaticSecret("web", spec: ["destination": destination("web", "{{ \(action) }}")])
    team.simulation.run(.seconds(2))
    let good = try #require(team.field("web", "url"))
    team.vault.write("secret/data/shop/web", ["passwd": "second"])
    team.simulation.run(.seconds(40))
    #expect(team.field("web", "url") == good)
    let ready = try #require(team.status(.vaultStaticSecret, "web")?.condition("Ready"))
    #expect(ready.status == .no && ready.message.contains(".Secrets.password"))
    team.vault.write("secret/data/shop/web", ["password": "third"])
    team.simulation.run(.minutes(10))
    #expect(team.field("web", "password") == "third")
  }

  @Test func anOptionalFieldIsNoError() throws {
    let team = try SimulatedTeam()
    team.vault.write("secret/data/shop/web", ["password": "first"])
    let text = #"{{ if .Secrets.a }}a{{ end }}{{ or .Secrets.b "b" }}{{ .Secrets.c | default "c" }}"#
    try team.createStaticSecret("web", spec: ["destination": destination("web", text)])
    team.simulation.run(.seconds(2))
    #expect(team.field("web", "url") == "bc")
  }

  @Test func aQuotedFieldThatWasAlwaysMissingHoldsUpNoPassword() throws {
    let team = try SimulatedTeam()
    team.vault.write("secret/data/shop/web", ["password": "first", "unused": "a"])
    let text = "{{ .Secrets.password | quote }}{{ .Secrets.unused | quote }}"
    try team.createStaticSecret("web", spec: ["destination": destination("web", text)])
    team.simulation.run(.seconds(2))
    team.vault.write("secret/data/shop/web", ["password": "second"])
    try plant(#""first""#, in: "web", team)
    team.simulation.run(.seconds(40))
    #expect(team.field("web", "url") == #""second""#)
  }

  @Test func aFirstLoginWithAGapIsRevoked() throws {
    let team = try SimulatedTeam()
    try createLogin(team, "{{ .Secrets.pasword }}")
    team.simulation.run(.seconds(5))
    #expect(team.field("database", "url") == nil)
    #expect(team.vault.activeLeases(now: team.simulation.now) == 0)
  }

  @Test(arguments: [("{{ .Secrets.unused }}", true), ("{{ .Secrets.unused }} {{ .Secrets.pasword }}", false)])
  func aNewLoginMayHaveTheGapOfTheLastOne(text: String, isDelivered: Bool) throws {
    let team = try SimulatedTeam()
    try createLogin(team, "{{ .Secrets.username }}")
    team.simulation.run(.seconds(5))
    let first = try #require(team.field("database", "username"))
    try team.cluster.patch(
      .vaultDynamicSecret, ObjectName(namespace: SimulatedTeam.namespace, name: "database"),
      ["spec": ["destination": destination("database", "{{ .Secrets.username }} " + text)]])
    try plant("\(first) <no value>", in: "database", team)
    team.simulation.run(.seconds(10))
    let username = try #require(team.field("database", "username"))
    #expect((username != first) == isDelivered)
    #expect(team.field("database", "url") == "\(username) <no value>")
    #expect(team.vault.isValid(username: username, now: team.simulation.now))
  }
}
