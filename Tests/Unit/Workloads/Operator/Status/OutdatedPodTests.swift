import ClusterFixture
import JSONText
import KubernetesClient
import Primitives
import Reconciliation
import Testing
import WorkloadStatus

/// One rule for every kind of secret, and for the resources of both operators.
@Suite struct OutdatedPodTests {
  @Test(arguments: PodSite.Kind.allCases) func aPodIsOutdatedByAChangeAndDeadByAnEnd(kind: PodSite.Kind) throws {
    let site = try PodSite(kind)
    let first = try #require(site.value(site.key))
    try site.start("all")
    try site.start("one", taking: site.key)
    try site.start("other", taking: site.lastingKey)
    try site.change()
    try site.start("later")
    #expect(try site.outdated() == ["all", "one"])
    if ![.staticRole, .externalStaticRole].contains(kind) { #expect(try site.entry().state == .ready) }
    site.simulation.changeLeader()
    site.end(first)
    #expect(try site.dead() == ["all", "one"])
    #expect(try site.entry().state == .notReady)
    #expect(site.cluster.object(site.type, site.name)?.condition("Ready")?.status == .yes)
  }

  @Test(arguments: PodSite.Kind.allCases) func theRecordGoesWithItsPods(kind: PodSite.Kind) throws {
    let site = try PodSite(kind)
    try site.start("old")
    try site.change()
    let current = site.value(site.key)
    let record = try #require(site.cluster.object(site.type, site.name)?.annotations[ReplacedValues.annotation])
    #expect(!record.contains("first"))
    try site.remove("old")
    site.simulation.run(.minutes(2))
    #expect(site.cluster.object(site.type, site.name)?.annotations[ReplacedValues.annotation] == nil)
    #expect(site.value(site.key) == current)
  }

  @Test(arguments: [PodSite.Kind.version, .externalVersion])
  func onlyTheVersionThatAPodHasCounts(kind: PodSite.Kind) throws {
    let site = try PodSite(kind)
    try site.start("first")
    try site.change()
    try site.start("second")
    try site.change()
    site.simulation.vault.destroy("secret/data/shop/app", version: 2)
    site.simulation.run(.seconds(61))
    #expect(try site.outdated() == ["first", "second"])
    #expect(try site.dead() == ["second"])
  }

  @Test(arguments: [PodSite.Kind.version, .externalVersion])
  func neitherAnEqualVersionNorARepairIsAChange(kind: PodSite.Kind) throws {
    let site = try PodSite(kind)
    try site.start("old")
    site.simulation.vault.write("secret/data/shop/app", ["username": "shop", "password": "first"])
    site.simulation.run(.seconds(61))
    try site.cluster.patch(.secret, site.name, ["data": ["password": "b3RoZXI="]])
    site.simulation.run(.seconds(5))
    site.simulation.changeLeader()
    site.simulation.run(.seconds(61))
    #expect(site.value("password") == "first")
    #expect(try site.outdated() == [])
  }

  @Test func filesCountByTheirKeysAndAFinishedInitContainerIsNeverDead() throws {
    let site = try PodSite(.staticRole)
    func start(_ pod: String, mount: JSONObject, items: JSONValue = [], isInit: Bool = false, phase: String = "Running")
      throws
    {
      var mount = mount
      mount["name"] = "a"
      let state: JSONValue = [
        isInit ? "terminated" : "running": ["startedAt": .string(site.simulation.now.rfc3339), "exitCode": 0]
      ]
      try site.start(
        pod,
        spec: [
          isInit ? "initContainers" : "containers": [["name": "web", "volumeMounts": [.object(mount)]]],
          "volumes": [["name": "a", "secret": ["secretName": "app", "items": items]]],
        ],
        status: [
          "phase": .string(phase),
          isInit ? "initContainerStatuses" : "containerStatuses": [["name": "web", "state": state]],
        ])
    }
    let renamed: JSONValue = [["key": "password", "path": "db/secret"], ["key": "username", "path": "user"]]
    try start("password", mount: ["subPath": "password"])
    try start("username", mount: ["subPath": "username"])
    try start("folder", mount: ["subPath": "db"], items: renamed)
    try start("user", mount: ["subPath": "user"], items: renamed)
    try start("init", mount: [:], isInit: true)
    try start("finished", mount: ["subPath": "password"], phase: "Succeeded")
    try site.change()
    #expect(try site.outdated() == ["folder", "init", "password"])
    #expect(try site.dead() == ["folder", "password"])
  }

  @Test func aRolloutGetsMinutesBeforeADeadPodIsAProblem() throws {
    let site = try PodSite(.staticRole)
    var observer = DeliveryObserver()
    func problems() throws -> Int {
      try observer.observe(site.cluster, ownNamespace: "coffer", now: site.simulation.now).withDeadCredentials.count
    }
    try site.start("web-1", owner: "Deployment/web")
    try site.change()
    site.simulation.run(.minutes(2))
    #expect(try problems() == 0)
    try site.change()
    site.simulation.run(.minutes(1))
    #expect(try problems() == 1)
  }

  @Test func aRecordOfLeasesWithoutKeysNamesOnlyDeadPods() throws {
    let site = try PodSite(.lease)
    let began = site.simulation.now
    try site.start("old")
    let now = site.simulation.now
    let record = JSONText(
      [
        [
          "lease": "", "from": .string(began.rfc3339), "replaced": .string(now.rfc3339),
          "end": .string((now + .minutes(5)).rfc3339),
        ]
      ] as JSONValue)
    try site.annotate("coffer.dev/replaced-leases", .string(record.string))
    #expect(try site.outdated() == [])
    site.simulation.run(.minutes(5))
    #expect(try site.dead() == ["old"])
  }
}
