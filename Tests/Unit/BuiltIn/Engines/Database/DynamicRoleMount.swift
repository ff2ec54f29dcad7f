import EngineAPI
import JSONText
import Primitives
import Rotations
import SecretMemory
import StorageAPI
import Testing

@testable import DatabaseEngine

/// A fake database whose next calls fail as the test requests.
final class FakeDatabase: Sendable {
  enum Failure: Sendable { case refused, unavailable, brokeBefore, brokeAfter }

  struct State: Sendable {
    var users: StringMap<Timestamp> = [:]
    var passwords: StringMap<String> = ["root": "rootpw"]
    /// The results of the next calls, in order. Nil for success.
    var failures: [Failure?] = []
    var openCount = 0
    /// The instances that have connected. Others are opened only to read their settings.
    var connectedCount = 0
    var closeCount = 0
    var deletedWith: [[String]] = []
    var whileCreating: @Sendable () -> Void = {}
    /// Runs once.
    var afterRefusedLogin: (@Sendable () -> Void)?
  }

  let state = Locked(State())
  var users: StringSet { state.withLock { StringSet($0.users.keys) } }
  func fail(_ failures: Failure?...) { state.withLock { $0.failures = failures } }

  var type: DatabasePluginType {
    DatabasePluginType(name: "fake", credentialTypes: [.password]) { (dependencies) throws(DatabaseError) in
      self.state.withLock { $0.openCount += 1 }
      return Session(
        database: self, password: dependencies.secrets["password"]?.withBytes { String(decoding: $0, as: UTF8.self) })
    }
  }

  private struct Session: BuiltInDatabaseDriver {
    let database: FakeDatabase
    let password: String?
    let hasConnected = Locked(false)

    private func act(_ body: (inout State) -> Void) throws(DatabaseError) {
      if !hasConnected.withLock({ exchange(&$0, with: true) }) { database.state.withLock { $0.connectedCount += 1 } }
      let failure = database.state.withLock { state -> Failure? in
        let failure = state.failures.isEmpty ? nil : state.failures.removeFirst()
        if state.passwords["root"] != password { return .unavailable }
        if failure == nil || failure == .brokeAfter { body(&state) }
        return failure
      }
      database.state.withLock { $0.passwords["root"] == password ? nil : $0.afterRefusedLogin.take() }?()
      switch failure {
      case nil: return
      case .refused: throw DatabaseError("refused")
      case .unavailable: throw DatabaseError("unreachable", isUnavailable: true)
      case .brokeBefore, .brokeAfter: throw DatabaseError("broke", isUnavailable: true, isOutcomeUnknown: true)
      }
    }

    func account(_ name: String, statements: [String]) -> DatabaseAccount {
      DatabaseAccount(servers: [.init(host: "db", port: "1")], name: name)
    }
    var ownAccount: DatabaseAccount { account("root", statements: []) }
    func verify(_ password: SecretBytes, of name: String) -> Verification { .impossible }
    func verify() throws(DatabaseError) { try act { _ in } }
    func checkUsernameTemplate() throws(DatabaseError) {}
    func username(for subject: UsernameSubject, template: String?) throws(DatabaseError) -> String {
      "v-\(subject.displayName)-\(database.state.withLock { $0.users.count + $0.deletedWith.count })"
    }
    func createUser(_ user: NewUser) throws(DatabaseError) -> CreatedUser? {
      let whileCreating = database.state.withLock { $0.whileCreating }
      whileCreating()
      try act { $0.users[user.name] = user.expiration }
      return CreatedUser(name: user.name)
    }
    func updateUser(_ name: String, _ change: UserChange, statements: [String]) throws(DatabaseError) {
      try act { if case .expiration(let time) = change { $0.users[name] = time } }
    }
    func deleteUser(_ user: UserDeletion, leaving sessions: inout OpenSessions?) throws(DatabaseError) {
      try act {
        $0.users[user.name] = nil
        $0.deletedWith.append(user.statements)
      }
    }
    func rotateRoot(to password: SecretBytes, statements: [String]) throws(DatabaseError) {
      let text = password.withBytes { String(decoding: $0, as: UTF8.self) }
      try act { $0.passwords["root"] = text }
    }
    func close() { database.state.withLock { $0.closeCount += 1 } }
  }
}

private struct NoOrigin: CallOrigin {}

/// A mount with the connection `lab` and the role `app`. Its store survives a restart.
final class DynamicRoleMount: Sendable {
  let database = FakeDatabase()
  let store = CrashingStore()
  let now = Locked(Timestamp(seconds: 1_800_000_000))
  /// The times for which the mount requested background work.
  let workRequests = Locked<[Timestamp]>([])
  private let current = Locked<DatabaseMount?>(nil)

  init() throws {
    restart()
    try call(
      .update, "config/lab", ["plugin_name": "fake", "username": "root", "password": "rootpw", "allowed_roles": "*"])
    try call(
      .update, "roles/app",
      ["db_name": "lab", "creation_statements": "CREATE", "default_ttl": 3600, "max_ttl": 7200])
  }

  var mount: DatabaseMount { get throws { try #require(current.withLock { $0 }) } }
  var storage: StorageView { StorageView(store, prefix: "m/") }
  func step(_ span: TimeSpan) { now.withLock { $0 = $0 + span } }

  /// Simulates a crash: a new mount uses the same storage.
  func restart() {
    let now = now
    let workRequests = workRequests
    let context = MountContext(
      path: { "db/" }, accessor: "database_1", uuid: "u", type: "database", storage: storage,
      clock: WallClock { now.withLock { $0 } }, random: .seeded(5),
      settings: { MountSettings(defaultTTL: .hours(768), maxTTL: .hours(768), options: [:]) }, log: { _, _ in },
      requestWork: { time in workRequests.withLock { $0.append(time) } },
      password: { SecretBytes(copying: "by-\($0)".utf8) })
    current.withLock { $0 = DatabaseMount(context: context, plugins: [database.type]) }
  }

  @discardableResult
  func call(_ operation: EngineAPI.Operation, _ path: String, _ fields: JSONObject = [:]) throws -> Reply {
    let engine = MountedEngine(try mount)
    let match = try #require(try engine.match(path, isList: operation == .list))
    let (route, captures) = (match.route, match.captures)
    return try route.run(
      Call(
        id: "1", operation: operation, mountPoint: "db/", path: path, captures: captures, fields: fields, rawBody: [],
        headers: [:], remoteAddress: "", now: now.withLock { $0 },
        principal: nil, wrapTTL: nil, origin: NoOrigin()))
  }

  func data(_ reply: Reply) throws -> JSONObject {
    guard case .data(let text) = reply.content else { return [:] }
    return try text.parsed().objectValue ?? [:]
  }

  /// Stores the lease as the kernel does, in one commit with the engine's own changes.
  func storeLease(_ reply: Reply) throws -> LeaseRequest {
    var lease = try #require(reply.lease)
    _ = try store.commit(lease.writesWithLease)
    lease.writesWithLease = WriteBatch()
    lease.issued = now.withLock { $0 }
    return lease
  }

  @discardableResult
  func work() throws -> Timestamp? { try mount.work(now: now.withLock { $0 }) }

  /// Lets the time pass until no background work is left.
  func finishCleanup() throws {
    for _ in 0..<9 {
      guard let next = try work() else { return }
      now.withLock { $0 = next }
    }
  }

  var creations: [String] { get throws { try storage.list("creations/") } }
}
