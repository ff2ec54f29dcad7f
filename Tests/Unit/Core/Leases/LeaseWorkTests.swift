import EngineAPI
import Glibc
import JSONText
import Primitives
import StorageAPI
import Testing
import TimeFixture
import Tokens

@testable import Leases

@Test func hangingMountDoesNotBlockOtherMounts() {
  var work = LeaseWork()
  let now = Timestamp(seconds: 1_800_000_000)
  while case .task(let task) = work.next(now) {
    if case .load(let hour) = task {
      _ = work.beginLoading(through: hour)
      work.endLoading(now)
    }
    if task == .revokeOrphaned { work.finishedOrphaned(completely: true, now) }
  }
  for i in 0..<20 { work.schedule("slow/\(i)", at: now) }
  work.schedule("fast/1", at: now)
  var running: [String] = []
  var steps = 0
  while case .task(.revoke(let id)) = work.next(now) {
    steps += 1
    if work.claim(id, mount: String(id.prefix(4)), now) { running.append(id) }
  }
  #expect(steps == 21)
  #expect(running.filter { $0.hasPrefix("slow") }.count == LeaseWork.workersPerMount)
  #expect(running.contains("fast/1"))
  // Each lease that ends starts the next one, until all are done.
  var done = 0
  while let id = running.popLast() {
    if let next = work.release(id, mount: String(id.prefix(4)), now) { running.append(next) }
    done += 1
    #expect(running.count <= LeaseWork.workersPerMount + 1)
  }
  #expect(done == 21)
}

@Test func anyNumberOfHangingMountsLeavesASpareWorker() {
  var work = LeaseWork()
  let now = Timestamp(seconds: 1_800_000_000)
  work.threads = LeaseWork.workers
  var running: [(id: String, mount: String)] = []
  for mount in (0..<200).map({ "mount-\($0)" }) {
    for id in (0..<6).map({ "\(mount)/\($0)" }) where work.claim(id, mount: mount, now) {
      running.append((id, mount))
      _ = work.claimSpareThread()
      #expect(work.threads > running.count)
    }
    #expect(running.last?.mount == mount)
  }
  #expect(running.count < 200 + LeaseWork.crowd)
  while let (id, mount) = running.popLast() {
    if let next = work.release(id, mount: mount, now) { running.append((next, mount)) }
  }
  while work.retireThread() {}
  #expect(work.threads == LeaseWork.workers)
}

@Test func eachMountOfATenantGetsAWorkerUpToALimit() {
  var work = LeaseWork()
  let now = Timestamp(seconds: 1_800_000_000)
  func claim(_ mount: String, _ tenant: String) -> Bool {
    let group = work.group(ofMount: mount, tenant: tenant)
    return work.claim(mount + "/lease", mount: group, tenant: tenant, now)
  }
  let claimed = (0..<200).count { claim("mount-\($0)", "a") }
  let servesOtherTenant = claim("other", "b")
  #expect(claimed == LeaseWork.workersPerTenant + 1 && servesOtherTenant)
}

/// Leases that wait for a slot are processed even if other callers revoke the ones before them.
@Test func waitingLeasesContinueAfterAClaimConflict() {
  var work = LeaseWork()
  let now = Timestamp(seconds: 1_800_000_000)
  _ = work.beginLoading(through: HourlyIndex.hour(of: now) + 1)
  for i in 0..<10 { _ = work.claim("a/\(i)", mount: "a", now) }
  // The first four run. A request has claimed the next one, and the one after that no longer exists.
  let isClaimed = work.claim("a/4")
  #expect(isClaimed)
  work.schedule("a/5", at: nil)
  var ended: [String] = []
  var id: String? = "a/0"
  while let claimed = id {
    ended.append(claimed)
    id = work.release(claimed, mount: "a", now)
  }
  #expect(ended == ["a/0", "a/5", "a/6", "a/7", "a/8", "a/9"])
  work.release("a/4")
  var comesAgain = false
  while case .task(let task) = work.next(now + .seconds(2)) { if task == .revoke("a/4") { comesAgain = true } }
  #expect(comesAgain)
  // Exactly one slot is free again.
  let firstIsIn = work.claim("a/10", mount: "a", now)
  let secondIsIn = work.claim("a/11", mount: "a", now)
  #expect(firstIsIn && !secondIsIn)
}

@Test func aLeaseSomebodyIsAtComesAgain() {
  var work = LeaseWork()
  let now = Timestamp(seconds: 0)
  _ = work.beginLoading(through: 2)
  work.schedule("a/1", at: now)
  let isClaimed = work.claim("a/1")
  #expect(isClaimed)
  var tried = 0
  while case .task(let task) = work.next(now) {
    guard case .revoke(let id) = task else { continue }
    tried += 1
    let isClaimed = work.claim(id, mount: "a", now)
    #expect(!isClaimed)
  }
  #expect(tried == 1)
  work.release("a/1")
  var found = false
  while case .task(let task) = work.next(now + .seconds(2)) { if task == .revoke("a/1") { found = true } }
  #expect(found)
}

@Test func retryDelaysGrowAndEnd() {
  let random = RandomSource.seeded(5)
  var last = TimeSpan.zero
  for attempt in 1..<RevocationBackoff.maximumAttempts {
    let pause = RevocationBackoff.pause(after: attempt, random: random) ?? .zero
    #expect(pause >= .seconds(10 << Int64(attempt - 1)) && pause > last)
    #expect(pause < .minutes(5))
    last = pause
  }
  #expect(RevocationBackoff.pause(after: RevocationBackoff.maximumAttempts, random: random) == nil)
}

@Test func workersRevokeLeasesAndStop() throws {
  let f = try Fixture()
  let token = try f.token()
  f.leases.start()
  let leases = try (0..<100).map { _ in try f.secret(token: token.entry) }
  try f.tokens.revoke(token.entry)
  let deadline = Deadline(after: .hangLimit)
  while f.system.state.withLock({ !$0.secrets.isEmpty }), !deadline.hasPassed {}
  while try !f.store.keys("sys/lease/").isEmpty, !deadline.hasPassed {}
  #expect(try leases.allSatisfy { try !f.exists($0) })
  f.leases.stop()
  #expect(f.leases.work.withLock { $0.threads } == 0)
}

@Test func manyLeasesDoNotDelayTheStart() throws {
  var f = try Fixture()
  let token = try f.token { $0.ttl = .hours(100) }.entry
  f.settings.maxTTL = .hours(100)
  for _ in 0..<2000 { _ = try f.secret(token: token, ttl: .hours(48), maxTTL: .hours(48)) }
  f.restart()
  _ = f.leases.sweep(now: f.clock.now)
  #expect(f.leases.work.withLock { $0.queued } == 0)
  f.clock.advance(.hours(47))
  _ = f.leases.sweep(now: f.clock.now)
  #expect(f.leases.work.withLock { $0.queued } == 2000)
}

@Test func gaugesMatchStoredLeases() throws {
  let f = try Fixture()
  let token = try f.token().entry
  for _ in 0..<3 { _ = try f.secret(token: token, ttl: .minutes(1)) }
  f.sweep()
  // With the token.
  #expect(f.metrics.gauge("vault.expire.num_leases").value == 4)
  f.clock.advance(.minutes(2))
  f.sweep()
  #expect(f.metrics.gauge("vault.expire.num_leases").value == 1)
  #expect(f.metrics.counter("vault.expire.lease_expiration").total == 3)
  #expect(f.metrics.prometheus().contains("vault_expire_leases_by_expiration{expiring="))
}

@Test func failedSweepIsRepeated() throws {
  let f = try Fixture()
  let token = try f.token().entry
  let lease = try f.secret(token: token, ttl: .minutes(1))
  f.sweep()
  f.clock.advance(.minutes(1))
  f.store.failAfter(commits: 0)
  _ = f.leases.sweep(now: f.clock.now)
  // The secret is revoked, but the lease still exists, so the engine must revoke it again.
  #expect(try !f.secretExists(lease) && f.exists(lease))
  f.store.failAfter(commits: nil)
  f.clock.advance(.seconds(6))
  _ = f.leases.sweep(now: f.clock.now)
  #expect(try !f.exists(lease) && f.system.attempts == 2)
}

/// With a copy of the waiting leases for each new one, this takes a hundred times as long.
@Test func manyLeasesCanWaitForOneMount() {
  var work = LeaseWork()
  let now = Timestamp(seconds: 1_800_000_000)
  var (start, end) = (timespec(), timespec())
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &start)
  let claimed = (0..<100_000).count { work.claim("pki/\($0)", mount: "pki/", now) }
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &end)
  #expect(claimed == LeaseWork.workersPerMount && end.tv_sec - start.tv_sec < 5)
}
