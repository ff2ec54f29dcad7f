import EngineAPI
import JSONText
import Primitives
import StorageAPI
import Testing

@testable import DatabaseEngine

/// After any failure, each user has a lease or is deleted.
@Suite struct CreationTests {
  @Test func theLeaseReplacesTheCreationRecord() throws {
    let m = try DynamicRoleMount()
    let reply = try m.call(.read, "creds/app")
    #expect(try m.creations.count == 1)
    let lease = try m.storeLease(reply)
    #expect(try m.creations.isEmpty)
    #expect(m.database.users.count == 1)
    m.step(.hours(1))
    try m.work()
    #expect(m.database.users.count == 1)
    try m.mount.revoke(lease)
    #expect(m.database.users.isEmpty)
    // A second revocation succeeds.
    try m.mount.revoke(lease)
  }

  @Test func aCrashBeforeTheLeaseDeletesTheUser() throws {
    let m = try DynamicRoleMount()
    try m.call(.read, "creds/app")
    m.restart()
    #expect(m.database.users.count == 1)
    try m.finishCleanup()
    #expect(m.database.users.isEmpty)
    #expect(try m.creations.isEmpty)
  }

  @Test func aUserThatAppearsAfterTheCleanupIsDeleted() throws {
    let m = try DynamicRoleMount()
    try m.call(.read, "creds/app")
    m.restart()
    let late = m.database.state.withLock { $0.users }
    try m.work()
    #expect(m.database.users.isEmpty)
    m.database.state.withLock { $0.users = late }
    try m.finishCleanup()
    #expect(m.database.users.isEmpty)
    #expect(try m.creations.isEmpty)
  }

  @Test func aLateLeaseIsRefused() throws {
    let m = try DynamicRoleMount()
    let reply = try m.call(.read, "creds/app")
    m.step(.minutes(2))
    try m.work()
    #expect(m.database.users.isEmpty)
    #expect(throws: StoreError.conflict) { try m.storeLease(reply) }
  }

  @Test func theCleanupWaitsForTheLease() throws {
    let m = try DynamicRoleMount()
    let reply = try m.call(.read, "creds/app")
    let next = try m.work()
    #expect(next.map { $0 > m.now.withLock { $0 } } == true)
    #expect(m.database.users.count == 1)
    _ = try m.storeLease(reply)
  }

  @Test func aRefusedCreationLeavesNothing() throws {
    let m = try DynamicRoleMount()
    m.database.fail(.refused)
    #expect(throws: EngineError.self) { try m.call(.read, "creds/app") }
    #expect(try m.creations.isEmpty)
  }

  @Test(arguments: [FakeDatabase.Failure.brokeBefore, .brokeAfter])
  func aBrokenConnectionIsCleanedUp(_ failure: FakeDatabase.Failure) throws {
    let m = try DynamicRoleMount()
    m.database.fail(failure, .unavailable)
    m.workRequests.withLock { $0 = [] }
    #expect(throws: EngineError.self) { try m.call(.read, "creds/app") }
    let now = m.now.withLock { $0 }
    #expect(m.workRequests.withLock { $0.min() } == now)
    _ = try #require(try m.work())
    #expect(try m.creations.count == 1)
    try m.finishCleanup()
    #expect(m.database.users.isEmpty)
    #expect(try m.creations.isEmpty)
  }

  @Test func aLateUserIsDeletedWhenTheDatabaseIsBack() throws {
    let m = try DynamicRoleMount()
    m.database.state.withLock { $0.whileCreating = { m.step(.minutes(3)) } }
    m.database.fail(nil, .unavailable)
    #expect(throws: EngineError.self) { try m.call(.read, "creds/app") }
    #expect(m.database.users.count == 1)
    try m.finishCleanup()
    #expect(m.database.users.isEmpty)
  }

  @Test func aLeaseThatCannotBeStoredIsRevoked() throws {
    let m = try DynamicRoleMount()
    let lease = try #require(try m.call(.read, "creds/app").lease)
    try m.mount.revoke(lease)
    #expect(m.database.users.isEmpty)
    #expect(try m.creations.isEmpty)
  }

  @Test func aLeaseThatCannotBeStoredWhileTheDatabaseIsDown() throws {
    let m = try DynamicRoleMount()
    let lease = try #require(try m.call(.read, "creds/app").lease)
    m.database.fail(.unavailable)
    #expect(throws: EngineError.self) { try m.mount.revoke(lease) }
    #expect(try m.creations.count == 1)
    try m.finishCleanup()
    #expect(m.database.users.isEmpty)
    #expect(try m.creations.isEmpty)
  }
}

@Suite struct LeasedUserTests {
  @Test func aRenewalMovesTheExpiration() throws {
    let m = try DynamicRoleMount()
    let lease = try m.storeLease(try m.call(.read, "creds/app"))
    m.step(.minutes(30))
    let renewed = try m.mount.renew(lease, increment: .hours(1))
    #expect(renewed.ttl == .hours(1) && renewed.maxTTL == .hours(2))
    let now = m.now.withLock { $0 }
    #expect(m.database.state.withLock { Array($0.users.values) } == [now + .hours(1) + DatabaseMount.grace])
    // Not beyond the role's maximum.
    _ = try m.mount.renew(lease, increment: .hours(9))
    #expect(m.database.state.withLock { Array($0.users.values) } == [now + .minutes(90) + DatabaseMount.grace])
  }

  @Test func withoutItsRoleALeaseIsRevokedButNotRenewed() throws {
    let m = try DynamicRoleMount()
    try m.call(.update, "roles/app", ["revocation_statements": "DROP"])
    let lease = try m.storeLease(try m.call(.read, "creds/app"))
    try m.call(.delete, "roles/app")
    #expect(throws: EngineError.invalid("error during renew: could not find role with name \"app\"")) {
      try m.mount.renew(lease, increment: .zero)
    }
    try m.mount.revoke(lease)
    #expect(m.database.users.isEmpty)
    #expect(m.database.state.withLock { $0.deletedWith } == [["DROP"]])
  }

  @Test func onlyAnUnavailableDatabaseIsRetriedForever() throws {
    let m = try DynamicRoleMount()
    let lease = try m.storeLease(try m.call(.read, "creds/app"))
    func status(_ failure: FakeDatabase.Failure) -> Int? {
      m.database.fail(failure)
      do { try m.mount.revoke(lease) } catch { return (error as? EngineError)?.status }
      return nil
    }
    #expect(status(.unavailable) == 503)
    #expect(status(.brokeBefore) == 503)
    #expect(status(.refused) == 400)
  }
}
