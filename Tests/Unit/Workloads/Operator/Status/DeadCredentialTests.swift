import ClusterFixture
import JSONText
import KubernetesClient
import Primitives
import Reconciliation
import ResourceDefinitions
import Testing
import WorkloadStatus

/// The operator replaces leases in a simulation, and the status says which pods have one that has ended.
@Suite struct DeadCredentialTests {
  enum Kind: CaseIterable { case vaultDynamicSecret, externalSecret }

  private static let fromVariables = #""containers": [{"name": "web", "envFrom": [{"secretRef": {"name": "login"}}]}]"#

  private struct Site {
    let simulation: OperatorSimulation
    let type: ResourceType
    var cluster: SimulatedCluster { simulation.cluster }
    let name = ObjectName(namespace: "shop", name: "login")

    /// The Secret `login` has a lease of five minutes.
    init(_ kind: Kind) throws {
      switch kind {
      case .vaultDynamicSecret:
        let team = try SimulatedTeam(leaseDuration: 300)
        let destination: JSONValue = ["name": "login", "create": true]
        try team.create(
          .vaultDynamicSecret, "login",
          ["mount": "postgres", "path": "creds/shop", "vaultAuthRef": "shop", "destination": destination])
        (simulation, type) = (team.simulation, .vaultDynamicSecret)
      case .externalSecret:
        let shop = try SimulatedShop(leaseDuration: 300)
        try shop.create(
          .dynamicSecretGenerator, "login",
          #"""
          {"path": "postgres/creds/shop", "provider": {"server": "https://vault", "auth": {"kubernetes": {
            "role": "shop", "serviceAccountRef": {"name": "shop"}}}}}
          """#)
        try shop.create(
          .externalSecret, "login",
          #"{"dataFrom": [{"sourceRef": {"generatorRef": {"kind": "VaultDynamicSecret", "name": "login"}}}]}"#)
        (simulation, type) = (shop.simulation, .externalSecret)
      }
      try cluster.patch(type, name, ["metadata": ["creationTimestamp": .string(simulation.now.rfc3339)]])
      simulation.run(.seconds(5))
    }

    func start(_ pod: String, _ spec: String = fromVariables, metadata: JSONObject = [:], ago: Int64 = 0) throws {
      var object = KubernetesObject(.pod, ObjectName(namespace: "shop", name: pod))
      object["spec"] = .object(parsed("{\(spec)}"))
      for member in metadata.members { object.metadata[member.name] = member.value }
      try cluster.create(.pod, object)
      let state: JSONValue = ["running": ["startedAt": .string((simulation.now - .seconds(ago)).rfc3339)]]
      let status: JSONValue = ["containerStatuses": [["name": "web", "state": state]]]
      try cluster.patch(.pod, object.name, ["status": status], subresource: "status")
      simulation.run(.seconds(2))
    }

    /// The one in the Secret. The simulated server gives a lease the number of its user.
    var lease: String {
      let user = cluster.object(.secret, name)?["data"]?["username"]?.stringValue.flatMap { try? Base64.decode($0) }
      return "postgres/creds/shop/" + String(decoding: (user ?? []).dropFirst(2), as: UTF8.self)
    }

    func replace() throws {
      try cluster.patch(type, name, ["metadata": ["annotations": ["force-sync": .string(simulation.now.rfc3339)]]])
      simulation.run(.seconds(5))
    }

    func entry(_ api: (any KubernetesAPI)? = nil) throws -> StatusEntry {
      let status = try ClusterWorkloads(api ?? cluster, namespace: "shop", now: simulation.now)
      return try #require(status.entries.first { $0.target == "login" })
    }

    func deadPods() throws -> [String] { try entry().deadPods.map(\.pod.name.name) }
  }

  @Test(arguments: Kind.allCases) func aPodIsNamedOnceItsReplacedLeaseHasEnded(kind: Kind) throws {
    let site = try Site(kind)
    try site.start("old", metadata: ["ownerReferences": [["controller": true, "kind": "StatefulSet", "name": "web"]]])
    try site.replace()
    try site.start("new")
    site.simulation.run(.seconds(100))
    #expect(try site.entry().state == .ready)
    site.simulation.changeLeader()
    site.simulation.run(.seconds(190))
    let entry = try site.entry()
    #expect(entry.state == .notReady)
    #expect(entry.deadPods.map(\.command) == ["kubectl -n shop delete pod old"])
    #expect(site.cluster.object(site.type, site.name)?.condition("Ready")?.status == .yes)
    try site.cluster.delete(.pod, ObjectName(namespace: "shop", name: "old"))
    #expect(try site.entry().state == .ready)
  }

  @Test(arguments: Kind.allCases) func aRevocationEndsALeaseEarly(kind: Kind) throws {
    let site = try Site(kind)
    try site.start("first")
    site.simulation.vault.revoke(site.lease)
    site.simulation.run(.seconds(61))
    #expect(try site.deadPods() == ["first"])
    try site.start("second")
    site.simulation.vault.revoke(site.lease)
    site.simulation.run(.seconds(61))
    #expect(try site.deadPods() == ["first", "second"])
  }

  @Test(arguments: Kind.allCases) func soDoesOneAfterTheReplacement(kind: Kind) throws {
    let site = try Site(kind)
    try site.start("first")
    try site.replace()
    try site.start("second")
    let lease = site.lease
    try site.replace()
    site.simulation.vault.revoke(lease)
    site.simulation.run(.seconds(61))
    #expect(try site.deadPods() == ["second"])
  }

  @Test func inTheSecondOfAReplacementOnlyANewPodHasTheNewLease() throws {
    let site = try Site(.vaultDynamicSecret)
    site.simulation.vault.revoke(site.lease)
    site.simulation.changeLeader()
    let second = JSONValue.string(site.simulation.now.rfc3339)
    try site.start("restarted")
    try site.start("created", metadata: ["creationTimestamp": second], ago: 2)
    #expect(try site.deadPods() == ["restarted"])
  }

  @Test func aRecordThatCannotBeWrittenIsWrittenLater() throws {
    let site = try Site(.vaultDynamicSecret)
    try site.start("old")
    site.simulation.failure = { action in
      guard case .patch(.vaultDynamicSecret, _, _, "") = action else { return nil }
      return KubernetesError(status: 500, "a failure")
    }
    site.simulation.vault.revoke(site.lease)
    site.simulation.run(.seconds(61))
    #expect(try site.entry().state == .ready)
    site.simulation.failure = { _ in nil }
    site.simulation.run(.seconds(11))
    #expect(try site.deadPods() == ["old"])
  }

  @Test func onlyWhatAContainerTakesAtItsStartCounts() throws {
    let site = try Site(.vaultDynamicSecret)
    func mounted(_ mount: String, _ source: String = #""secret": {"secretName": "login"}"#) -> String {
      #""containers": [{"name": "web", "volumeMounts": [{"name": "a"\#(mount)}]}], "volumes": [{"name": "a", \#(source)}]"#
    }
    let variable = #"[{"name": "web", "env": [{"valueFrom": {"secretKeyRef": {"name": "login"}}}]}]"#
    try site.start("variable", #""containers": \#(variable)"#)
    try site.start("sidecar", #""initContainers": \#(variable)"#)
    try site.start("sub-path", mounted(#", "subPath": "username""#))
    try site.start(
      "projected", mounted(#", "subPathExpr": "$(A)""#, #""projected": {"sources": [{"secret": {"name": "login"}}]}"#))
    try site.start("updated-file", mounted(""))
    try site.start("other-secret", mounted(#", "subPath": "a""#, #""secret": {"secretName": "other"}"#))
    try site.start("not-running", Self.fromVariables.replacing("web", with: "setup"))
    try site.start("ending", metadata: ["deletionTimestamp": .string(site.simulation.now.rfc3339)])
    try site.start("older-than-the-resource", ago: 3600)
    site.simulation.vault.revoke(site.lease)
    site.simulation.run(.seconds(61))
    let restarted: JSONValue = ["vso.secrets.hashicorp.com/restartedAt": .string(site.simulation.now.rfc3339)]
    try site.start("slow-clock", metadata: ["annotations": restarted], ago: 70)
    #expect(try site.deadPods() == ["projected", "sidecar", "sub-path", "variable"])
    #expect(try site.entry().deadPods.allSatisfy { $0.command.contains("replace --force") })
  }

  @Test(arguments: [
    "", "{", "[1]",
    #"[{"from": "2027-02-01T00:00:00Z", "replaced": "2020-01-01T00:00:00Z", "end": "2020-01-01T00:00:00Z"}]"#,
  ])
  func withoutARecordNothingIsReported(annotation: String) throws {
    let site = try Site(.vaultDynamicSecret)
    try site.start("old")
    site.simulation.vault.revoke(site.lease)
    site.simulation.run(.seconds(61))
    try site.cluster.patch(
      site.type, site.name, ["metadata": ["annotations": [ReplacedValues.annotation: .string(annotation)]]])
    #expect(try site.entry().state == .ready)
  }

  @Test func withoutTheRightToListPodsTheStateIsUnknown() throws {
    let site = try Site(.vaultDynamicSecret)
    let api = ModelAPIServer(site.cluster, .seeded(1))
    api.refusesPods = true
    #expect(try site.entry(api).state == .ready)
    site.simulation.vault.revoke(site.lease)
    site.simulation.run(.seconds(90))
    #expect(try site.entry(api).state == .unknown)
    var observer = DeliveryObserver()
    #expect(try !observer.observe(api, ownNamespace: "coffer", now: site.simulation.now).knowsPods)
  }

  @Test func theObserverGivesARestartTimeAndThenListsPodsOnlyWhileItMust() throws {
    let site = try Site(.vaultDynamicSecret)
    let api = ModelAPIServer(site.cluster, .seeded(1))
    var observer = DeliveryObserver()
    func observe() throws -> DeliveryReport {
      try observer.observe(api, ownNamespace: "coffer", now: site.simulation.now)
    }
    try site.start("old")
    site.simulation.vault.revoke(site.lease)
    site.simulation.changeLeader()
    site.simulation.run(.seconds(5))
    #expect(try observe().withDeadCredentials.isEmpty)
    site.simulation.run(.seconds(15))
    for _ in 0..<2 { #expect(try observe().withDeadCredentials.flatMap(\.deadPods).map(\.pod.name.name) == ["old"]) }
    #expect(try observe().failing.isEmpty)
    try site.cluster.delete(.pod, ObjectName(namespace: "shop", name: "old"))
    #expect(try observe().withDeadCredentials.isEmpty)
    api.refusesPods = true
    #expect(try observe().knowsPods)
  }

  @Test(arguments: Kind.allCases) func aWrongTargetIsReportedAtOnceAndItsCorrectionRestarts(kind: Kind) throws {
    let site = try Site(kind)
    func target(_ kind: String) throws {
      let change: JSONObject =
        site.type == .externalSecret
        ? ["metadata": ["annotations": ["coffer.dev/rollout-restart-targets": .string("\(kind)/web")]]]
        : ["spec": ["rolloutRestartTargets": [["kind": .string(kind), "name": "web"]]]]
      try site.cluster.patch(site.type, site.name, change)
      site.simulation.run(.seconds(5))
    }
    try site.cluster.add(.statefulSet, "web", ["template": ["metadata": [:]]])
    try target("Deployment")
    #expect(try site.entry().state == .ready)
    #expect(try site.entry().cause.contains("Deployment/web does not exist"))
    try site.replace()
    #expect(try site.entry().state == .notReady)
    #expect(try site.entry().cause.contains("Deployment web: not found"))
    var observer = DeliveryObserver()
    #expect(try observer.observe(site.cluster, ownNamespace: "coffer", now: site.simulation.now).unrestarted.count == 1)
    try target("StatefulSet")
    site.simulation.run(.minutes(2))
    #expect(site.cluster.objects(.statefulSet).map(\.generation) == [2])
    #expect(try site.entry().state == .ready)
    #expect(try site.entry().cause == "")
  }

  @Test func aTargetThatIsCreatedLaterEndsTheFailureWithoutARestart() throws {
    let site = try Site(.vaultDynamicSecret)
    try site.cluster.patch(
      site.type, site.name, ["spec": ["rolloutRestartTargets": [["kind": "Deployment", "name": "web"]]]])
    site.simulation.run(.seconds(5))
    try site.replace()
    #expect(try site.entry().restartFailure != nil)
    var workload = KubernetesObject(.deployment, ObjectName(namespace: "shop", name: "web"))
    workload.metadata["creationTimestamp"] = .string(site.simulation.now.rfc3339)
    workload["spec"] = ["paused": true]
    try site.cluster.create(.deployment, workload)
    site.simulation.run(.seconds(61))
    #expect(try site.entry().state == .ready)
    #expect(site.cluster.objects(.deployment).map(\.generation) == [1])
    try site.replace()
    #expect(try site.entry().cause.contains("the rollout is paused"))
  }
}
