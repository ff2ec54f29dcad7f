import EngineAPI
import Primitives
import ServerMetrics
import Testing
import Tokens

@testable import Leases

@Suite struct FailedLeaseTests {
  /// The IDs in the list, which must agree with the count and the gauge.
  private func ids(_ state: FailureState, _ f: Fixture) throws -> [String] {
    let ids = try f.rootLeases.failed(state).map(\.id)
    #expect(try f.leases.failedCount(state) == ids.count)
    #expect(f.metrics.gauge("vault.expire.num_\(state.rawValue)_leases").value == Double(ids.count))
    return ids
  }

  /// A lease whose first revocation was refused.
  private func refusedLease(_ f: Fixture) throws -> Lease {
    let lease = try f.secret(token: try f.token().entry)
    f.sweep()
    f.system.state.withLock { $0.refusesAll = true }
    #expect(throws: EngineError.self) { try f.leases.revoke(lease.id, now: f.clock.now) }
    return lease
  }

  private func pass(minutes: Int, _ f: Fixture) {
    for _ in 0..<minutes {
      f.clock.advance(.minutes(1))
      f.sweep()
    }
  }

  @Test func leaseIsListedUntilItsRetrySucceeds() throws {
    var f = try Fixture()
    let lease = try refusedLease(f)
    #expect(try ids(.retrying, f) == [lease.id] && ids(.irrevocable, f).isEmpty)
    f.restart()
    f.sweep()
    #expect(try f.rootLeases.failed(.retrying).map(\.failure) == ["the database is away"])
    f.system.state.withLock { $0.refusesAll = false }
    pass(minutes: 1, f)
    #expect(try ids(.retrying, f).isEmpty && f.store.keys("sys/lease/").isEmpty)
  }

  @Test func irrevocableLeaseIsRetriedEachHourUntilItIsRevoked() throws {
    let f = try Fixture()
    let lease = try refusedLease(f)
    pass(minutes: 59, f)
    #expect(f.system.attempts == RevocationBackoff.maximumAttempts)
    #expect(try ids(.retrying, f).isEmpty && ids(.irrevocable, f) == [lease.id])
    pass(minutes: 120, f)
    #expect(f.system.attempts == RevocationBackoff.maximumAttempts + 2)
    #expect(try ids(.irrevocable, f) == [lease.id])
    f.system.state.withLock { $0.refusesAll = false }
    pass(minutes: 1, f)
    #expect(try !f.secretExists(lease) && ids(.irrevocable, f).isEmpty && f.store.keys("sys/lease/").isEmpty)
  }

  @Test func outageLeavesALeaseIrrevocable() throws {
    let f = try Fixture()
    let lease = try refusedLease(f)
    pass(minutes: 30, f)
    f.system.state.withLock { state in
      state.refusesAll = false
      state.isUnreachable = true
    }
    pass(minutes: 30, f)
    #expect(try ids(.retrying, f).isEmpty && ids(.irrevocable, f) == [lease.id])
    #expect(try f.rootLeases.failed(.irrevocable).map(\.failure) == ["no connection"])
  }
}
