import EngineAPI
import JSONText
import Primitives
import StorageAPI
import Testing

@testable import DatabaseEngine

/// Interrupts rotations at every step. Afterwards, the stored password must work.
@Suite struct RotationFailureTests {
  private func mounted(_ seed: UInt64 = 1) throws -> StaticRoleMount {
    let mounted = try StaticRoleMount(seed: seed)
    mounted.database.add("app_static", password: "first")
    return mounted
  }

  /// The first commit stores the intent, the second the result. Without the second one, the process crashed right after
  /// the statement.
  @Test(arguments: 0...3) func aCrashDuringARotation(commits: Int) throws {
    let mounted = try mounted()
    try mounted.make()
    let before = try mounted.password()
    mounted.store.remainingCommits.withLock { $0 = commits }
    _ = try mounted.errorMessage(.update, "rotate-role/app")
    #expect((mounted.database.password(of: "app_static") == before) == (commits == 0))
    mounted.restart()
    try mounted.work()
    #expect(try mounted.password() == mounted.database.password(of: "app_static"))
    #expect(try mounted.mount.storage.list(DatabaseMount.Folder.staticRotations).isEmpty)
  }

  @Test(arguments: 0...3) func aCrashDuringTheCreationOfARole(commits: Int) throws {
    let mounted = try mounted()
    mounted.store.remainingCommits.withLock { $0 = commits }
    _ = try mounted.errorMessage(
      .update, "static-roles/app", ["db_name": "lab", "username": "app_static", "rotation_period": 3600])
    mounted.restart()
    try mounted.work()
    if commits == 0 {
      #expect(mounted.database.password(of: "app_static") == "first")
    } else {
      #expect(try mounted.password() == mounted.database.password(of: "app_static"))
      #expect(try mounted.call(.read, "static-roles/app")?["rotation_period"] == 3600)
    }
    #expect(try mounted.mount.storage.list(DatabaseMount.Folder.staticRotations).isEmpty)
  }

  @Test(arguments: PasswordDatabase.Behaviour.allCases) func aDatabaseThatFails(behaviour: PasswordDatabase.Behaviour)
    throws
  {
    let mounted = try mounted()
    try mounted.make()
    mounted.database.set(behaviour)
    let errorMessage = try mounted.errorMessage(.update, "rotate-role/app")
    #expect((errorMessage == nil) == (behaviour == .working))
    let isRetried = behaviour == .breakingBefore || behaviour == .breakingAfter
    #expect((errorMessage ?? "").contains("retries will continue") == isRetried)
    mounted.database.set(.working)
    mounted.step(.minutes(6))
    try mounted.work()
    #expect(try mounted.password() == mounted.database.password(of: "app_static"))
    #expect(try mounted.mount.storage.list(DatabaseMount.Folder.staticRotations).isEmpty)
  }

  @Test func storedRolesThatCollideAreNamed() throws {
    let mounted = try mounted()
    try mounted.make()
    var role = try #require(try mounted.mount.staticRoles["app"].get())
    try mounted.mount.staticRoles["twin"].put(role)
    role.username = "root"
    try mounted.mount.staticRoles["own"].put(role)
    #expect(try mounted.mount.problems().map(\.name) == ["app", "own", "twin"])
    #expect(try mounted.errorMessage(.update, "rotate-role/own")?.contains("rotate-root/lab") == true)
    for name in ["own", "twin"] { try mounted.call(.delete, "static-roles/" + name) }
    #expect(try mounted.mount.problems().isEmpty)
  }

  @Test func theRetryDelayDoubles() throws {
    let mounted = try mounted()
    try mounted.make()
    mounted.database.set(.unreachable)
    mounted.step(.hours(1))
    var pauses: [Int64] = []
    for _ in 0..<8 {
      let now = mounted.now.withLock { $0 }
      let next = try #require(try mounted.work())
      pauses.append((next - now).seconds)
      mounted.now.withLock { $0 = next }
    }
    #expect(pauses == [5, 10, 20, 40, 80, 160, 300, 300])
    mounted.database.set(.working)
    try mounted.work()
    #expect(try mounted.password() == mounted.database.password(of: "app_static"))
    #expect(try mounted.work() == mounted.now.withLock { $0 } + .hours(1))
  }

  /// An intent that the database rejects must not block all later passwords.
  @Test func aRejectedRetryUsesANewPassword() throws {
    let mounted = try mounted()
    try mounted.make()
    mounted.database.set(.breakingBefore)
    _ = try mounted.errorMessage(.update, "rotate-role/app")
    let intent = try mounted.mount.storage.list(DatabaseMount.Folder.staticRotations)
    #expect(intent == ["app"])
    mounted.database.set(.refusing)
    mounted.step(.minutes(1))
    try mounted.work()
    #expect(try mounted.mount.storage.list(DatabaseMount.Folder.staticRotations).isEmpty)
    mounted.database.set(.working)
    #expect(try mounted.password() == mounted.database.password(of: "app_static"))
  }

  @Test func aRepeatedPasswordThatTheHistoryForbidsIsReplaced() throws {
    let mounted = try mounted()
    try mounted.make()
    mounted.database.state.withLock { $0.hasHistory = true }
    mounted.database.set(.breakingAfter)
    _ = try mounted.errorMessage(.update, "rotate-role/app")
    mounted.database.set(.working)
    mounted.step(.minutes(1))
    try mounted.work()
    #expect(try mounted.password() == mounted.database.password(of: "app_static"))
    #expect(try mounted.mount.storage.list(DatabaseMount.Folder.staticRotations).isEmpty)
  }

  @Test func anUnreachableDatabaseIsTriedOnce() throws {
    let mounted = try mounted()
    for index in 0..<10 {
      mounted.database.add("u\(index)", password: "p")
      try mounted.make("r\(index)", user: "u\(index)")
    }
    mounted.database.set(.unreachable)
    mounted.step(.hours(1))
    try mounted.work()
    mounted.database.set(.working)
    mounted.step(.seconds(5))
    try mounted.work()
    for index in 0..<10 {
      #expect(try mounted.password("r\(index)") == mounted.database.password(of: "u\(index)"))
    }
    #expect(mounted.database.changes == 20)
  }

  /// After any sequence of requests, failures, crashes and pauses, every stored password works as soon as the database
  /// does.
  @Test(arguments: 0..<60) func theStoredPasswordWorksAfterRandomFailures(seed: Int) throws {
    let random = RandomSource.seeded(UInt64(seed) &+ 100)
    let mounted = try StaticRoleMount(seed: UInt64(seed))
    let names = ["a", "b", "c"]
    for name in names { mounted.database.add("user_\(name)", password: "first") }
    for _ in 0..<80 {
      let name = names[Int(random.below(3))]
      let fields: JSONObject = [
        "db_name": "lab", "username": .string("user_\(name)"), "rotation_period": .int(Int64(5 + random.below(600))),
      ]
      switch random.below(10) {
      case 0, 1: _ = try mounted.errorMessage(.update, "static-roles/\(name)", fields)
      case 2, 3: _ = try mounted.errorMessage(.update, "rotate-role/\(name)")
      case 4: if random.below(3) == 0 { _ = try mounted.errorMessage(.delete, "static-roles/\(name)") }
      case 5: mounted.restart()
      case 6: mounted.store.remainingCommits.withLock { $0 = Int(random.below(4)) }
      case 7:
        mounted.database.set(PasswordDatabase.Behaviour.allCases[Int(random.below(5))])
      default:
        mounted.step(.seconds(Int64(random.below(400))))
        _ = try? mounted.work()
      }
    }
    mounted.database.set(.working)
    mounted.restart()
    for _ in 0..<5 {
      mounted.step(.minutes(5))
      try mounted.work()
    }
    for name in names {
      guard try mounted.call(.read, "static-roles/\(name)") != nil else { continue }
      #expect(try mounted.password(name) == mounted.database.password(of: "user_\(name)"), "\(name), seed \(seed)")
    }
    #expect(try mounted.mount.storage.list(DatabaseMount.Folder.staticRotations).isEmpty)
  }
}
