import EngineAPI
import JSONText
import MemoryStore
import Primitives
import ServerMetrics
import StorageAPI
import Testing
import Tokens

@testable import Leases

/// An in-memory store that can fail on request.
final class FailingStore: LogicalStore {
  private let inner = MemoryStore()
  private let commitsLeft = Locked<Int?>(nil)
  let commits = Locked(0)

  /// All commits after this number fail, until this is called with nil.
  func failAfter(commits: Int?) { commitsLeft.withLock { $0 = commits } }

  func get(_ key: String) throws(StoreError) -> StoredValue? { try inner.get(key) }
  func list(_ prefix: String, after: String?, limit: Int) throws(StoreError) -> [String] {
    try inner.list(prefix, after: after, limit: limit)
  }

  func commit(_ batch: WriteBatch) throws(StoreError) -> CommitIndex {
    let fails = commitsLeft.withLock { left in
      guard let count = left else { return false }
      left = max(0, count - 1)
      return count == 0
    }
    if fails { throw .full }
    commits.withLock { $0 += 1 }
    return try inner.commit(batch)
  }

  /// Every key below the prefix.
  func keys(_ prefix: String) throws -> [String] {
    try inner.list(prefix, after: nil, limit: .max).flatMap { name in
      name.hasSuffix("/") ? try keys(prefix + name) : [prefix + name]
    }
  }
}

/// A clock that changes only when a test advances it.
final class ManualClock: Sendable {
  private let time = Locked(Timestamp(seconds: 1_800_000_000))
  var now: Timestamp { time.withLock { $0 } }
  func advance(_ span: TimeSpan) { time.withLock { $0 = $0 + span } }
  var wall: WallClock { WallClock { self.now } }
}

/// An external system that stores an engine's secrets and revokes them, unless a test makes it refuse.
final class SecretSystem: Sendable {
  struct State {
    var secrets: StringSet = []
    var refused: StringSet = []
    var refusesAll = false
    /// The system is not reachable; the engine reports 503.
    var isUnreachable = false
    var attempts = 0
    /// The TTL that a renewal returns; nil for the increment.
    var ttl: TimeSpan?
    var maxTTL = TimeSpan.hours(10)
  }
  let state = Locked(State())
  var secrets: StringSet { state.withLock { $0.secrets } }
  var attempts: Int { state.withLock { $0.attempts } }
}

struct LeasingEngine: Engine {
  static let names: NameForm = .exact

  let system: SecretSystem
  static let routes: [Route<LeasingEngine>] = []

  func revoke(_ lease: LeaseRequest) throws {
    try system.state.withLock { state in
      let name = lease.internalData["name"]?.stringValue ?? ""
      state.attempts += 1
      if state.isUnreachable { throw EngineError(status: 503, messages: ["no connection"]) }
      if state.refusesAll || state.refused.contains(name) { throw EngineError.invalid("the database is away") }
      state.secrets.remove(name)
    }
  }

  func renew(_ lease: LeaseRequest, increment: TimeSpan) throws -> LeaseRequest {
    var lease = lease
    (lease.ttl, lease.maxTTL) = system.state.withLock { ($0.ttl ?? increment, $0.maxTTL) }
    return lease
  }
}

struct Fixture {
  let store = FailingStore()
  let clock = ManualClock()
  let system = SecretSystem()
  let metrics = MetricsRegistry()
  let random: RandomSource
  var tokens: TokenStore
  var leases: LeaseStore
  let root: String
  /// The reported changes, such as `issued`.
  let changes = Locked<[LeaseChange]>([])
  var settings = MountSettings(defaultTTL: .hours(1), maxTTL: .hours(20), options: [:])

  init(seed: UInt64 = 1) throws {
    random = .seeded(seed)
    (tokens, leases) = Self.open(store, clock, system, metrics, random, settings, changes)
    root = try tokens.issueRoot(id: "root", now: clock.now)
  }

  private static func open(
    _ store: FailingStore, _ clock: ManualClock, _ system: SecretSystem, _ metrics: MetricsRegistry,
    _ random: RandomSource,
    _ settings: MountSettings, _ changes: Locked<[LeaseChange]>
  ) -> (TokenStore, LeaseStore) {
    let tokens = TokenStore(
      store: store, cubbyholePrefix: "logical/cubby/", clock: clock.wall, random: random, log: { _ in })
    let leases = LeaseStore(
      LeaseDependencies(
        store: store, tokens: tokens, clock: clock.wall, random: random, metrics: metrics,
        mount: { accessor, _ in
          accessor == "gone"
            ? nil
            : LeasedMount(
              path: accessor + "/", engine: MountedEngine(LeasingEngine(system: system)), settings: settings)
        }, log: { _, _ in }, changed: { change, _ in changes.withLock { $0.append(change) } }))
    return (tokens, leases)
  }

  /// Opens the same storage as a new process would.
  mutating func restart() { (tokens, leases) = Self.open(store, clock, system, metrics, random, settings, changes) }

  var rootLeases: NamespaceLeases { NamespaceLeases(leases, in: .root) }

  func token(_ parent: String? = nil, _ edit: (inout TokenRequest) -> Void = { _ in }) throws -> IssuedToken {
    var request = TokenRequest(path: "auth/token/create")
    request.policies = ["default"]
    request.ttl = .hours(5)
    edit(&request)
    let maker = try #require(try tokens.lookup(parent ?? root, now: clock.now))
    return try NamespaceTokens(tokens, in: .root).create(
      request: request, parent: maker,
      under: TokenIssueContext(
        hasSudo: true, defaultTTL: .hours(768), maxTTL: .hours(768), policyExists: { _ in true }),
      now: clock.now)
  }

  /// Does what a request that creates a secret does.
  func secret(
    _ path: String = "database/creds/shop", token: TokenEntry?, ttl: TimeSpan = .hours(1), maxTTL: TimeSpan = .zero,
    mount: String = "database"
  ) throws -> Lease {
    let name = random.base62(12)
    _ = system.state.withLock { $0.secrets.insert(name) }
    let request = LeaseRequest(
      kind: "creds", internalData: ["name": .string(name)], ttl: ttl, maxTTL: maxTTL, renewable: true)
    do {
      return try leases.register(
        request, in: .root, path: path, mountAccessor: mount, settings: settings, token: token, now: clock.now
      ).lease
    } catch {
      _ = system.state.withLock { $0.secrets.remove(name) }
      throw error
    }
  }

  func exists(_ lease: Lease) throws -> Bool { try leases.summary(lease.id, now: clock.now) != nil }
  func secretExists(_ lease: Lease) -> Bool { system.secrets.contains(lease.data["name"]?.stringValue ?? "") }

  func sweep() {
    _ = tokens.sweep(now: clock.now)
    _ = leases.sweep(now: clock.now)
  }
}
