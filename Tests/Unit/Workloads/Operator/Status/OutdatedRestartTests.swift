import ClusterFixture
import JSONText
import KubernetesClient
import Primitives
import Reconciliation
import Testing
import WorkloadStatus

/// Restarts by the annotation, and the eviction of pods that hold up a StatefulSet.
@Suite struct OutdatedRestartTests {
  private func site(_ kind: PodSite.Kind) throws -> PodSite {
    let site = try PodSite(kind)
    try site.annotate(RolloutRestart.annotation, "true")
    return site
  }

  @Test(arguments: PodSite.Kind.allCases) func theAnnotationReplacesNoValue(kind: PodSite.Kind) throws {
    let site = try PodSite(kind)
    let value = site.value(site.key)
    for setting: JSONValue in ["true", "false", .null] { try site.annotate(RolloutRestart.annotation, setting) }
    #expect(site.value(site.key) == value)
  }

  @Test(arguments: PodSite.Kind.allCases) func tenChangesRestartTenTimes(kind: PodSite.Kind) throws {
    let site = try site(kind)
    var observer = DeliveryObserver()
    try site.add(.deployment, "web")
    try site.start("web-0", owner: "Deployment/web")
    for round in Int64(1)...10 {
      try site.change()
      site.simulation.run(.seconds(90))
      #expect(site.restarts(.deployment, "web") == round)
      #expect(site.restartMessage.contains("restarting since"))
      let report = try observer.observe(site.cluster, ownNamespace: "coffer", now: site.simulation.now)
      #expect(report.withDeadCredentials.isEmpty && report.unrestarted.isEmpty)
      try site.start("web-\(round)", owner: "Deployment/web")
      try site.remove("web-\(round - 1)")
      site.simulation.run(.seconds(11))
      #expect(site.restartMessage.contains("restarted at"))
    }
  }

  @Test(arguments: [PodSite.Kind.version, .externalVersion]) func othersAreOnlyNamed(kind: PodSite.Kind) throws {
    let site = try site(kind)
    try site.add(.deployment, "owned", metadata: ["ownerReferences": [["controller": true, "kind": "A", "name": "a"]]])
    try site.add(.deployment, "reloaded", metadata: ["annotations": ["reloader.stakater.com/auto": "true"]])
    try site.add(.deployment, "unchanged")
    try site.add(.statefulSet, "coffer")
    try site.start("bare")
    try site.start("job", owner: "Job/job")
    for name in ["owned", "reloaded"] { try site.start(name, owner: "Deployment/" + name) }
    try site.start("unchanged", taking: site.lastingKey, owner: "Deployment/unchanged")
    try site.start("server", owner: "StatefulSet/coffer")
    let labels: JSONValue = ["labels": ["component": "server", "vault-sealed": "false"]]
    try site.cluster.patch(.pod, ObjectName(namespace: "shop", name: "server"), ["metadata": labels])
    try site.change()
    site.simulation.run(.minutes(3))
    #expect(try site.outdated() == ["bare", "job", "owned", "reloaded", "server"])
    #expect((site.cluster.objects(.deployment) + site.cluster.objects(.statefulSet)).allSatisfy { $0.generation == 1 })
  }

  @Test(arguments: [PodSite.Kind.version, .externalVersion])
  func nothingRestartsUntilTheAnnotationIsThere(kind: PodSite.Kind) throws {
    let site = try PodSite(kind)
    try site.add(.daemonSet, "web")
    try site.start("web-a", owner: "DaemonSet/web")
    try site.change()
    site.simulation.run(.minutes(5))
    #expect(site.restarts(.daemonSet, "web") == 0)
    try site.annotate(RolloutRestart.annotation, "yes")
    #expect(try site.entry().cause.contains("must be"))
    try site.annotate(RolloutRestart.annotation, "true")
    site.simulation.changeLeader()
    site.simulation.run(.minutes(30))
    #expect(site.restarts(.daemonSet, "web") == 1)
  }

  @Test func withoutTheRightToListPodsTheRestartFails() throws {
    let site = try site(.version)
    site.simulation.failure = { if case .listConsumers = $0 { KubernetesError(status: 403, "forbidden") } else { nil } }
    try site.change()
    #expect(try site.entry().restartFailure?.contains("may not list pods") == true)
  }

  // MARK: Evictions

  private func stuckSet(_ kind: PodSite.Kind = .staticRole, strategy: JSONValue = [:]) throws -> PodSite {
    let site = try site(kind)
    try site.add(.statefulSet, "db", spec: ["updateStrategy": strategy])
    for number in [10, 2, 1] { try site.start("db-\(number)", owner: "StatefulSet/db", isReady: false) }
    try site.start("db-0", owner: "StatefulSet/db")
    return site
  }

  @Test(arguments: [PodSite.Kind.staticRole, .externalStaticRole])
  func unreadyDeadPodsAreEvictedInTheirOrder(kind: PodSite.Kind) throws {
    let site = try stuckSet(kind)
    try site.change()
    site.simulation.run(.minutes(1))
    #expect(site.pods == ["db-0", "db-10", "db-2"])
    site.simulation.changeLeader()
    try site.start("db-1", owner: "StatefulSet/db", isReady: false)
    site.simulation.run(.minutes(1))
    #expect(site.pods == ["db-0", "db-1", "db-10", "db-2"])
    let ready: JSONValue = ["conditions": [["type": "Ready", "status": "True"]]]
    try site.cluster.patch(.pod, ObjectName(namespace: "shop", name: "db-1"), ["status": ready], subresource: "status")
    site.simulation.run(.seconds(11))
    #expect(site.pods == ["db-0", "db-1", "db-10"])
    site.simulation.run(.minutes(6))
    #expect(site.pods == ["db-0", "db-1"])
    #expect(site.restarts(.statefulSet, "db") == 1)
  }

  @Test(
    arguments: [
      (["type": "OnDelete"], ["db-0", "db-1", "db-10", "db-2"]),
      (["rollingUpdate": ["partition": 3]], ["db-0", "db-1", "db-2"]),
    ] as [(JSONValue, [String])])
  func theStrategyIsRespected(strategy: JSONValue, staying: [String]) throws {
    let site = try stuckSet(strategy: strategy)
    try site.change()
    site.simulation.run(.minutes(20))
    #expect(site.pods == staying)
  }

  @Test func aPodStaysWhileItsValueWorksOrTheSecretsDoesNot() throws {
    let site = try stuckSet(.lease)
    let first = try #require(site.value(site.key))
    try site.change()
    site.simulation.run(.minutes(5))
    #expect(site.pods.count == 4)
    site.simulation.vault.isSealed = true
    site.simulation.run(.hours(25))
    #expect(try site.dead().count == 4)
    site.simulation.vault.isSealed = false
    site.end(first)
    #expect(site.pods == ["db-0", "db-10", "db-2"])
  }

  @Test func aDisruptionBudgetIsNamedAndTriedAgain() throws {
    let site = try stuckSet()
    site.simulation.failure = { if case .evict = $0 { KubernetesError(status: 429, "the budget") } else { nil } }
    try site.change()
    site.simulation.run(.minutes(1))
    #expect(site.pods.count == 4)
    #expect(site.restartMessage.contains("unhealthyPodEvictionPolicy: AlwaysAllow"))
    #expect(try site.entry().cause.contains("unhealthyPodEvictionPolicy: AlwaysAllow"))
    site.simulation.failure = { _ in nil }
    site.simulation.run(.seconds(11))
    #expect(site.pods == ["db-0", "db-10", "db-2"])
  }
}
