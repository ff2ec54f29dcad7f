import EngineAPI
import EngineFixture
import JSONText
import MemoryStore
import Primitives
import StorageAPI
import Testing

@testable import ManagedAccounts

/// Another system with accounts, and the creations that a test makes there.
private final class Trial {
  let store = MemoryStore()
  let now = Locked(Timestamp(seconds: 1_700_000_000))
  let accounts = Locked<StringSet>([])
  let failure = Locked<AccountError?>(nil)
  private(set) lazy var creations = restarted()

  /// The state after a restart of the server.
  func restarted() -> AccountCreations {
    let now = now
    return AccountCreations(.forTests(store: store, clock: WallClock { now.withLock { $0 } }))
  }

  func delete(_ account: JSONObject) throws {
    if let failure = failure.withLock({ $0 }) { throw failure }
    accounts.withLock { _ = $0.remove(account["name"]?.stringValue ?? "") }
  }

  /// Creates an account, and then fails with `error`.
  func create(_ name: String, then error: AccountError? = nil) throws -> Reply {
    try creations.create(["name": .string(name)], now: now.withLock { $0 }, delete: delete) {
      accounts.withLock { _ = $0.insert(name) }
      if let error { throw error }
      var reply = Reply.data([:])
      reply.lease = LeaseRequest(kind: "k", internalData: [:], ttl: .zero, maxTTL: .zero, renewable: true)
      return reply
    }
  }

  var records: [String] {
    get throws { try store.list("mount/" + AccountCreations.folder, after: nil, limit: .max) }
  }

  func step(_ span: TimeSpan) -> Timestamp {
    now.withLock { now in
      now = now + span
      return now
    }
  }
}

struct AccountCreationTests {
  @Test func theCommitOfTheLeaseDeletesTheRecord() throws {
    let trial = Trial()
    let lease = try #require(try trial.create("a").lease)
    #expect(lease.internalData["name"] == "a")
    #expect(try trial.records.count == 1)
    _ = try trial.store.commit(lease.writesWithLease)
    #expect(try trial.records.isEmpty)
    #expect(try trial.creations.cleanUp(now: trial.step(.hours(1)), delete: trial.delete) == nil)
    #expect(trial.accounts.withLock { $0 } == ["a"])
  }

  @Test func anAccountWithoutALeaseIsDeletedAfterARestart() throws {
    let trial = Trial()
    let lease = try #require(try trial.create("a").lease)
    let restarted = trial.restarted()
    // The request to create it may still be on its way, so the account is deleted again later.
    let again = try #require(try restarted.cleanUp(now: trial.step(.seconds(1)), delete: trial.delete))
    #expect(trial.accounts.withLock { $0.isEmpty })
    trial.accounts.withLock { _ = $0.insert("a") }
    #expect(again == Timestamp(seconds: 1_700_000_180))
    #expect(try restarted.cleanUp(now: again, delete: trial.delete) == nil)
    #expect(try trial.accounts.withLock { $0.isEmpty } && trial.records.isEmpty)
    // The lease can no longer be created.
    #expect(throws: StoreError.conflict) { try trial.store.commit(lease.writesWithLease) }
  }

  @Test func aFailedCreationLeavesNothing() throws {
    let trial = Trial()
    #expect(throws: EngineError.invalid("no")) { try trial.create("a", then: AccountError("no", effect: .partial)) }
    #expect(try trial.accounts.withLock { $0.isEmpty } && trial.records.isEmpty)
  }

  @Test func anUnreachableSystemIsCleanedUpLater() throws {
    let trial = Trial()
    trial.failure.withLock { $0 = AccountError("away", isUnavailable: true) }
    #expect(throws: EngineError.self) {
      try trial.create("a", then: AccountError("away", effect: .unknown, isUnavailable: true))
    }
    let next = try trial.creations.cleanUp(now: trial.step(.seconds(1)), delete: trial.delete)
    #expect(next == Timestamp(seconds: 1_700_000_016))
    #expect(trial.accounts.withLock { $0 } == ["a"])
    trial.failure.withLock { $0 = nil }
    #expect(try trial.creations.cleanUp(now: trial.step(.hours(1)), delete: trial.delete) == nil)
    #expect(try trial.accounts.withLock { $0.isEmpty } && trial.records.isEmpty)
  }

  @Test func aRefusedCleanupIsReportedAndBacksOff() throws {
    let trial = Trial()
    #expect(throws: EngineError.self) { try trial.create("a", then: AccountError("away", effect: .unknown)) }
    var attempts = 0
    for _ in 0..<120 {
      _ = try trial.creations.cleanUp(now: trial.step(.seconds(30))) { _ in
        attempts += 1
        throw AccountError("it owns a table")
      }
    }
    #expect(attempts == 4)
    #expect(trial.creations.problems == [EngineProblem(.unleased, of: "a", error: "it owns a table")])
    #expect(try trial.creations.cleanUp(now: trial.step(.hours(1)), delete: trial.delete) == nil)
    #expect(trial.creations.problems.isEmpty)
  }

  @Test func aRefusedFirstStepDeletesNothing() throws {
    let trial = Trial()
    trial.accounts.withLock { _ = $0.insert("a") }
    #expect(throws: EngineError.invalid("exists")) { try trial.create("a", then: AccountError("exists")) }
    #expect(trial.accounts.withLock { $0 } == ["a"])
    #expect(try trial.records.isEmpty)
  }

  @Test func aRevocationIsRetriedWhileTheSystemIsAway() throws {
    let trial = Trial()
    var lease = try #require(try trial.create("a").lease)
    lease.issued = trial.now.withLock { $0 }
    trial.failure.withLock { $0 = AccountError("away", isUnavailable: true) }
    #expect(throws: EngineError(status: 503, messages: ["away"])) {
      try trial.creations.revoke(lease, delete: trial.delete)
    }
    trial.failure.withLock { $0 = nil }
    try trial.creations.revoke(lease, delete: trial.delete)
    #expect(trial.accounts.withLock { $0.isEmpty })
  }
}
