import EngineAPI
import JSONText
import MemoryStore
import Primitives
import StorageAPI
import Testing
import UserLockout

@testable import Kernel

private struct UnencryptedStore: LogicalStore {
  let store = MemoryStore()
  func get(_ key: String) throws(StoreError) -> StoredValue? { try store.get(key) }
  func list(_ prefix: String, after: String?, limit: Int) throws(StoreError) -> [String] {
    try store.list(prefix, after: after, limit: limit)
  }
  func commit(_ batch: WriteBatch) throws(StoreError) -> CommitIndex { try store.commit(batch) }
}

private let start = Timestamp(seconds: 1_700_000_000)

/// A mount whose only valid password is "right".
private struct TestMount {
  let store = UnencryptedStore()
  var entry = MountEntry(
    mountClass: .auth, path: "m/", type: "userpass", description: "", accessor: "auth_userpass_1", uuid: "u")

  func makeGuard(rules: StringMap<LockoutRule> = [:], at now: Timestamp = start) throws -> LoginGuard {
    let loginGuard = LoginGuard(store: store, rules: rules)
    try loginGuard.load(now: now)
    return loginGuard
  }

  /// Returns the status of a login.
  func login(
    _ loginGuard: LoginGuard, _ password: String, as name: String = "ann", at now: Timestamp = start,
    meanwhile: () -> Void = {}
  ) throws -> Int {
    do {
      let reply = try loginGuard.guarded(entry, now: now, name: { name }) {
        meanwhile()
        guard password == "right" else { throw EngineError.failedLogin("wrong") }
        return Reply(.login(LoginGrant(aliasName: name, displayName: name, policies: [])))
      }
      return reply.status ?? 200
    } catch let error as EngineError { return error.status }
  }
}

struct LoginGuardTests {
  @Test func fiveWrongPasswordsLockOut() throws {
    let mount = TestMount()
    let loginGuard = try mount.makeGuard()
    for _ in 0..<5 { #expect(try mount.login(loginGuard, "wrong") == 400) }
    #expect(try mount.login(loginGuard, "right") == 403)
    #expect(try mount.login(loginGuard, "wrong") == 403)
    #expect(try mount.login(loginGuard, "right", as: "bob") == 200)
    let locked = loginGuard.lockedUsers(accessor: nil, now: start)
    #expect(locked.map(\.accessor) == ["auth_userpass_1"])
    #expect(locked.flatMap(\.names) == ["ann"])
    #expect(loginGuard.lockedUsers(accessor: "other", now: start).isEmpty)
    #expect(try mount.login(loginGuard, "right", at: start + .minutes(15)) == 200)
  }

  @Test func successfulLoginResetsTheCounter() throws {
    let mount = TestMount()
    let loginGuard = try mount.makeGuard()
    for _ in 0..<3 {
      for _ in 0..<4 { #expect(try mount.login(loginGuard, "wrong") == 400) }
      #expect(try mount.login(loginGuard, "right") == 200)
    }
  }

  @Test func lockSurvivesARestartAndExpires() throws {
    let mount = TestMount()
    let loginGuard = try mount.makeGuard()
    for _ in 0..<5 { _ = try mount.login(loginGuard, "wrong") }
    #expect(try mount.login(mount.makeGuard(), "right") == 403)
    let later = start + .minutes(15)
    #expect(try mount.login(mount.makeGuard(at: later), "right", at: later) == 200)
    #expect(try mount.store.list(StoragePaths.lockedUsers, after: nil, limit: .max).isEmpty)
  }

  @Test func unlockingIsStored() throws {
    let mount = TestMount()
    let loginGuard = try mount.makeGuard()
    for _ in 0..<5 { _ = try mount.login(loginGuard, "wrong") }
    try loginGuard.unlock(LoginUser(mountAccessor: "auth_userpass_1", name: "ann"))
    #expect(try mount.login(loginGuard, "right") == 200)
    #expect(try mount.login(mount.makeGuard(), "right") == 200)
  }

  @Test func simultaneousGuessesRespectTheThreshold() throws {
    let mount = TestMount()
    let loginGuard = try mount.makeGuard()
    // While these logins are being checked, five others fail.
    func fail() { for _ in 0..<5 { _ = try? mount.login(loginGuard, "wrong") } }
    #expect(try mount.login(loginGuard, "right", meanwhile: fail) == 403)
    try loginGuard.unlock(LoginUser(mountAccessor: "auth_userpass_1", name: "ann"))
    #expect(try mount.login(loginGuard, "wrong", meanwhile: fail) == 403)
  }

  @Test func otherFailuresDoNotCount() throws {
    let mount = TestMount()
    let loginGuard = try mount.makeGuard()
    for _ in 0..<10 {
      #expect(throws: EngineError.invalid("missing")) {
        try loginGuard.guarded(mount.entry, now: start, name: { "ann" }) { throw EngineError.invalid("missing") }
      }
    }
    #expect(try mount.login(loginGuard, "right") == 200)
  }

  @Test func mountSettingsOverrideTheConfiguration() throws {
    var mount = TestMount()
    var all = LockoutRule()
    all.threshold = 2
    var typed = LockoutRule()
    typed.threshold = 3
    #expect(try mount.makeGuard(rules: ["all": all]).rule(for: mount.entry).threshold == 2)
    let loginGuard = try mount.makeGuard(rules: ["all": all, "userpass": typed])
    #expect(loginGuard.rule(for: mount.entry).threshold == 3)
    mount.entry.configuration.userLockout = [
      "lockout_threshold": "7", "lockout_duration": "5m", "lockout_counter_reset_duration": 60,
    ]
    #expect(loginGuard.rule(for: mount.entry).threshold == 7)
    #expect(loginGuard.rule(for: mount.entry).duration == .minutes(5))
    #expect(loginGuard.rule(for: mount.entry).counterReset == .minutes(1))
    mount.entry.configuration.userLockout = ["lockout_disable": true]
    for _ in 0..<20 { #expect(try mount.login(loginGuard, "wrong") == 400) }
    #expect(try mount.login(loginGuard, "right") == 200)
  }
}
