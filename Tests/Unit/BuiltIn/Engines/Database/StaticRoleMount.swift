import EngineAPI
import JSONText
import MemoryStore
import Primitives
import Rotations
import SecretMemory
import StorageAPI
import Testing

@testable import DatabaseEngine

/// A fake database that stores users with their passwords, and fails as the test requests.
final class PasswordDatabase: Sendable {
  enum Behaviour: Sendable, CaseIterable {
    case working
    case unreachable
    case refusing
    /// The connection breaks before or after the statement took effect.
    case breakingBefore, breakingAfter
  }

  struct State: Sendable {
    var passwords: StringMap<String> = [:]
    var behaviour = Behaviour.working
    /// Whether users may not set the password that they have.
    var hasHistory = false
    /// The number of password changes.
    var changes = 0
    /// The user that made the last change.
    var changedBy = ""
  }

  let state = Locked(State())

  func add(_ user: String, password: String) { state.withLock { $0.passwords[user] = password } }
  func remove(_ user: String) { state.withLock { $0.passwords[user] = nil } }
  func set(_ behaviour: Behaviour) { state.withLock { $0.behaviour = behaviour } }
  func password(of user: String) -> String? { state.withLock { $0.passwords[user] } }
  var changes: Int { state.withLock { $0.changes } }

  var type: DatabasePluginType {
    DatabasePluginType(name: "pretended", credentialTypes: [.password, .rsaPrivateKey]) { dependencies in
      Login(
        database: self, user: dependencies.details["username"]?.stringValue ?? "",
        password: dependencies.secrets["password"]?.withBytes { String(decoding: $0, as: UTF8.self) } ?? "")
    }
  }

  private struct Login: BuiltInDatabaseDriver {
    let database: PasswordDatabase
    /// The login of this session.
    let user: String
    let password: String

    func account(_ name: String, statements: [String]) -> DatabaseAccount {
      DatabaseAccount(servers: [.init(host: "db", port: "1")], name: name)
    }
    var ownAccount: DatabaseAccount { account("root", statements: []) }
    func verify(_ password: SecretBytes, of name: String) -> Verification {
      if database.state.withLock({ $0.behaviour == .unreachable }) { return .untried("timeout") }
      return database.password(of: name).map { SecretBytes(copying: $0.utf8) } == password ? .works : .wrong("wrong")
    }
    func verify() throws(DatabaseError) {
      if user != "root", database.password(of: user) != password { throw DatabaseError("wrong") }
    }
    func checkUsernameTemplate() throws(DatabaseError) {}
    func username(for subject: UsernameSubject, template: String?) throws(DatabaseError) -> String { "user" }
    func createUser(_ new: NewUser) throws(DatabaseError) -> CreatedUser? { nil }
    func deleteUser(_ user: UserDeletion, leaving sessions: inout OpenSessions?) throws(DatabaseError) {}
    func rotateRoot(to password: SecretBytes, statements: [String]) throws(DatabaseError) {}
    func close() {}

    func updateUser(_ name: String, _ change: UserChange, statements: [String]) throws(DatabaseError) {
      guard case .credential(.password(let password)) = change else { return }
      let text = password.withBytes { String(decoding: $0, as: UTF8.self) }
      try database.state.withLock { state throws(DatabaseError) in
        switch state.behaviour {
        case .unreachable: throw DatabaseError("timeout", isUnavailable: true)
        case .refusing: throw DatabaseError("rejected", isRefusal: true)
        case .breakingBefore: throw DatabaseError("connection lost", isOutcomeUnknown: true)
        case .working, .breakingAfter: break
        }
        if user != "root", state.passwords[user] != self.password {
          throw DatabaseError("password authentication failed")
        }
        guard state.passwords[name] != nil else {
          throw DatabaseError("role \"\(name)\" does not exist", isRefusal: true)
        }
        if state.hasHistory, state.passwords[name] == text {
          throw DatabaseError("the password contradicts the history", isRefusal: true)
        }
        state.passwords[name] = text
        state.changes += 1
        state.changedBy = user
        if state.behaviour == .breakingAfter { throw DatabaseError("connection lost", isOutcomeUnknown: true) }
      }
    }
  }
}

/// A store that refuses writes after a number of commits, to simulate a crash.
final class CrashingStore: LogicalStore {
  let store = MemoryStore()
  /// The number of remaining commits. Nil for no limit.
  let remainingCommits = Locked<Int?>(nil)

  func get(_ key: String) throws(StoreError) -> StoredValue? { try store.get(key) }
  func list(_ prefix: String, after: String?, limit: Int) throws(StoreError) -> [String] {
    try store.list(prefix, after: after, limit: limit)
  }
  func commit(_ batch: WriteBatch) throws(StoreError) -> CommitIndex {
    let accepts = remainingCommits.withLock { remainingCommits in
      guard let left = remainingCommits else { return true }
      remainingCommits = max(0, left - 1)
      return left > 0
    }
    if !accepts { throw .unavailable("crashed") }
    return try store.commit(batch)
  }
}

private struct NoOrigin: CallOrigin {}

/// A mount with the connection `lab`, and a clock that tests control.
final class StaticRoleMount: Sendable {
  let database = PasswordDatabase()
  let store = CrashingStore()
  let now = Locked(Timestamp(seconds: 1_780_000_000))
  private let random: RandomSource
  private let verifiesCredentials: Bool
  private let current: Locked<DatabaseMount?> = Locked(nil)

  init(seed: UInt64 = 1, verifiesCredentials: Bool = false) throws {
    self.verifiesCredentials = verifiesCredentials
    random = .seeded(seed)
    restart()
    var connection = ConnectionRecord(pluginName: "pretended")
    connection.allowedRoles = ["*"]
    connection.details = ["username": "root"]
    try mount.storage.put(DatabaseMount.Folder.connections + "lab", connection.encoded)
  }

  var mount: DatabaseMount {
    guard let mount = current.withLock({ $0 }) else { preconditionFailure("restart() has set the mount") }
    return mount
  }

  /// Simulates a crash: a new mount uses the same storage.
  func restart() {
    store.remainingCommits.withLock { $0 = nil }
    let now = now
    var context = MountContext(
      path: { "database/" }, accessor: "database_1", uuid: "u", type: "database",
      storage: StorageView(store, prefix: "mount/"), clock: WallClock { now.withLock { $0 } }, random: random,
      settings: { MountSettings(defaultTTL: .hours(768), maxTTL: .hours(768), options: [:]) }, log: { _, _ in })
    context.verifiesCredentials = verifiesCredentials
    let mount = DatabaseMount(context: context, plugins: [database.type])
    current.withLock { $0 = mount }
  }

  func step(_ span: TimeSpan) { now.withLock { $0 = $0 + span } }

  /// Runs the background work. Returns when it is due next.
  @discardableResult func work() throws -> Timestamp? { try mount.rotateStaticRoles(now: now.withLock { $0 }) }

  /// The response's data. Nil if it is empty.
  @discardableResult
  func call(_ operation: EngineAPI.Operation, _ path: String, _ fields: JSONObject = [:]) throws -> JSONObject? {
    let engine = MountedEngine(mount)
    let match = try #require(try engine.match(path, isList: operation == .list))
    let (route, captures) = (match.route, match.captures)
    let reply = try route.run(
      Call(
        id: "id", operation: operation, mountPoint: "database/", path: path, captures: captures, fields: fields,
        rawBody: [], headers: [:], remoteAddress: "127.0.0.1", now: now.withLock { $0 }, principal: nil, wrapTTL: nil,
        origin: NoOrigin()))
    guard case .data(let text) = reply.content else { return nil }
    return try text.parsed().objectValue
  }

  /// The error's message. Nil if the call succeeds.
  func errorMessage(_ operation: EngineAPI.Operation, _ path: String, _ fields: JSONObject = [:]) throws -> String? {
    do {
      try call(operation, path, fields)
      return nil
    } catch let error as EngineError { return error.messages.first } catch is StoreError { return "store" }
  }

  func make(_ name: String = "app", user: String = "app_static", _ more: JSONObject = ["rotation_period": 3600]) throws
  {
    var fields: JSONObject = ["db_name": "lab", "username": .string(user)]
    for member in more.members { fields[member.name] = member.value }
    try call(.update, "static-roles/\(name)", fields)
  }

  func password(_ name: String = "app") throws -> String? {
    try call(.read, "static-creds/\(name)")?["password"]?.stringValue
  }
}
