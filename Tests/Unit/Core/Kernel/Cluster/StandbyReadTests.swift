import AuditAPI
import Backups
import EngineAPI
import JSONText
import Primitives
import SealAPI
import SecretMemory
import ServerMetrics
import ServerProblems
import StaticSeal
import StorageAPI
import Testing

@testable import Kernel

/// The cluster as a standby sees it, whose storage is the leader's.
private final class FollowedCluster: ClusterControl {
  private let applied = Locked<CommitIndex>(0)
  let isLeaderGone = Locked(false)

  init(_ store: any PhysicalStore) {
    store.observe { [weak self] change in
      if case .writes(_, let index) = change { self?.applied.withLock { $0 = index } }
    }
  }

  let leads = Locked(false)
  let stepDowns = Locked(0)
  var isLeading: Bool { leads.withLock { $0 } }
  let hasOtherNodes = true
  let ownProblems = Locked<[ServerProblem]>([])
  var problems: [ServerProblem] { ownProblems.withLock { $0 } }
  var status: ClusterView {
    var (view, other) = (ClusterView(), ClusterView.Member(name: "other", address: ""))
    other.report = ClusterView.Report()
    view.members = [other]
    return view
  }
  let wasRemoved = Locked(false)
  var isRemoved: Bool { wasRemoved.withLock { $0 } }
  var appliedIndex: CommitIndex { applied.withLock { $0 } }
  let sealConfigurationOfJoinedCluster: [UInt8]? = nil

  func confirmStandbyReads() throws(StoreError) {
    if isLeaderGone.withLock({ $0 }) { throw .unavailable("no leader") }
  }
  private let files = Locked<StringMap<[UInt8]>>([:])
  func localFile(_ name: String) -> [UInt8]? { files.withLock { $0[name] } }
  func writeLocalFile(_ name: String, _ content: [UInt8]?) throws(StoreError) {
    files.withLock { $0[name] = content }
  }
  func confirmReads() throws(StoreError) { throw .unavailable("not the leader") }
  func setUnsealed(_ isUnsealed: Bool) {}
  func leadSealed() throws(EngineError) {}
  func stepDown() throws(EngineError) { stepDowns.withLock { $0 += 1 } }
  func remove(_ name: String) throws(EngineError) {}
  func join(_ target: JoinTarget) throws(EngineError) {}
  func joinLater(_ target: JoinTarget) {}
  func initializedPeer() -> String? { nil }
  func enter(rootKey: SecretBytes) throws(EngineError) {}
  func challenge(_ request: JSONObject, rootKey: SecretBytes) throws(EngineError) -> JSONObject { [:] }
  func admit(_ request: JSONObject, rootKey: SecretBytes) throws(EngineError) -> JSONObject { [:] }

  func sendUsesToLeader(_ batch: [UInt8]) -> Bool { false }
  func collectUses() -> Bool { true }

  let quotas = Locked<Quotas?>(nil)
  func admitOnLeader(quota: String, client: String) -> RateLimit.Decision? {
    let decision = quotas.withLock { $0 }?.count(quota: quota, client: client, now: WallClock.monotonicNanoseconds())
    return decision?.isAllowed == true ? decision : nil
  }
}

/// A leader and a standby with the same storage.
private final class Pair {
  let leader: TestServer
  let standby: Node
  let cluster: FollowedCluster
  let standbyAudit = TestAuditDevice()

  /// - Parameters:
  ///   - seal: unseals both nodes. Nil for a key that people have.
  ///   - auditType: the type of audit devices that the standby has.
  init(seal: (any Seal)? = nil, auditType: String = "tape") throws {
    var seals = TestServer.seals
    if let seal {
      seals.automatic = [NamedSeal(name: "seal", seal: seal)]
      leader = try TestServer(shares: 0, seals: seals)
      try leader.initialize(recovery: ShareConfiguration(shares: 1, threshold: 1))
      try leader.node.unsealer.unsealAutomatically()
    } else {
      leader = try TestServer()
    }
    leader.enable("kv", "kv")
    leader.send(.update, "kv/a", #"{"n":1}"#)
    cluster = FollowedCluster(leader.disk)
    let device = standbyAudit
    let type = AuditDeviceType(name: auditType) { _ throws(AuditDeviceError) in device }
    let composition = Composition(
      engineTypes: TestServer.engines, auditDeviceTypes: [type], seals: seals, store: leader.disk,
      backups: SnapshotScheduler.factory(), cluster: cluster,
      clock: leader.clock.wall, random: .seeded(5), log: .silent, metrics: MetricsRegistry())
    standby = try Node(
      composition,
      settings: NodeSettings(version: "1.21.0", buildDate: "2026-01-01T00:00:00Z", storageType: "inmem"))
    if seal != nil { try standby.unsealer.unsealAutomatically() }
    for share in leader.shares where seal == nil { try standby.unsealer.unseal(share: share) }
    standby.clusterRole.prepareStandbyReads()
  }

  deinit { standby.lifecycle.seal() }

  /// Nil if the standby passes the request on.
  func read(
    _ path: String, _ operation: EngineAPI.Operation = .read, _ body: String = "", token: String? = nil,
    wrap: TimeSpan? = nil
  ) -> TestResponse? {
    StandbyPipeline(node: standby).handle(leader.request(operation, path, body, token: token, wrap: wrap)).map(
      TestServer.response)
  }

  func rekey() throws {
    let (node, state) = (leader.node, try #require(leader.node.state))
    let request = RekeyRequest(shares: ShareConfiguration(shares: 1, threshold: 1))
    let nonce = try node.rekey.begin(.barrier, state, request).nonce
    _ = try node.rekey.submit(.barrier, state, share: leader.shares[0], nonce: nonce)
  }

  /// A token that may read secrets, because of `policies` or its entity.
  func reader() throws -> String {
    try leader.policy("reader", #"path "kv/*" { capabilities = ["read"] }"#)
    return try leader.token(["reader"])
  }
}

@Suite struct StandbyReadTests {
  @Test func enginesLearnOfOtherNodes() throws {
    let pair = try Pair()
    let responses = Locked<[Bool]>([])
    let probe = EngineType(name: "probe", mountClass: .secret, version: "") { context in
      let response = context.hasOtherNodes()
      responses.withLock { $0.append(response) }
      throw EngineError.denied
    }
    let entry = BuiltinMounts.entry(.secret, "probe/", "probe", "", random: .seeded(1))
    for state in [pair.leader.node.state, pair.standby.followers.reads?.state] {
      try? state?.rootNamespace.mounts.add(entry, probe)
    }
    #expect(responses.withLock { $0 } == [false, true])
  }

  @Test func aMountThatIsRemovedWaitsForNoOtherNode() throws {
    let pair = try Pair()
    let state = try #require(pair.leader.node.state)
    let contexts = Locked<[MountContext]>([])
    let probe = EngineType(name: "probe", mountClass: .secret, version: "") { context in
      contexts.withLock { $0.append(context) }
      return MountedEngine(AbsentEngine(name: "probe"))
    }
    let mounts = MountTable(
      types: [probe],
      dependencies: EngineDependencies(
        namespaceID: .root, namespacePath: .root, store: state.rootNamespace.store, clock: state.clock,
        random: state.random,
        systemDefaultTTL: .hours(1), systemMaxTTL: .hours(1), log: { _, _, _ in },
        password: { _ in throw EngineError.denied },
        work: state.mountWork, checks: state.mountChecks, access: .unrestricted,
        http: pair.leader.node.composition.http, report: { _, _ in },
        hasOtherNodes: { true }))
    try mounts.add(BuiltinMounts.entry(.secret, "probe/", "probe", "", random: state.random), probe)
    let context = try #require(contexts.withLock { $0.first })
    let mount = try #require(mounts.mount(.secret, "probe/"))
    var responses = [context.hasOtherNodes()]
    try mounts.remove(mount) { responses.append(context.hasOtherNodes()) }
    #expect(responses == [true, false])
  }

  @Test(
    arguments: [
      ([], 200, 200), ([.volumeFull], 200, 200), ([.stalled, .volumeFull], 200, 200), ([.clock], 200, 200),
      ([.stalled], 503, 204), ([.damaged], 503, 204), ([.damaged, .stopped], 503, 204),
      ([.stopped, .volumeFull], 503, 204), ([.stopped], 500, 500),
    ] as [([ProblemKind], Int, Int)])
  func probesActOnProblems(kinds: [ProblemKind], ready: Int, alive: Int) throws {
    let pair = try Pair()
    pair.cluster.ownProblems.withLock { $0 = kinds.map { ServerProblem($0, "a secret cause") } }
    func probe(_ query: JSONObject) -> WireResponse {
      RequestPipeline(node: pair.standby).handle(pair.leader.request(.read, "sys/health", token: "", query: query))
    }
    #expect(probe(["standbyok": "true"]).status == ready)
    #expect(probe(["standbyok": "true", "sealedcode": "204"]).status == alive)
    let shown = TestServer.response(probe(["standbyok": "true"])).json["problems"]
    #expect(shown == (kinds.isEmpty ? nil : .strings(kinds.map(\.rawValue))))
  }

  @Test func standbysServeReadsThatChangeNothing() throws {
    let pair = try Pair()
    #expect(pair.read("kv/a")?.data["n"] == 1)
    #expect(pair.read("auth/token/lookup-self")?.status == 200)
    #expect(pair.read("kv/absent")?.status == 404)
    pair.leader.send(.update, "kv/a", #"{"n":2}"#)
    #expect(pair.read("kv/a")?.data["n"] == 2)
  }

  @Test func everythingElseNeedsTheLeader() throws {
    let pair = try Pair()
    #expect(pair.read("kv/a", .update, #"{"n":3}"#) == nil)
    #expect(pair.read("kv/a", .delete) == nil)
    #expect(pair.read("kv/a", wrap: .seconds(60)) == nil)
    #expect(pair.read("sys/mounts") == nil)
    #expect(pair.read("auth/token/create", .update) == nil)
    #expect(pair.read("kv/a", token: "") == nil)
    #expect(pair.read("kv/a", token: "unknown") == nil)
    #expect(pair.leader.send(.read, "kv/a").data["n"] == 1)
    pair.cluster.isLeaderGone.withLock { $0 = true }
    #expect(pair.read("kv/a") == nil)
  }

  @Test func limitedUsesAreNotSpent() throws {
    let pair = try Pair()
    _ = try pair.reader()
    let token = try pair.leader.token(["reader"], uses: 1)
    #expect(pair.read("kv/a", token: token) == nil)
    #expect(pair.leader.send(.read, "kv/a", token: token).status == 200)
    #expect(pair.leader.send(.read, "kv/a", token: token).status == 403)
  }

  // MARK: What the standby has in memory

  @Test func changedPoliciesApplyAtOnce() throws {
    let pair = try Pair()
    let token = try pair.reader()
    #expect(pair.read("kv/a", token: token)?.status == 200)
    try pair.leader.policy("reader", #"path "kv/*" { capabilities = ["list"] }"#)
    #expect(pair.read("kv/a", token: token) == nil)
    try pair.leader.policy("reader", #"path "kv/*" { capabilities = ["read"] }"#)
    #expect(pair.read("kv/a", token: token)?.status == 200)
  }

  @Test func revokedTokensAreRefusedAtOnce() throws {
    let pair = try Pair()
    let token = try pair.reader()
    #expect(pair.read("kv/a", token: token)?.status == 200)
    #expect(pair.leader.send(.update, "auth/token/revoke", #"{"token":"\#(token)"}"#).status == 204)
    #expect(pair.read("kv/a", token: token) == nil)
  }

  @Test func disabledMountsAreGoneAtOnce() throws {
    let pair = try Pair()
    pair.leader.enable("other", "kv")
    #expect(pair.read("kv/a") == nil)
    pair.standby.clusterRole.prepareStandbyReads()
    #expect(pair.read("kv/a")?.status == 200)
    #expect(pair.leader.send(.delete, "sys/mounts/kv").status == 204)
    #expect(pair.read("kv/a") == nil)
    pair.standby.clusterRole.prepareStandbyReads()
    #expect(pair.read("kv/a") == nil)
    #expect(pair.read("other/a")?.status == 404)
  }

  @Test func disabledEntitiesAreRefusedAtOnce() throws {
    let pair = try Pair()
    try pair.leader.policy("reader", #"path "kv/*" { capabilities = ["read"] }"#)
    #expect(pair.leader.send(.update, "sys/auth/badge", #"{"type":"badge"}"#).status == 204)
    pair.standby.clusterRole.prepareStandbyReads()
    let login = pair.leader.send(.update, "auth/badge/login", #"{"name":"ana"}"#, token: "").json["auth"]
    let token = try #require(login?["client_token"]?.stringValue)
    let entity = try #require(login?["entity_id"]?.stringValue)
    #expect(pair.read("kv/a", token: token) == nil)
    pair.leader.send(.update, "identity/entity/id/\(entity)", #"{"policies":["reader"]}"#)
    #expect(pair.read("kv/a", token: token)?.status == 200)
    pair.leader.send(.update, "identity/entity/id/\(entity)", #"{"disabled":true}"#)
    #expect(pair.read("kv/a", token: token) == nil)
    pair.leader.send(.update, "identity/entity/id/\(entity)", #"{"disabled":false,"policies":[]}"#)
    #expect(pair.read("kv/a", token: token) == nil)
    let group = #"{"name":"readers","policies":["reader"],"member_entity_ids":["\#(entity)"]}"#
    #expect(pair.leader.send(.update, "identity/group", group).status == 200)
    #expect(pair.read("kv/a", token: token)?.status == 200)
    #expect(pair.leader.send(.delete, "identity/group/name/readers").status == 204)
    #expect(pair.read("kv/a", token: token) == nil)
  }

  @Test func theLeaderCountsForRateLimits() throws {
    let pair = try Pair()
    pair.leader.send(.update, "sys/quotas/rate-limit/kv", #"{"path":"kv/","rate":3,"interval":"1h"}"#)
    pair.standby.clusterRole.prepareStandbyReads()
    // The leader does not respond yet.
    #expect(pair.read("kv/a") == nil)
    #expect(pair.read("auth/token/lookup-self")?.status == 200)
    let quotas = pair.leader.node.state?.quotas
    pair.cluster.quotas.withLock { $0 = quotas }
    #expect(pair.read("kv/a")?.status == 200)
    #expect((0..<3).map { _ in pair.leader.send(.read, "kv/a").status } == [200, 200, 429])
    #expect(pair.read("kv/a") == nil)
  }

  @Test func eachNodeRecordsWhatItServes() throws {
    let pair = try Pair()
    #expect(pair.leader.send(.update, "sys/audit/tape", #"{"type":"tape"}"#).status == 204)
    #expect(pair.read("kv/a") == nil)
    pair.standby.clusterRole.prepareStandbyReads()
    #expect(pair.read("kv/a")?.status == 200)
    #expect(pair.standbyAudit.entries.map { $0["type"]?.stringValue } == ["request", "response"])
    #expect(!pair.leader.auditDevice.text.contains("kv/a"))
    pair.standbyAudit.failAfter(writes: 0)
    #expect(pair.read("kv/a") == nil)
  }

  @Test func standbysCareForTheirAuditFiles() throws {
    let pair = try Pair()
    #expect(pair.leader.send(.update, "sys/audit/tape", #"{"type":"tape"}"#).status == 204)
    pair.standby.clusterRole.prepareStandbyReads()
    pair.standby.maintain()
    pair.standby.audit?.reopen()
    #expect(pair.standbyAudit.care.withLock { $0.reopened == 1 && $0.maintained == 1 })
  }

  @Test func ordinaryChangesDoNotInterruptReads() throws {
    let pair = try Pair()
    pair.leader.send(.update, "kv/b", #"{"n":1}"#)
    _ = try pair.leader.token(["default"])
    pair.leader.send(.update, "sys/auth/badge", #"{"type":"badge"}"#)
    pair.standby.clusterRole.prepareStandbyReads()
    pair.leader.send(.update, "auth/badge/login", #"{"name":"ana"}"#, token: "")
    #expect(pair.read("kv/b")?.status == 200)
  }
}

@Suite struct LeadershipTests {
  @Test func aNodeThatCannotServeLetsAnotherOneLead() throws {
    let pair = try Pair(auditType: "disk")
    #expect(pair.leader.send(.update, "sys/audit/tape", #"{"type":"tape"}"#).status == 204)
    pair.leader.node.lifecycle.seal()
    pair.cluster.leads.withLock { $0 = true }
    pair.standby.clusterRole.followLeadership()
    #expect(pair.standby.state == nil && !pair.standby.isSealed)
    #expect(pair.cluster.stepDowns.withLock { $0 } == 1)
  }

  /// The standby learns about both changes at the same time.
  @Test func standbysFollowANewRootKeyAndALaterRotation() throws {
    let pair = try Pair()
    try pair.rekey()
    #expect(pair.leader.send(.update, "sys/rotate").status == 204)
    pair.standby.clusterRole.refreshStandby()
    pair.standby.clusterRole.prepareStandbyReads()
    #expect(pair.read("kv/a")?.status == 200)
  }

  @Test func aDeposedLeaderFollowsANewRootKey() throws {
    let pair = try Pair()
    pair.cluster.leads.withLock { $0 = true }
    pair.standby.clusterRole.followLeadership()
    #expect(pair.standby.state != nil)
    try pair.rekey()
    pair.cluster.leads.withLock { $0 = false }
    pair.standby.clusterRole.followLeadership()
    #expect(pair.standby.state == nil && !pair.standby.isSealed)
  }

  /// A new leader completes a seal migration at once, while the former one is still stepping back.
  @Test func aDeposedLeaderFollowsARootKeyThatChangesMeanwhile() throws {
    let pair = try Pair()
    pair.cluster.leads.withLock { $0 = true }
    pair.standby.clusterRole.followLeadership()
    let (barrier, newKey) = (try #require(pair.leader.node.state).barrier, SecretBytes(copying: [UInt8](0..<32)))
    pair.leader.disk.afterNextRead(of: "core/keyring") { try? barrier.rotateRootKey(to: newKey) }
    pair.cluster.leads.withLock { $0 = false }
    pair.standby.clusterRole.followLeadership()
    #expect(pair.standby.state == nil && pair.standby.standby?.rootKey == newKey)
  }

  private func seal() throws -> StaticSeal {
    try StaticSeal(.init(currentKeyID: "a", currentKey: String(repeating: "a", count: 64)), random: .seeded(5))
  }

  @Test func removedNodesStaySealed() throws {
    let pair = try Pair(seal: seal())
    pair.standby.lifecycle.seal()
    pair.cluster.wasRemoved.withLock { $0 = true }
    try pair.standby.unsealer.unsealAutomatically()
    #expect(pair.standby.isSealed)
  }

  /// A snapshot of another cluster was restored, which the same seal unseals.
  @Test func standbysUnsealThemselvesAfterTheDataWasReplaced() throws {
    let seal = try seal()
    let (pair, other) = (try Pair(seal: seal), try Pair(seal: seal))
    var contents: [(key: String, value: [UInt8])] = []
    try other.leader.disk.snapshot().forEach { contents.append((String(decoding: $0, as: UTF8.self), $1)) }
    _ = try pair.leader.disk.replaceAll(contents)
    pair.standby.clusterRole.refreshStandby()
    #expect(!pair.standby.isSealed)
    pair.standby.lifecycle.seal()
    pair.standby.clusterRole.refreshStandby()
    #expect(pair.standby.isSealed)
  }
}
