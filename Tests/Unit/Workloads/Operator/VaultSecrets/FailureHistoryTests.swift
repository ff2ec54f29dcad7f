import ClusterFixture
import JSONText
import KubernetesClient
import Primitives
import Reconciliation
import ResourceDefinitions
import SampleFixture
import Testing
import VaultSecrets

/// Random histories of failures: conflicts, errors, late watches, lost leaders, sealed servers, ended tokens.
@Suite struct FailureHistoryTests {
  @Test(arguments: sampled(0..<15 as Range<UInt64>))
  func everythingEndsInSync(seed: UInt64) throws {
    let team = try SimulatedTeam(seed: seed)
    let simulation = team.simulation
    let names = ["a", "b", "c"]
    for name in names {
      try team.create(.deployment, name, ["template": ["metadata": [:]]])
      team.vault.write("secret/data/shop/\(name)", ["value": "0"])
      try team.createStaticSecret(name, restarting: name)
    }
    try team.create(
      .vaultDynamicSecret, "database",
      [
        "mount": "postgres", "path": "creds/shop", "vaultAuthRef": "shop", "renewalPercent": 67,
        "destination": ["name": "database", "create": true],
      ])

    var changes = 0
    simulation.failureRate = 80
    simulation.watchDelay = .seconds(30)
    simulation.run(.minutes(20)) {
      guard simulation.chance(60) else { return }
      switch simulation.below(6) {
      case 0: team.vault.isSealed.toggle()
      case 1: team.vault.isForbidden.toggle()
      case 2: team.vault.revokeTokens()
      case 3: simulation.changeLeader()
      case 4:
        let name = ObjectName(namespace: "shop", name: names[Int(simulation.below(3))])
        try? team.cluster.delete(.secret, name)
      default:
        changes += 1
        team.vault.write("secret/data/shop/\(names[Int(simulation.below(3))])", ["value": .string("\(changes)")])
      }
    }

    // Without failures, all is in sync soon.
    simulation.failureRate = 0
    simulation.watchDelay = .zero
    team.vault.isSealed = false
    team.vault.isForbidden = false
    simulation.run(.minutes(4))
    for name in names {
      #expect(team.field(name, "value") == team.vault.fields("secret/data/shop/\(name)")?["value"]?.stringValue)
      let object = try #require(team.status(.vaultStaticSecret, name))
      #expect(object.condition("Ready")?.status == .yes)
      #expect(object.condition("RolloutRestart")?.status != .unknown)
    }
    let username = try #require(team.field("database", "username"))
    #expect(team.vault.isValid(username: username, now: simulation.now))

    // And stays so: nothing restarts, nothing is written.
    let generations = try names.map { try #require(team.status(.deployment, $0)).generation }
    let versions = names.map { team.status(.secret, $0)?.resourceVersion }
    simulation.changeLeader()
    simulation.run(.minutes(5))
    #expect(try names.map { try #require(team.status(.deployment, $0)).generation } == generations)
    #expect(names.map { team.status(.secret, $0)?.resourceVersion } == versions)
    #expect(generations.reduce(0, +) <= Int64(names.count + changes))
  }
}
