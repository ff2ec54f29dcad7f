import EngineAPI
import JSONText
import Primitives
import StorageAPI
import Testing
import Tokens

@testable import Leases

@Test func leaseCanBeListedRenewedAndRevoked() throws {
  let f = try Fixture()
  let token = try f.token().entry
  let lease = try f.secret(token: token)
  let parts = lease.id.split(separator: "/")
  #expect(parts.dropLast().joined(separator: "/") == "database/creds/shop")
  #expect(parts.last?.utf8.count == 24)
  #expect(try f.rootLeases.names(below: "database/creds") == ["shop/"])
  #expect(try f.rootLeases.names(below: "") == ["auth/", "database/"])
  #expect(try f.rootLeases.names(below: "/database/creds/shop/") == [parts.last.map(String.init)])
  f.clock.advance(.minutes(10))
  let (renewed, warnings) = try f.leases.renew(lease.id, increment: .minutes(90), now: f.clock.now)
  #expect(renewed.expires == f.clock.now + .minutes(90) && warnings.isEmpty)
  #expect(try f.leases.summary(lease.id, now: f.clock.now)?.lastRenewal == f.clock.now)
  try f.leases.revoke(lease.id, now: f.clock.now)
  #expect(try !f.exists(lease) && !f.secretExists(lease))
  #expect(throws: EngineError.invalid("lease not found")) {
    try f.leases.renew(lease.id, increment: .zero, now: f.clock.now)
  }
  try f.leases.revoke(lease.id, now: f.clock.now)
  #expect(try f.store.keys("sys/lease/").isEmpty)
}

@Test func renewalRespectsAllLimits() throws {
  let f = try Fixture()
  let token = try f.token().entry
  let lease = try f.secret(token: token)
  f.clock.advance(.minutes(30))
  // The engine's maximum counts from the issue.
  let (first, warnings) = try f.leases.renew(lease.id, increment: .hours(30), now: f.clock.now)
  #expect(first.expires == lease.issued + .hours(10))
  #expect(
    warnings == ["TTL of \"30h\" exceeded the effective max_ttl of \"9h30m\"; TTL value is capped accordingly"])
  // Without an increment: what the engine says, or else the mount's default.
  f.system.state.withLock { $0.ttl = .minutes(7) }
  #expect(try f.leases.renew(lease.id, increment: .zero, now: f.clock.now).lease.ttl == .minutes(7))
  f.system.state.withLock { $0.ttl = .zero }
  #expect(try f.leases.renew(lease.id, increment: .zero, now: f.clock.now).lease.ttl == .hours(1))
  f.system.state.withLock { $0.maxTTL = .minutes(20) }
  #expect(throws: EngineError.invalid("past the max TTL, cannot renew")) {
    try f.leases.renew(lease.id, increment: .hours(1), now: f.clock.now)
  }
  // Leases cannot outlive the batch token that created them.
  f.system.state.withLock { $0 = SecretSystem.State(secrets: $0.secrets) }
  let batch = try f.token { request in
    request.type = "batch"
    request.ttl = .minutes(5)
  }.entry
  let short = try f.secret(token: batch)
  #expect(short.ttl == .minutes(5))
  f.clock.advance(.minutes(1))
  #expect(try f.leases.renew(short.id, increment: .hours(1), now: f.clock.now).lease.ttl == .minutes(4))
}

@Test func expiredLeasesAreRevoked() throws {
  var f = try Fixture()
  let token = try f.token().entry
  let short = try f.secret(token: token, ttl: .minutes(3))
  let long = try f.secret(token: token, ttl: .hours(4))
  var next = f.leases.sweep(now: f.clock.now)
  #expect(next == short.expires)
  f.clock.advance(.minutes(3))
  #expect(throws: EngineError.invalid("lease expired")) {
    try f.leases.renew(short.id, increment: .zero, now: f.clock.now)
  }
  _ = f.leases.sweep(now: f.clock.now)
  #expect(try !f.exists(short) && !f.secretExists(short) && f.exists(long) && f.secretExists(long))
  // Advance the clock to each time that the sweep returns, in a new process.
  f.restart()
  for _ in 0..<100 where f.secretExists(long) {
    next = f.leases.sweep(now: f.clock.now)
    if !f.secretExists(long) { break }
    #expect(next > f.clock.now)
    f.clock.advance(next - f.clock.now)
  }
  #expect(f.clock.now == long.expires)
}

@Test func revokingATokenRevokesItsLeases() throws {
  let f = try Fixture()
  let parent = try f.token()
  let child = try f.token(parent.text)
  let batch = try f.token(parent.text) { $0.type = "batch" }
  let other = try f.token()
  let orphan = try f.token(parent.text) { $0.noParent = true }
  let gone = try [parent, child, batch].map { try f.secret(token: $0.entry) }
  let kept = try [other, orphan].map { try f.secret(token: $0.entry) }
  f.sweep()
  try f.tokens.revoke(parent.entry)
  _ = f.leases.sweep(now: f.clock.now)
  #expect(try gone.filter { try f.exists($0) || f.secretExists($0) }.isEmpty)
  #expect(try kept.allSatisfy { try f.exists($0) && f.secretExists($0) })
  #expect(try f.store.keys("sys/lease/ended/").isEmpty)
  #expect(try f.store.keys("sys/lease/holder/").count == 2)
  // A revoked token cannot get a lease.
  #expect(throws: EngineError.self) { try f.secret(token: parent.entry) }
  #expect(try f.store.keys("sys/lease/id/").count == 2)
}

@Test func reusedTokenIDDoesNotInheritLeases() throws {
  let f = try Fixture()
  let first = try f.token { $0.id = "app" }
  let old = try f.secret(token: first.entry)
  try f.tokens.revoke(first.entry)
  let second = try f.token { $0.id = "app" }
  let new = try f.secret(token: second.entry)
  f.sweep()
  #expect(try !f.exists(old) && f.exists(new))
}

@Test func prefixesMatchWholeSegments() throws {
  let f = try Fixture()
  let token = try f.token().entry
  let shop = try (0..<100).map { try f.secret("database/creds/shop/\($0 % 3)", token: token) }
  let shops = try f.secret("database/creds/shops", token: token)
  try f.rootLeases.revokePrefix("database/creds/shop", now: f.clock.now)
  #expect(try shop.filter { try f.exists($0) || f.secretExists($0) }.isEmpty)
  #expect(try f.exists(shops))
  // A prefix can be the ID of a single lease. Prefixes also include tokens.
  try f.rootLeases.revokePrefix(shops.id, now: f.clock.now)
  #expect(try !f.exists(shops))
  try f.rootLeases.revokePrefix("auth/token/create", now: f.clock.now)
  #expect(try f.tokens.current(token) == nil)
  #expect(throws: EngineError.self) { try f.rootLeases.revokePrefix("/", now: f.clock.now) }
}

@Test func clientsSeeTokensAsLeases() throws {
  let f = try Fixture()
  let token = try f.token().entry
  let id = f.tokens.leaseID(of: token)
  #expect(id == "auth/token/create/h" + token.key)
  let summary = try #require(try f.leases.summary(id, now: f.clock.now))
  #expect(summary.expires == token.expireTime && summary.renewable)
  #expect(try f.leases.summary("auth/token/h" + token.key, now: f.clock.now) == nil)
  #expect(throws: EngineError.invalid("tokens cannot be renewed through this endpoint")) {
    try f.leases.renew(id, increment: .zero, now: f.clock.now)
  }
  try f.leases.revoke(id, now: f.clock.now)
  #expect(try f.tokens.current(token) == nil && f.leases.summary(id, now: f.clock.now) == nil)
}

@Test func failedRevocationIsRetriedAndThenIrrevocable() throws {
  var f = try Fixture()
  let token = try f.token().entry
  let lease = try f.secret(token: token)
  f.sweep()
  f.system.state.withLock { $0.refusesAll = true }
  let text = "failed to revoke entry: resp: (*logical.Response)(nil) err: the database is away"
  #expect(throws: EngineError.invalid(text)) { try f.leases.revoke(lease.id, now: f.clock.now) }
  #expect(try f.exists(lease))
  // The lease is invalid nevertheless.
  #expect(throws: EngineError.invalid("lease not found")) {
    try f.leases.renew(lease.id, increment: .zero, now: f.clock.now)
  }
  while let due = try f.leases.read(lease.id)?.lease.due, f.system.attempts < 20 {
    f.clock.advance(due - f.clock.now)
    f.sweep()
    if try f.leases.failedCount(.irrevocable) == 0 { f.restart() }
  }
  let attempts = f.system.attempts
  // The first sweep of a process also retries irrevocable leases.
  #expect(attempts == RevocationBackoff.maximumAttempts + 1)
  let kept = try f.rootLeases.failed(.irrevocable)
  #expect(kept.map(\.id) == [lease.id] && kept.map(\.failure) == ["the database is away"])
  #expect(kept.map(\.mountPath) == ["database/"])
  // Tidying retries once. Force deletes the lease.
  try f.leases.tidy(in: .root, now: f.clock.now)
  f.sweep()
  #expect(f.system.attempts == attempts + 1)
  #expect(try f.leases.failedCount(.irrevocable) == 1)
  try f.rootLeases.revokeForce("database", now: f.clock.now)
  #expect(try !f.exists(lease) && f.secretExists(lease))
  #expect(try f.store.keys("sys/lease/").isEmpty)
}

@Test func unreachableSystemDoesNotMakeLeaseIrrevocable() throws {
  var f = try Fixture()
  let lease = try f.secret(token: try f.token().entry)
  f.sweep()
  f.system.state.withLock { $0.isUnreachable = true }
  let text = "failed to revoke entry: resp: (*logical.Response)(nil) err: no connection"
  #expect(throws: EngineError.invalid(text)) { try f.leases.revoke(lease.id, now: f.clock.now) }
  for attempt in 1..<(5 * RevocationBackoff.maximumAttempts) {
    let current = try #require(try f.leases.read(lease.id)?.lease)
    let due = try #require(current.due)
    #expect(f.system.attempts == attempt && !current.isIrrevocable)
    #expect(due > f.clock.now && due - f.clock.now < .minutes(5))
    // There is no attempt before the due time.
    f.clock.advance(TimeSpan(nanoseconds: (due - f.clock.now).nanoseconds - 1_000_000_000))
    f.restart()
    f.sweep()
    #expect(f.system.attempts == attempt)
    f.clock.advance(.seconds(1))
    f.sweep()
  }
  #expect(try f.leases.failedCount(.irrevocable) == 0)
  // Errors other than 503 are counted, and the attempts end.
  f.system.state.withLock { state in
    state.isUnreachable = false
    state.refusesAll = true
  }
  f.clock.advance(.minutes(5))
  f.sweep()
  #expect(try f.rootLeases.failed(.irrevocable).map(\.id) == [lease.id])
}

@Test func leaseIsRevokedWhenSystemIsReachableAgain() throws {
  let f = try Fixture()
  let lease = try f.secret(token: try f.token().entry, ttl: .minutes(1))
  f.sweep()
  f.system.state.withLock { $0.isUnreachable = true }
  for _ in 0..<(3 * RevocationBackoff.maximumAttempts) {
    f.clock.advance(.minutes(5))
    f.sweep()
  }
  #expect(f.secretExists(lease) && f.system.attempts == 3 * RevocationBackoff.maximumAttempts)
  f.system.state.withLock { $0.isUnreachable = false }
  f.clock.advance(.minutes(5))
  f.sweep()
  #expect(try !f.exists(lease) && !f.secretExists(lease))
}

@Test func revokingAPrefixReturnsTheFirstErrorAndContinuesInBackground() throws {
  let f = try Fixture()
  let token = try f.token().entry
  let leases = try (0..<5).map { _ in try f.secret(token: token) }.sorted { $0.id < $1.id }
  f.sweep()
  let stuck = leases[1].data["name"]?.stringValue ?? ""
  _ = f.system.state.withLock { $0.refused.insert(stuck) }
  let reason = "failed to revoke entry: resp: (*logical.Response)(nil) err: the database is away"
  #expect(throws: EngineError.invalid("failed to revoke \"\(leases[1].id)\" (2 / 5): \(reason)")) {
    try f.rootLeases.revokePrefix("database", now: f.clock.now)
  }
  #expect(f.system.secrets.count == 4)
  f.sweep()
  #expect(f.system.secrets == [stuck])
}

@Test func leasesOfMissingMountsNeedForce() throws {
  let f = try Fixture()
  let token = try f.token().entry
  let lease = try f.secret(token: token, mount: "gone")
  #expect(throws: EngineError.self) { try f.leases.revoke(lease.id, now: f.clock.now) }
  #expect(throws: EngineError.self) { try f.leases.renew(lease.id, increment: .zero, now: f.clock.now) }
  try f.rootLeases.revokeForce(lease.id, now: f.clock.now)
  #expect(try !f.exists(lease))
}

@Test func tidyingRepairsIndexes() throws {
  let f = try Fixture()
  let token = try f.token()
  let other = try f.token()
  let lost = try f.secret(token: token.entry)
  let pending = try f.secret(token: other.entry)
  var batch = WriteBatch()
  batch.writes.append(.deletePrefix("sys/lease/due/"))
  batch.writes.append(.deletePrefix("sys/token/id/" + other.entry.key))
  batch.writes.append(.deletePrefix("sys/token/accessor/" + pending.owner))
  batch.put("sys/lease/due/00500000/nothing", DueEntry(time: f.clock.now, id: "database/nothing").bytes)
  batch.put("sys/lease/holder/x/nothing", Array("database/nothing".utf8))
  _ = try f.store.commit(batch)
  try f.leases.tidy(in: .root, now: f.clock.now)
  f.sweep()
  #expect(try f.exists(lost) && !f.exists(pending) && !f.secretExists(pending))
  #expect(try f.store.keys("sys/lease/").count == 3)
  f.clock.advance(.hours(1))
  f.sweep()
  #expect(try f.store.keys("sys/lease/").isEmpty && f.system.secrets.isEmpty)
}

@Test func reportsChanges() throws {
  let f = try Fixture()
  let (revoked, expired) = (try f.secret(token: f.token().entry), try f.secret(token: f.token().entry))
  _ = try f.leases.renew(revoked.id, increment: .minutes(90), now: f.clock.now)
  try f.leases.revoke(revoked.id, now: f.clock.now)
  f.clock.advance(expired.ttl)
  f.sweep()
  #expect(f.changes.withLock { $0 } == [.issued, .issued, .renewed, .revoked, .expired])
}
