import ClusterFixture
import JSONText
import KubernetesClient
import Primitives
import SealAPI
import SecretMemory
import ServerLogging
import Testing

@testable import SelfInitialization

private struct Crash: Error {}

/// Ends the process at one of the moments before and after each change.
private final class Fuse: Sendable {
  private let left = Locked<Int?>(nil)

  func set(_ moments: Int?) { left.withLock { $0 = moments } }

  func around(_ change: () throws -> Void) throws {
    try pass()
    try change()
    try pass()
  }

  private func pass() throws {
    let isOver = left.withLock { left in
      left = left.map { $0 - 1 }
      return left == -1
    }
    if isOver { throw Crash() }
  }
}

/// A namespace, and the volume of one node.
private final class World: BootstrapNode {
  struct State {
    var hasData = false
    var claim: Claim?
    var peers = PeerSurvey.allEmpty
    var hasValidFiles = true
    var initializations = 0
    var restores = 0
    /// Nil if the bucket does not respond.
    var earlierClusters: EarlierClusters? = EarlierClusters()
  }

  struct FusedPermission: Permission {
    let inner: ConfigMapPermission
    let fuse: Fuse
    var name: String { inner.name }
    var renewal: String { inner.renewal }
    func state() throws -> PermissionState { try inner.state() }
    func take(_ claim: Claim) throws { try fuse.around { try inner.take(claim) } }
    func spend() throws { try fuse.around { try inner.spend() } }
  }

  struct FusedKeys: SealKeyStore {
    let inner: SealKeySecret
    let fuse: Fuse
    var name: String { inner.name }
    func state() throws -> SealKeyState { try inner.state() }
    func generate(_ claim: Claim) throws { try fuse.around { try inner.generate(claim) } }
  }

  struct Recovery: DisasterRecovery {
    let world: World
    let request: String

    func earlierClusters() throws -> EarlierClusters {
      try world.state.withLock { $0.earlierClusters } ?? { throw Crash() }()
    }
    func takePermissionAgain(_ claim: Claim) throws { try world.fuse.around { try world.permission.takeAgain(claim) } }

    func restore() throws {
      try world.fuse.around { world.state.withLock { ($0.hasData, $0.restores) = (true, $0.restores + 1) } }
    }
  }

  static let record = ObjectName(namespace: "coffer", name: "initialized")
  static let secret = ObjectName(namespace: "coffer", name: "seal-key")

  let cluster = SimulatedCluster()
  let fuse = Fuse()
  let state = Locked(State())
  private let random = RandomSource.seeded(1)

  var permission: ConfigMapPermission { ConfigMapPermission(cluster, Self.record) }
  var keys: SealKeySecret { SealKeySecret(cluster, Self.secret, key: "key", random: random) }
  var initializations: Int { state.withLock { $0.initializations } }
  var isUntouched: Bool { cluster.objects(.secret).isEmpty && cluster.objects(.configMap).isEmpty }

  func loseVolume() { state.withLock { ($0.hasData, $0.claim) = (false, nil) } }

  @discardableResult
  func start(as name: String = "coffer-0", restores: Bool = false, generates: Bool = true, anew: String? = nil) throws
    -> Bootstrapper.Progress
  {
    try Bootstrapper(
      Bootstrapper.Role(ownName: name, designatedNode: "coffer-0", restores: restores), node: self,
      permission: FusedPermission(inner: permission, fuse: fuse),
      keys: generates ? FusedKeys(inner: keys, fuse: fuse) : nil,
      recovery: anew.map { Recovery(world: self, request: $0) }, random: random, log: LogSink.silent.logger("test")
    ).advance()
  }

  func crash(at moment: Int) {
    fuse.set(moment)
    #expect(throws: Crash.self) { try start() }
    fuse.set(nil)
  }

  func hasData() -> Bool { state.withLock { $0.hasData } }
  func claim() -> Claim? { state.withLock { $0.claim } }
  func setClaim(_ claim: Claim?) throws { try fuse.around { state.withLock { $0.claim = claim } } }
  func checkFiles() throws { if !state.withLock({ $0.hasValidFiles }) { throw Crash() } }
  func survey() -> PeerSurvey { state.withLock { $0.peers } }

  func initialize() throws {
    try fuse.around {
      _ = try keys.contents()
      state.withLock { ($0.hasData, $0.initializations) = (true, $0.initializations + 1) }
    }
  }
}

extension Bootstrapper.Progress {
  fileprivate func waits(_ text: String) -> Bool {
    if case .waiting(let reason) = self { reason.contains(text) } else { false }
  }
}

/// Before and after the claim, the key, the permission, the data, the end of the claim, and the end of the permission.
private let moments = 0..<12

@Suite struct BootstrapperTests {
  private let world = World()

  @Test func designatedNodeFoundsTheCluster() throws {
    world.fuse.set(moments.count)
    #expect(try world.start() == .done)
    #expect(world.initializations == 1 && world.claim() == nil)
    #expect(try world.permission.state() == .spent)
    #expect(try world.keys.contents().count == 44)
    for object in world.cluster.objects(.secret) + world.cluster.objects(.configMap) {
      #expect(object.owners.isEmpty && object.labels == ["app.kubernetes.io/managed-by": "coffer"])
    }
  }

  @Test(arguments: moments) func interruptedStartContinuesWithTheSameKey(moment: Int) throws {
    world.crash(at: moment)
    let key = try? world.keys.contents()
    #expect(try world.start() == .done)
    #expect(world.initializations == 1 && world.claim() == nil)
    #expect(try world.permission.state() == .spent)
    if let key { #expect(try world.keys.contents() == key) }
  }

  @Test(arguments: moments, [true, false])
  func lostVolumeNeverLeadsToASecondClusterOrKey(moment: Int, losesKey: Bool) throws {
    world.crash(at: moment)
    let (wasTaken, before) = (try world.permission.state() != .unused, world.initializations)
    world.loseVolume()
    if losesKey { try world.cluster.delete(.secret, World.secret) }
    let progress = try world.start()
    #expect(world.initializations <= 1)
    guard wasTaken else { return }
    #expect(progress.waits("-restore") && progress.waits("delete the ConfigMap coffer/initialized"))
    #expect(world.initializations == before)
    #expect(world.cluster.objects(.secret).isEmpty == losesKey)
  }

  @Test func copyOfTheVolumeFromTheFirstStartCannotFoundAgain() throws {
    world.crash(at: 5)
    let copy = world.claim()
    try world.start()
    world.state.withLock { ($0.hasData, $0.claim) = (false, copy) }
    #expect(try world.start().waits("no permission"))
    #expect(world.initializations == 1)
  }

  @Test func keyThatIsDeletedAfterThePermissionWasTakenIsNotReplaced() throws {
    world.crash(at: 5)
    try world.cluster.delete(.secret, World.secret)
    #expect(try world.start().waits("no second key"))
    #expect(world.cluster.objects(.secret).isEmpty && world.initializations == 0)
  }

  @Test func onlyOneClaimTakesThePermission() throws {
    try world.permission.take(Claim("first"))
    try world.permission.take(Claim("second"))
    #expect(try world.permission.state() == .claimed(Claim("first")))
    #expect(try world.start().waits("another volume"))
  }

  @Test func otherNodesChangeNothing() throws {
    #expect(try world.start(as: "coffer-1").waits("join the node coffer-0"))
    #expect(world.isUntouched && world.claim() == nil)
  }

  @Test(arguments: [PeerSurvey.hasData(address: "http://b"), .silent(addresses: ["http://b"])])
  func everyPeerMustSayThatItIsEmpty(survey: PeerSurvey) throws {
    world.state.withLock { $0.peers = survey }
    #expect(try world.start().waits("http://b"))
    #expect(world.isUntouched && world.initializations == 0)
  }

  @Test func mistakeInTheFilesKeepsThePermission() throws {
    world.state.withLock { $0.hasValidFiles = false }
    #expect(throws: Crash.self) { try world.start() }
    #expect(world.isUntouched)
  }

  @Test(arguments: ["coffer-0", "coffer-2"]) func existingClusterSpendsThePermissionAndGetsNoKey(name: String) throws {
    world.state.withLock { $0.hasData = true }
    #expect(try world.start(as: name) == .done)
    #expect(try world.permission.state() == .spent)
    #expect(world.cluster.objects(.secret).isEmpty && world.initializations == 0)
  }

  @Test func restoreNeitherInitialisesNorGeneratesAKey() throws {
    #expect(try world.start(restores: true).waits("restores the snapshot"))
    #expect(world.isUntouched)
    world.state.withLock { $0.hasData = true }
    #expect(try world.start(restores: true) == .done)
    #expect(try world.permission.state() == .spent)
  }

  @Test(arguments: [true, false]) func savedKeyDoesNotBeginAnEmptyCluster(keepsAnnotation: Bool) throws {
    try world.keys.generate(Claim("earlier"))
    if !keepsAnnotation { try world.cluster.patch(.secret, World.secret, ["metadata": ["annotations": .null]]) }
    #expect(try world.start().waits("from an earlier cluster"))
    #expect(try world.permission.state() == .unused)
    // People who bring their own key do not let the server generate one.
    #expect(try world.start(generates: false) == .done)
  }

  // MARK: After a loss

  private func lose(snapshots: [String] = [], volumes: [String] = [], recorded: String? = nil) -> EarlierClusters {
    var earlierClusters = EarlierClusters()
    (earlierClusters.snapshots, earlierClusters.volumes, earlierClusters.recordedCluster) = (
      snapshots, volumes, recorded
    )
    world.loseVolume()
    world.state.withLock { [earlierClusters] in $0.earlierClusters = earlierClusters }
    return earlierClusters
  }

  @Test(arguments: 0..<64) func onlyWithoutAnyRemainsIsAClusterFounded(facts: Int) throws {
    let has = (0..<6).map { facts >> $0 & 1 == 1 }
    let (snapshots, volumes, recorded, key, spent, peer) = (has[0], has[1], has[2], has[3], has[4], has[5])
    _ = lose(snapshots: snapshots ? ["a"] : [], volumes: volumes ? ["disk"] : [], recorded: recorded ? "id" : nil)
    if key { try world.keys.generate(Claim("earlier")) }
    if spent { try world.permission.spend() }
    if peer { world.state.withLock { $0.peers = .silent(addresses: ["b"]) } }
    let progress = try world.start(anew: "")
    let restores = snapshots && key && !volumes && !peer
    #expect(world.initializations == (facts == 0 ? 1 : 0))
    #expect(world.state.withLock { $0.restores } == (restores ? 1 : 0))
    #expect((progress == .done) == (facts == 0 || restores))
    #expect(world.cluster.objects(.secret).count == (key || facts == 0 ? 1 : 0))
  }

  @Test func dataOfAnotherNameStopsOnlyANewCluster() throws {
    var found = EarlierClusters()
    found.abandonedClaims = ["data-lab-0"]
    world.state.withLock { [found] in $0.earlierClusters = found }
    #expect(try world.start(anew: "").waits("data-lab-0"))
    #expect(try world.start(anew: EarlierClusters().code).waits(found.code))
    #expect(try world.start(as: "coffer-1", anew: "").waits("waits to join"))
    #expect(world.isUntouched)
    #expect(try world.start(anew: found.code) == .done)

    found.snapshots = ["a"]
    world.loseVolume()
    world.state.withLock { [found] in $0.earlierClusters = found }
    #expect(try world.start(anew: "") == .done)
    #expect(world.state.withLock { $0.restores } == 1)
  }

  @Test func aSilentBucketFoundsNothing() throws {
    world.state.withLock { $0.earlierClusters = nil }
    #expect(throws: Crash.self) { try world.start(anew: EarlierClusters().code) }
    #expect(world.isUntouched)
  }

  @Test(arguments: 0..<10) func beginningAnewSurvivesACrashAndWorksOnce(moment: Int) throws {
    try world.start(anew: "")
    let code = lose(recorded: "first").code
    #expect(try world.start(anew: "abandon-00000000").waits(code))
    world.fuse.set(moment)
    #expect(throws: Crash.self) { try world.start(anew: code) }
    world.fuse.set(nil)
    #expect(try world.start(anew: code) == .done && world.initializations == 2)
    let next = lose(recorded: "second").code
    #expect(try world.start(anew: code).waits(next) && world.initializations == 2)
  }

  @Test func missingSecretIsNamed() throws {
    let missing = SealError.refused("the Secret coffer/seal-key does not exist: create it from the saved seal key")
    #expect(throws: missing) { try world.keys.contents() }
    try world.cluster.create(.secret, KubernetesObject(.secret, World.secret))
    #expect(throws: SealError.refused("the Secret coffer/seal-key has no key \"key\"")) { try world.keys.contents() }
  }
}
