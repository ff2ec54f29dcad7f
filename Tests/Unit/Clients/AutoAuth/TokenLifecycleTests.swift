import AutoAuth
import Primitives
import Testing

@Suite struct TokenLifecycleTests {
  private let start = Timestamp(seconds: 1_000_000)

  private func lifecycle() -> TokenLifecycle {
    TokenLifecycle(
      backoff: Backoff(shortest: .seconds(1), longest: .minutes(5)), random: .seeded(1), start: start)
  }

  private func hour(renewable: Bool = true) -> TokenValidity { TokenValidity(ttl: .hours(1), isRenewable: renewable) }

  /// The time of the next action, which must not be due yet.
  private func pause(_ lifecycle: inout TokenLifecycle, _ now: Timestamp) throws -> Timestamp {
    guard case .wait(let until) = lifecycle.next(at: now) else {
      Issue.record("an action is due")
      return now
    }
    return try #require(until)
  }

  @Test func logsInOnceAndRenewsAtTwoThirds() throws {
    var life = lifecycle()
    #expect(life.next(at: start) == .logIn)
    #expect(life.next(at: start) == .wait(until: nil))
    life.loggedIn(hour(), at: start)
    let due = try pause(&life, start)
    #expect((start + .minutes(36)...start + .minutes(41)).contains(due))
    #expect(life.next(at: due) == .renew)
    life.renewed(hour(), at: due)
    #expect(try pause(&life, due) > due + .minutes(35))
  }

  @Test func logsInAgainWhenRenewalsGrantLess() throws {
    var life = lifecycle()
    _ = life.next(at: start)
    life.loggedIn(hour(), at: start)
    var now = try pause(&life, start)
    _ = life.next(at: now)
    life.renewed(TokenValidity(ttl: .minutes(20), isRenewable: true), at: now)
    #expect(life.isLoggedIn(at: now + .minutes(19)))
    now = try pause(&life, now)
    #expect(life.next(at: now) == .logIn)
  }

  @Test func logsInAgainBeforeTheEndOfATokenThatCannotBeRenewed() throws {
    var life = lifecycle()
    _ = life.next(at: start)
    life.loggedIn(hour(renewable: false), at: start)
    let due = try pause(&life, start)
    #expect((start + .minutes(48)...start + .minutes(54)).contains(due))
    #expect(life.next(at: due) == .logIn)
  }

  @Test func aTokenWithoutAnEndNeedsNothing() {
    var life = lifecycle()
    _ = life.next(at: start)
    life.loggedIn(TokenValidity(ttl: .zero, isRenewable: false), at: start)
    #expect(life.next(at: start + .hours(100_000)) == .wait(until: nil))
    #expect(life.isLoggedIn(at: start + .hours(100_000)))
  }

  @Test func failedLoginsWaitLonger() throws {
    var life = lifecycle()
    var now = start
    var waits: [TimeSpan] = []
    for _ in 0..<12 {
      #expect(life.next(at: now) == .logIn)
      life.loginFailed(at: now)
      let due = try pause(&life, now)
      waits.append(due - now)
      now = due
    }
    #expect(waits[0] <= .seconds(1) && waits[0] >= .milliseconds(750))
    #expect(waits[3] <= .seconds(8) && waits[3] >= .seconds(6))
    #expect(waits[11] <= .minutes(5) && waits[11] >= .seconds(225))
  }

  @Test func renewalsAreRepeatedUntilTheTokenEnds() throws {
    var life = lifecycle()
    _ = life.next(at: start)
    life.loggedIn(TokenValidity(ttl: .seconds(60), isRenewable: true), at: start)
    var now = try pause(&life, start)
    var renewals = 0
    while life.next(at: now) == .renew {
      renewals += 1
      life.renewalFailed(isRefused: false, at: now)
      now = try pause(&life, now)
    }
    #expect(renewals > 2)
    #expect(now == start + .seconds(60))
  }

  @Test func aRefusedRenewalLeadsToALogin() throws {
    var life = lifecycle()
    _ = life.next(at: start)
    life.loggedIn(hour(), at: start)
    let now = try pause(&life, start)
    _ = life.next(at: now)
    life.renewalFailed(isRefused: true, at: now)
    #expect(life.next(at: now) == .logIn)
  }

  @Test func refusedRequestsFindARevokedToken() {
    var life = lifecycle()
    _ = life.next(at: start)
    life.loggedIn(hour(), at: start)
    let now = start + .seconds(30)
    life.requestRefused(at: now)
    #expect(life.next(at: now) == .lookUp)
    life.lookedUp(isKnown: true, at: now)
    // The token is good, so the next refusals are about permissions. They cause few lookups.
    life.requestRefused(at: now + .seconds(1))
    #expect(life.next(at: now + .seconds(1)) == .wait(until: now + .seconds(10)))
    #expect(life.next(at: now + .seconds(10)) == .lookUp)
    life.lookedUp(isKnown: false, at: now + .seconds(10))
    #expect(!life.isLoggedIn(at: now + .seconds(10)))
    #expect(life.next(at: now + .seconds(10)) == .logIn)
  }

  @Test func newCredentialsAreUsedAtOnce() {
    var life = lifecycle()
    _ = life.next(at: start)
    life.loggedIn(hour(), at: start)
    life.credentialsChanged(at: start + .seconds(5))
    #expect(life.next(at: start + .seconds(5)) == .logIn)
  }

  /// Whatever the server and the clock do, the machine asks for one thing at a time and never stops.
  @Test func survivesAnySequenceOfOutcomes() {
    let random = RandomSource.seeded(7)
    for _ in 0..<200 {
      var life = lifecycle()
      var now = start
      for _ in 0..<60 {
        let validity = TokenValidity(
          ttl: TimeSpan(nanoseconds: Int64(bitPattern: random.below(.max)) >> Int64(random.below(60))),
          isRenewable: random.below(2) == 0)
        switch life.next(at: now) {
        case .logIn: random.below(3) == 0 ? life.loginFailed(at: now) : life.loggedIn(validity, at: now)
        case .renew:
          random.below(3) == 0
            ? life.renewalFailed(isRefused: random.below(2) == 0, at: now) : life.renewed(validity, at: now)
        case .lookUp: life.lookedUp(isKnown: [true, false, nil][Int(random.below(3))], at: now)
        case .wait(let until):
          #expect(until.map { $0 > now } ?? true)
          now = max(now, until ?? now) + TimeSpan(nanoseconds: Int64(random.below(1 << 40)))
          if random.below(4) == 0 { life.requestRefused(at: now) }
        }
      }
    }
  }
}
