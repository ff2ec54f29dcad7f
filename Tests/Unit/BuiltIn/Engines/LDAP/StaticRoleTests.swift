import EngineAPI
import EngineFixture
import JSONText
import LDAPClient
import MemoryStore
import Primitives
import Testing

@testable import LDAPEngine

struct StaticRoleTests {
  private let directory = FakeDirectory("deploy", "backup")
  private let role: JSONObject = ["username": "deploy", "rotation_period": "1h"]

  @Test func thePasswordIsRotatedWhenItIsDue() throws {
    let mount = try MountedLDAP(directory)
    #expect(try mount.call(.update, "static-role/app", role).status == 204)
    let first = try mount.call(.read, "static-cred/app").text("password")
    #expect(first.utf8.count == 64 && directory.password("deploy") == first)
    mount.step(.minutes(59))
    _ = try mount.engine.work(mount.now.withLock { $0 })
    #expect(directory.password("deploy") == first)
    mount.step(.minutes(1))
    let next = try mount.engine.work(mount.now.withLock { $0 })
    #expect(next == mount.now.withLock { $0 + .hours(1) })
    let response = try mount.call(.read, "static-cred/app")
    #expect(response.text("last_password") == first && response.text("password") == directory.password("deploy"))
    #expect(response.text("password") != first)
  }

  @Test func aRotationInTheFutureIsDueNow() throws {
    let mount = try MountedLDAP(directory)
    _ = try mount.engine.work(mount.now.withLock { $0 })
    mount.step(.hours(1000))
    try mount.call(.update, "static-role/app", role)
    let first = directory.password("deploy")
    mount.step(.hours(-1000))
    let now = mount.now.withLock { $0 }
    #expect(try mount.engine.work(now) == now + .hours(1))
    #expect(directory.password("deploy") != first)
  }

  @Test func aRefusedRotationKeepsThePassword() throws {
    let mount = try MountedLDAP(directory)
    try mount.call(.update, "static-role/app", role)
    let before = try mount.call(.read, "static-cred/app")
    directory.state.withLock { $0.failures = [LDAPError(.refused, "Constraint violation")] }
    #expect(try mount.call(.update, "rotate-role/app").status == 400)
    #expect(try mount.call(.read, "static-cred/app") == before)
    #expect(before.text("password") == directory.password("deploy"))
  }

  @Test(arguments: [true, false]) func anInterruptedRotationIsFinished(hasEffect: Bool) throws {
    let store = MemoryStore()
    let mount = try MountedLDAP(directory, store: store)
    try mount.call(.update, "static-role/app", role)
    directory.state.withLock { state in
      state.failsAfterwards = hasEffect
      state.failures = [LDAPError(.timeout, "timeout")]
    }
    #expect(try mount.call(.update, "rotate-role/app").status == 500)
    let restarted = try MountedLDAP(directory, store: store)
    _ = try restarted.engine.work(restarted.now.withLock { $0 })
    #expect(try restarted.call(.read, "static-cred/app").text("password") == directory.password("deploy"))
  }

  /// A directory with a history of passwords refuses to set the same one again.
  @Test func aRefusedRetryUsesAnotherPassword() throws {
    let mount = try MountedLDAP(directory)
    try mount.call(.update, "static-role/app", role)
    directory.state.withLock { state in
      state.failsAfterwards = true
      state.failures = [LDAPError(.timeout, "timeout")]
    }
    #expect(try mount.call(.update, "rotate-role/app").status == 500)
    directory.state.withLock { state in
      state.failsAfterwards = false
      state.failures = [LDAPError(.refused, "Password is in history of old passwords")]
    }
    for _ in 0..<2 {
      mount.step(.minutes(6))
      _ = try mount.engine.work(mount.now.withLock { $0 })
    }
    #expect(try mount.call(.read, "static-cred/app").text("password") == directory.password("deploy"))
  }

  @Test func aRoleThatCannotBeRotatedIsNotCreated() throws {
    let mount = try MountedLDAP(directory)
    #expect(
      try mount.call(.update, "static-role/app", ["username": "nobody", "rotation_period": "1h"]).error
        == "expected one matching entry, but received 0")
    directory.state.withLock { $0.isAway = true }
    #expect(try mount.call(.update, "static-role/app", role).status == 500)
    directory.state.withLock { $0.isAway = false }
    #expect(try mount.call(.read, "static-role/app").status == 404)
    #expect(try mount.call(.update, "static-role/app", role).status == 204)
    // Directories ignore case in names.
    let other: JSONObject = ["username": "Deploy", "rotation_period": "1h"]
    #expect(try mount.call(.update, "static-role/b", other).error.contains("already managed"))
  }

  @Test func activeDirectoryGetsItsOwnAttribute() throws {
    directory.state.withLock { $0.isActiveDirectory = true }
    let mount = try MountedLDAP(directory)
    #expect(try mount.call(.update, "rotate-root").status == 204)
    #expect(try mount.call(.update, "static-role/app", role).status == 204)
    #expect(try mount.call(.read, "static-cred/app").text("password") == directory.password("deploy"))
    #expect(directory.state.withLock { $0.changedAttributes } == ["unicodePwd", "unicodePwd"])
  }

  @Test func aChangeWithoutEffectIsReportedUntilItWorks() throws {
    let mount = try MountedLDAP(directory)
    try mount.call(.update, "static-role/app", role)
    directory.state.withLock { $0.ignoresPasswords = true }
    for path in ["rotate-root", "rotate-role/app"] {
      #expect(try mount.call(.update, path).error.contains("the old one works"))
    }
    #expect(try mount.call(.read, "static-cred/app").text("password") == directory.password("deploy"))
    #expect(try mount.engine.problems().map(\.name).sorted() == ["config", "deploy"])
    directory.state.withLock { $0.ignoresPasswords = false }
    mount.step(.minutes(6))
    _ = try mount.engine.work(mount.now.withLock { $0 })
    #expect(try mount.engine.problems().isEmpty)
    #expect(try mount.call(.update, "rotate-role/app").status == 204)
  }

  @Test func anEntryHasOneOwner() throws {
    let mount = try MountedLDAP(directory)
    func twin(_ entry: String) throws -> String {
      let fields: JSONObject = [
        "username": "x", "dn": .string(entry), "rotation_period": "1h", "skip_import_rotation": true,
      ]
      return try mount.call(.update, "static-role/twin", fields).error
    }
    try mount.call(.update, "library/set", ["service_account_names": "backup"])
    #expect(try twin("UID = Backup").contains("library/set") && twin("CN=vault").contains("rotate-root"))
    #expect(try mount.call(.update, "config", ["binddn": "uid=backup"]).error.contains("lock the engine out"))
    // Without the directory, nobody knows that these are one entry.
    directory.state.withLock { $0.isAway = true }
    try mount.call(
      .update, "static-role/app", ["username": "deploy", "rotation_period": "1h", "skip_import_rotation": true])
    #expect(try twin("uid=deploy").isEmpty)
    directory.state.withLock { $0.isAway = false }
    _ = try mount.engine.work(mount.now.withLock { $0 })
    #expect(try mount.engine.problems().map(\.name).sorted() == ["static-role/app", "static-role/twin"])
  }

  @Test func rotateRootChangesTheBindPassword() throws {
    let mount = try MountedLDAP(directory)
    #expect(try mount.call(.update, "rotate-root").status == 204)
    #expect(directory.state.withLock { $0.entries["cn=vault"] } != "vault-pw")
    #expect(try mount.call(.update, "static-role/app", role).status == 204)
    #expect(try mount.call(.read, "config").data?["last_bind_password_rotation"] != nil)
  }
}
