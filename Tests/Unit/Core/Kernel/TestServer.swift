import AuditAPI
import Backups
import CubbyholeEngine
import EngineAPI
import IdentityEngine
import JSONText
import KVEngine
import Primitives
import SecretMemory
import ServerLogging
import ServerMetrics
import ShamirSeal
import SnapshotStorageAPI
import StorageAPI
import SystemEngine
import Testing
import TokenMethod

@testable import Kernel

/// A clock that changes only when a test advances it.
final class ManualClock: Sendable {
  private let time = Locked(Timestamp(seconds: 1_800_000_000))
  var now: Timestamp { time.withLock { $0 } }
  func advance(_ span: TimeSpan) { time.withLock { $0 = $0 + span } }
  var wall: WallClock { WallClock { self.now } }
}

struct Headers: HeaderSource {
  var fields: StringMap<[String]> = [:]
  func values(_ name: String) -> [String] { fields[name] ?? [] }
}

/// The response that a client received.
struct TestResponse {
  let status: Int
  let contentType: String
  let text: String

  var json: JSONValue { (try? JSONParser.parse(text)) ?? .null }
  var data: JSONValue { json["data"] ?? .null }
  var errors: [String]? { json["errors"]?.arrayValue?.compactMap(\.stringValue) }
  var warnings: [String]? { json["warnings"]?.arrayValue?.compactMap(\.stringValue) }
}

/// A node with real engines and an in-memory store, and methods that act as its clients.
final class TestServer {
  static let engines = [
    SystemEngine.type, Cubbyhole.type, IdentityEngine.type, TokenMethod.type, KV.type, NameLogin.type,
    BlockingEngine.type,
  ]
  static let seals = ConfiguredSeals { key in
    let seal = ShamirSeal(random: .seeded(99))
    seal.use(key)
    return seal
  }

  let disk: CrashingStore
  let clock = ManualClock()
  let random: RandomSource
  let auditDevice = TestAuditDevice()
  /// The seals of the next node.
  var seals: ConfiguredSeals
  private let snapshotStorages: [SnapshotStorageType]
  private(set) var node: Node
  private(set) var root = ""
  private(set) var shares: [SecretBytes] = []

  /// Initialises and unseals the node if it has shares.
  init(
    disk: CrashingStore = CrashingStore(), seed: UInt64 = 1, shares: Int = 1, threshold: Int = 1,
    seals: ConfiguredSeals = TestServer.seals, snapshotStorages: [SnapshotStorageType] = []
  ) throws {
    self.disk = disk
    self.snapshotStorages = snapshotStorages
    self.seals = seals
    random = .seeded(seed)
    node = try Self.node(disk, clock, random, auditDevice, TestServer.engines, seals, snapshotStorages)
    guard shares > 0 else { return }
    try initialize(shares: shares, threshold: threshold)
    try unseal()
  }

  deinit { node.lifecycle.seal() }

  private static func node(
    _ disk: CrashingStore, _ clock: ManualClock, _ random: RandomSource, _ auditDevice: TestAuditDevice,
    _ engines: [EngineType],
    _ seals: ConfiguredSeals, _ snapshotStorages: [SnapshotStorageType]
  ) throws -> Node {
    let type = AuditDeviceType(name: "tape") { _ throws(AuditDeviceError) in auditDevice }
    let settings = NodeSettings(version: "1.21.0", buildDate: "2026-01-01T00:00:00Z", storageType: "inmem")
    var composition = Composition(
      engineTypes: engines, auditDeviceTypes: [type], seals: seals, store: disk,
      backups: SnapshotScheduler.factory(storages: snapshotStorages), clock: clock.wall, random: random,
      log: .silent, metrics: MetricsRegistry())
    if !snapshotStorages.isEmpty {
      composition.storageStatus = { StorageStatus(committedIndex: 1, appliedIndex: 1, term: 1, nodeID: "one") }
    }
    return try Node(composition, settings: settings)
  }

  func initialize(shares: Int = 1, threshold: Int = 1) throws {
    try initialize(InitializationRequest(unseal: .init(shares: shares, threshold: threshold), recovery: .empty))
  }

  /// Initialises a node with an automatic seal.
  func initialize(recovery: ShareConfiguration) throws {
    try initialize(InitializationRequest(unseal: .empty, recovery: recovery))
  }

  func initialize(_ request: InitializationRequest) throws {
    let result = try node.initializer.initialize(request)
    root = result.rootToken
    shares = result.unsealShares + result.recoveryShares
  }

  func unseal() throws { for share in shares { try node.unsealer.unseal(share: share) } }

  /// Simulates a crash: the new node has only the store of the old one.
  func replaceNode(engines: [EngineType] = TestServer.engines) throws {
    node.lifecycle.seal()
    node = try Self.node(disk, clock, random, auditDevice, engines, seals, snapshotStorages)
  }

  func restart(engines: [EngineType] = TestServer.engines) throws {
    try replaceNode(engines: engines)
    try unseal()
  }

  func request(
    _ operation: EngineAPI.Operation, _ path: String, _ body: String = "", token: String? = nil,
    query: JSONObject = [:], wrap: TimeSpan? = nil, contentType: String = "application/json",
    limits: JSONLimits = .default, headers: StringMap<[String]> = [:]
  ) -> InboundRequest {
    InboundRequest(
      id: random.uuid(), operation: operation, path: path, query: query, body: Array(body.utf8),
      contentType: contentType, headers: Headers(fields: headers), token: token ?? root, wrapTTL: wrap,
      wrapsAsJWT: false,
      remoteAddress: "192.0.2.1", remotePort: 4321, received: clock.now, limits: limits)
  }

  /// Uses the root token by default. An empty string means no token.
  @discardableResult
  func send(
    _ operation: EngineAPI.Operation, _ path: String, _ body: String = "", token: String? = nil,
    query: JSONObject = [:], wrap: TimeSpan? = nil, headers: StringMap<[String]> = [:]
  ) -> TestResponse {
    Self.response(
      RequestPipeline(node: node).handle(
        request(operation, path, body, token: token, query: query, wrap: wrap, headers: headers)))
  }

  static func response(_ wire: WireResponse) -> TestResponse {
    var bytes: [UInt8] = []
    switch wire.body {
    case .bytes(let all): bytes = all
    case .stream(let produce): try? produce { bytes += $0 }
    case .messages: break
    }
    return TestResponse(
      status: wire.status, contentType: wire.contentType, text: String(decoding: bytes, as: UTF8.self))
  }

  /// Enables an engine. Reports a test failure if that fails.
  func enable(_ path: String, _ type: String, options: String = "{}") {
    let response = send(.update, "sys/mounts/\(path)", #"{"type":"\#(type)","options":\#(options)}"#)
    #expect(response.status == 204, "\(response.text)")
  }

  func policy(_ name: String, _ text: String) throws {
    let body = JSONText(["policy": .string(text)] as JSONObject).string
    #expect(send(.update, "sys/policies/acl/\(name)", body).status == 204)
  }

  /// A token with only these policies.
  func token(_ policies: [String], uses: Int = 0) throws -> String {
    let body: JSONObject = [
      "policies": .strings(policies), "no_default_policy": true, "num_uses": .int(uses), "ttl": "1h",
    ]
    return try #require(
      send(.update, "auth/token/create", JSONText(body).string).json["auth"]?["client_token"]?.stringValue)
  }
}

/// An audit device that keeps its entries in memory and can fail after a number of writes.
final class TestAuditDevice: AuditDevice {
  private let state = Locked((text: "", writesLeft: Int?.none))
  /// Calls of `reopen` and `maintain`.
  let care = Locked((reopened: 0, maintained: 0))
  let isPrompt = true

  var text: String { state.withLock { $0.text } }
  var entries: [JSONValue] { text.split(separator: "\n").compactMap { try? JSONParser.parse(String($0)) } }
  func failAfter(writes: Int?) { state.withLock { $0.writesLeft = writes } }

  func write(_ entries: [UInt8]) throws(AuditDeviceError) {
    try state.withLock { state throws(AuditDeviceError) in
      if let left = state.writesLeft {
        if left <= 0 { throw AuditDeviceError("torn") }
        state.writesLeft = left - 1
      }
      state.text += String(decoding: entries, as: UTF8.self)
    }
  }

  func reopen() throws(AuditDeviceError) { care.withLock { $0.reopened += 1 } }
  func maintain() -> AuditDeviceCondition? {
    care.withLock { $0.maintained += 1 }
    return nil
  }
  func close() {}
}

/// An auth method that accepts every name.
struct NameLogin: Engine {
  static let names: NameForm = .exact

  static let type = EngineType(name: "badge", mountClass: .auth, version: "v1") { context in
    MountedEngine(NameLogin(context: context))
  }
  static let name = Field.string("name", "Who it is.")
  static let routes: [Route<NameLogin>] = [
    Route(
      "login", traits: .login, fields: [name.description], summary: "Logs in",
      [
        .update: { _, call in
          let who = try call[name] ?? ""
          return Reply(.login(LoginGrant(aliasName: who, displayName: who, policies: [])))
        }
      ])
  ]

  let context: MountContext
}

/// A secrets engine whose only route waits until the test opens it.
struct BlockingEngine: Engine {
  static let names: NameForm = .exact

  struct State {
    var isWaiting = false
    var isOpen = false
  }
  static let state = ConditionLocked(State())
  static let type = EngineType(name: "lock", mountClass: .secret, version: "v1") { context in
    MountedEngine(BlockingEngine(context: context))
  }
  static let routes: [Route<BlockingEngine>] = [
    Route(
      "wait", summary: "Answers when the door is open",
      [
        .read: { _, _ in
          state.update { $0.isWaiting = true }
          _ = state.wait { $0.isOpen ? true : nil }
          return .data(["inside": true])
        }
      ])
  ]

  let context: MountContext
}
