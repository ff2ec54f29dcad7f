import EngineAPI
import JSONText
import Primitives
import StorageAPI
import Testing
import TimeFixture

@testable import Tokens

@Test(arguments: 1...5 as ClosedRange<UInt64>)
func queueReturnsDueEntriesInOrder(seed: UInt64) {
  let random = RandomSource.seeded(seed)
  var queue = ExpiryQueue()
  var model: StringMap<Timestamp> = [:]
  var now = Timestamp(seconds: 0)
  for _ in 0..<3000 {
    let key = "k\(random.below(60))"
    switch random.below(8) {
    case 0..<5:
      let time = now + .seconds(Int64(random.below(50)))
      queue.schedule(key, at: time)
      model[key] = time
    case 5:
      queue.cancel(key)
      model[key] = nil
    default:
      now = now + .seconds(Int64(random.below(5)))
      let limit = Int(random.below(4)) + 1
      let due = queue.takeDue(now, limit: limit)
      let expected = model.values.filter { $0 <= now }.sorted().prefix(limit)
      #expect(due.compactMap { model[$0] } == Array(expected))
      for key in due { model[key] = nil }
    }
    if random.below(100) == 0 {
      let count = Int(random.below(40))
      let dropped = queue.dropLatest(keeping: count)
      #expect((dropped == nil) == (model.count <= count))
      if let dropped { #expect(dropped == model.values.sorted()[count]) }
      model = model.filter { queue.time(of: $0.key) != nil }
      #expect(dropped == nil || model.values.allSatisfy { $0 <= dropped ?? $0 } && model.count == count)
    }
    #expect(queue.next() == model.values.min())
    #expect(queue.count == model.count)
  }
}

@Test func expiredTokensAreDeletedOnTime() throws {
  var f = try Fixture()
  let short = try f.make(f.root) { $0.ttl = .seconds(90) }
  let child = try f.make(short.text) { $0.ttl = .hours(5) }
  let renewed = try f.make(f.root) { $0.ttl = .seconds(90) }
  let long = try f.make(f.root) { $0.ttl = .hours(100) }
  var next = try #require(f.tokens.sweep(now: f.clock.now))
  #expect(next <= f.clock.now + .seconds(90))
  f.clock.advance(.seconds(60))
  _ = try f.tokens.renew(renewed.entry, increment: .zero, defaultTTL: .hours(1), maxTTL: .hours(9), now: f.clock.now)
  f.clock.advance(.seconds(30))
  // The tokens are invalid as soon as they have expired, even before a sweep.
  #expect(try !f.isAlive(short.text) && !f.isAlive(child.text))
  _ = f.tokens.sweep(now: f.clock.now)
  #expect(try f.isAlive(renewed.text) && f.isAlive(long.text))
  #expect(try f.rootTokens.accessors().count == 3)
  f.restart()
  // Advance the clock to each time that the sweep returns, until all tokens have expired.
  for _ in 0..<300 where try f.rootTokens.accessors().count > 1 {
    next = try #require(f.tokens.sweep(now: f.clock.now))
    #expect(next > f.clock.now)
    f.clock.advance(next - f.clock.now)
  }
  #expect(try f.rootTokens.accessors().count == 1)
  #expect(f.clock.now <= Timestamp(seconds: 1_800_000_000) + .hours(102))
}

@Test func failedSweepIsRepeated() throws {
  let f = try Fixture()
  _ = try f.make(f.root) { $0.ttl = .seconds(5) }
  _ = f.tokens.sweep(now: f.clock.now)
  f.clock.advance(.seconds(6))
  f.store.failAfter(commits: 0)
  let next = try #require(f.tokens.sweep(now: f.clock.now))
  #expect(next == f.clock.now + .seconds(5))
  #expect(try f.rootTokens.accessors().count == 2)
  f.store.failAfter(commits: nil)
  f.clock.advance(.seconds(5))
  _ = f.tokens.sweep(now: f.clock.now)
  #expect(try f.rootTokens.accessors().count == 1)
}

@Test func expiryThreadRevokesAndStops() throws {
  let f = try Fixture()
  let made = try f.make(f.root) { $0.numberOfUses = 1 }
  f.tokens.startExpiry()
  #expect(try f.tokens.spendUse(made.entry) == true)
  f.tokens.revokeLater(made.entry)
  let deadline = Deadline(after: .hangLimit)
  while try f.tokens.current(made.entry) != nil, !deadline.hasPassed {}
  #expect(try f.tokens.current(made.entry) == nil)
  f.tokens.stopExpiry()
  // Without the thread, the token is revoked immediately.
  let other = try f.make(f.root) { $0.numberOfUses = 1 }
  #expect(try f.tokens.spendUse(other.entry) == true)
  f.tokens.revokeLater(other.entry)
  #expect(try f.tokens.current(other.entry) == nil)
}

@Test func lookingForInterruptedRevocationsLeavesALastUseInProgress() throws {
  var f = try Fixture()
  let made = try f.make(f.root) { $0.numberOfUses = 1 }
  #expect(try f.tokens.spendUse(made.entry) == true)
  // The thread's first sweep can come after the first requests.
  _ = f.tokens.sweep(now: f.clock.now)
  #expect(try f.tokens.current(made.entry) != nil)
  f.restart()
  _ = f.tokens.sweep(now: f.clock.now)
  #expect(try f.tokens.current(made.entry) == nil)
}

@Test func manyTokensDoNotDelayTheStart() throws {
  var f = try Fixture()
  for _ in 0..<3000 { _ = try f.make(f.root) { $0.ttl = .hours(48) } }
  f.restart()
  _ = f.tokens.sweep(now: f.clock.now)
  #expect(f.tokens.expiry.withLock { $0.next.count } == 0)
  f.clock.advance(.hours(47))
  _ = f.tokens.sweep(now: f.clock.now)
  #expect(f.tokens.expiry.withLock { $0.next.count } == 3000)
}

/// More tokens than the server keeps in memory.
@Test func allTokensExpireIfFewAreInMemory() throws {
  let f = try Fixture()
  _ = f.tokens.sweep(now: f.clock.now)
  f.tokens.expiry.withLock { $0.next = NextExpiries(capacity: 8) }
  _ = f.tokens.sweep(now: f.clock.now)
  var ends: [Timestamp] = []
  for number in 0..<200 {
    let ttl = TimeSpan.seconds(Int64(number &* 7919 % 200) * 50 + 60)
    ends.append(f.clock.now + ttl)
    _ = try f.make(f.root) { $0.ttl = ttl }
    #expect(f.tokens.expiry.withLock { $0.next.count } <= 8)
  }
  ends.sort()
  while let last = ends.last, f.clock.now < last {
    let next = try #require(f.tokens.sweep(now: f.clock.now))
    #expect(next > f.clock.now)
    f.clock.advance(next - f.clock.now)
    _ = f.tokens.sweep(now: f.clock.now)
    #expect(try f.rootTokens.accessors().count == 1 + ends.count { $0 > f.clock.now })
  }
}

@Test func aFailureDoesNotLoadTheSameTokensForever() throws {
  let f = try Fixture()
  f.tokens.expiry.withLock { $0.next = NextExpiries(capacity: 8) }
  _ = f.tokens.sweep(now: f.clock.now)
  for _ in 0..<50 { _ = try f.make(f.root) { $0.ttl = .seconds(5) } }
  f.clock.advance(.seconds(6))
  f.store.failAfter(commits: 0)
  #expect(f.tokens.sweep(now: f.clock.now) == f.clock.now + .seconds(5))
  f.store.failAfter(commits: nil)
  f.clock.advance(.seconds(5))
  _ = f.tokens.sweep(now: f.clock.now)
  #expect(try f.rootTokens.accessors().count == 1)
}

@Test func aLoadingKeepsAShareOfManyTokens() {
  var next = NextExpiries(capacity: 16)
  next.extend(to: Timestamp(seconds: 10_000))
  for number in 1...4000 {
    next.scheduleLoaded("\(number)", at: Timestamp(seconds: Int64(5000 - number)), number: number)
  }
  #expect((400...1000).contains(next.count))
}
