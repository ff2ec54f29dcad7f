import EngineAPI
import JSONText
import Primitives
import SecretMemory
import StorageAPI
import Testing

@testable import DatabaseEngine

@Suite struct ConnectionTests {
  @Test func aRecordReadsBack() throws {
    var record = ConnectionRecord(pluginName: "fake")
    record.details = ["connection_url": "x", "max_open_connections": 3]
    record.secrets = ["password": SecretBytes(copying: "p\u{e9}\"".utf8)]
    record.allowedRoles = ["a", "b*"]
    record.rootRotationStatements = ["x"]
    record.passwordPolicy = "strong"
    record.isVerified = false
    #expect(try ConnectionRecord(encoded: record.encoded) == record)
    #expect(throws: (any Error).self) { try ConnectionRecord(encoded: []) }
    #expect(throws: (any Error).self) { try ConnectionRecord(encoded: Array("{}".utf8)) }
  }

  @Test func secretsAreNeverShown() throws {
    let m = try DynamicRoleMount()
    try m.call(.update, "config/lab", ["private_key": "k", "service_account_json": "j", "owner": "team"])
    let data = try m.data(try m.call(.read, "config/lab"))
    #expect(data["connection_details"] == ["username": "root", "owner": "team"])
  }

  @Test func aRefusedWriteChangesNothing() throws {
    let m = try DynamicRoleMount()
    let before = try m.storage.get("connections/lab")?.bytes
    #expect(throws: EngineError.self) { try m.call(.update, "config/lab", ["password": "wrong"]) }
    #expect(try m.storage.get("connections/lab")?.bytes == before)
  }

  @Test func aDatabaseIsOpenedOnceAndAgainWhenItsConnectionChanges() throws {
    let m = try DynamicRoleMount()
    let openCount = { m.database.state.withLock { $0.connectedCount } }
    let before = openCount()
    _ = try m.call(.read, "creds/app")
    _ = try m.call(.read, "creds/app")
    #expect(openCount() == before + 1)
    try m.call(.update, "config/lab", ["verify_connection": false])
    _ = try m.call(.read, "creds/app")
    #expect(openCount() == before + 2)
    try m.call(.update, "reset/lab")
    _ = try m.call(.read, "creds/app")
    #expect(openCount() == before + 3)
    try m.mount.close()
    #expect(m.database.state.withLock { $0.openCount == $0.closeCount })
  }

  @Test(arguments: ["reset/absent", "rotate-root/absent"]) func anUnknownConnectionIsTheClientsMistake(path: String)
    throws
  {
    let m = try DynamicRoleMount()
    #expect { try m.call(.update, path) } throws: { ($0 as? EngineError)?.status == 400 }
  }

  @Test func rolesOfOtherConnectionsAreRefused() throws {
    let m = try DynamicRoleMount()
    try m.call(.update, "config/lab", ["allowed_roles": "report-*"])
    #expect(throws: EngineError.list(status: 500, ["\"app\" is not an allowed role"])) {
      try m.call(.read, "creds/app")
    }
    #expect(try m.creations.isEmpty)
  }

  @Test func passwordsByPolicies() throws {
    let m = try DynamicRoleMount()
    func password() throws -> String? { try m.data(try m.call(.read, "creds/app"))["password"]?.stringValue }
    #expect(try password()?.utf8.count == 20)
    try m.call(.update, "config/lab", ["password_policy": "connection"])
    #expect(try password() == "by-connection")
    try m.call(.update, "roles/app", ["credential_config": ["password_policy": "role"]])
    #expect(try password() == "by-role")
  }
}

@Suite struct RootRotationTests {
  private func storedPassword(_ m: DynamicRoleMount) throws -> String? {
    let stored = try m.storage.get("connections/lab")?.bytes ?? []
    return (try? ConnectionRecord(encoded: stored))?.secrets["password"]?.withBytes {
      String(decoding: $0, as: UTF8.self)
    }
  }

  private func actualPassword(_ m: DynamicRoleMount) -> String? { m.database.state.withLock { $0.passwords["root"] } }

  @Test func theNewPasswordIsUsed() throws {
    let m = try DynamicRoleMount()
    try m.call(.update, "rotate-root/lab")
    #expect(actualPassword(m) != "rootpw")
    #expect(try storedPassword(m) == actualPassword(m))
    #expect(try m.storage.list("root-rotations/").isEmpty)
    _ = try m.call(.read, "creds/app")
  }

  @Test func aRefusalChangesNothing() throws {
    let m = try DynamicRoleMount()
    m.database.fail(.refused)
    #expect(throws: EngineError.self) { try m.call(.update, "rotate-root/lab") }
    #expect(try storedPassword(m) == "rootpw")
    #expect(try m.storage.list("root-rotations/").isEmpty)
  }

  @Test func aStatementThatTheDatabaseExecutesLateDoesNoHarm() throws {
    let m = try DynamicRoleMount()
    m.database.fail(.brokeBefore)
    #expect(throws: EngineError.self) { try m.call(.update, "rotate-root/lab") }
    let late = try #require(try m.storage.get("root-rotations/lab")?.bytes)
    #expect(try m.work() == nil)
    m.database.state.withLock { $0.passwords["root"] = String(decoding: late, as: UTF8.self) }
    #expect(try storedPassword(m) == actualPassword(m))
    #expect(try m.storage.list("root-rotations/").isEmpty)
  }

  /// The database has the new password, and the rotation stores it only after the revocation's login was refused.
  @Test func aRevocationDuringARotationWaitsForTheNewPassword() throws {
    let m = try DynamicRoleMount()
    let lease = try m.storeLease(try m.call(.read, "creds/app"))
    m.database.fail(.brokeAfter)
    #expect(throws: EngineError.self) { try m.call(.update, "rotate-root/lab") }
    m.database.state.withLock { $0.afterRefusedLogin = { _ = try? m.work() } }
    try m.mount.revoke(lease)
    #expect(m.database.users.isEmpty)
  }

  /// A failing request requests background work before it has ended.
  @Test func aRunningRotationIsCheckedAgain() throws {
    let m = try DynamicRoleMount()
    m.database.fail(.brokeAfter)
    #expect(throws: EngineError.self) { try m.call(.update, "rotate-root/lab") }
    _ = try m.mount.rotating.withLock { $0.insert("lab") }
    let next = try #require(try m.work())
    _ = try m.mount.rotating.withLock { $0.remove("lab") }
    m.now.withLock { $0 = next }
    #expect(try m.work() == nil)
    #expect(try storedPassword(m) == actualPassword(m))
  }

  @Test(arguments: [FakeDatabase.Failure.brokeBefore, .brokeAfter])
  func afterAFailureTheStoredPasswordWorks(_ failure: FakeDatabase.Failure) throws {
    let m = try DynamicRoleMount()
    m.database.fail(failure, .unavailable, .unavailable)
    #expect(throws: EngineError.self) { try m.call(.update, "rotate-root/lab") }
    m.restart()
    let next = try #require(try m.work())
    m.now.withLock { $0 = next }
    #expect(try m.work() == nil)
    #expect(try storedPassword(m) == actualPassword(m))
    #expect(try m.storage.list("root-rotations/").isEmpty)
    _ = try m.call(.read, "creds/app")
  }
}

@Suite struct RootPasswordTests {
  private func record(_ details: JSONObject) -> ConnectionRecord {
    var record = ConnectionRecord(pluginName: "fake")
    record.details = details
    return record
  }

  private func stored(_ details: JSONObject) -> String? {
    var record = record(details)
    record.setLogin(password: SecretBytes(copying: "a%b@c".utf8), ConnectionURLFormat())
    return record.secrets["password"]?.withBytes { String(decoding: $0, as: UTF8.self) }
  }

  /// If the operator escapes values for the URL, the engine does too.
  @Test func theNewPasswordIsEscapedLikeTheOldOne() {
    #expect(stored(["connection_url": "postgresql://{{username}}:{{password}}@h/d"]) == "a%b@c")
    #expect(
      stored(["connection_url": "postgresql://{{username}}:{{password}}@h/d", "disable_escaping": true]) == "a%25b%40c")
    #expect(stored(["connection_url": "host=h password='{{password}}'", "disable_escaping": "true"]) == "a%b@c")
  }

  @Test func aURLWithAPlainPasswordHasNoPlaceholder() {
    #expect(!record(["connection_url": "postgresql://{{username}}:plain@h/d"]).usesStoredPassword)
    #expect(record(["connection_url": "postgresql://{{username}}:{{password}}@h/d"]).usesStoredPassword)
  }
}
