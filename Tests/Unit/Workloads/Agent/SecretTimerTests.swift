import Primitives
import Testing

@testable import Agent

@Suite struct SecretTimerTests {
  private let start = Timestamp(seconds: 1000)

  private func timer(interval: TimeSpan = .minutes(5)) -> SecretTimer {
    SecretTimer(SecretTimer.Settings(staticInterval: interval), random: .seeded(1), start: start)
  }

  private func due(_ timer: inout SecretTimer, _ now: Timestamp) throws -> TimeSpan {
    guard case .wait(let time?) = timer.next(at: now) else {
      Issue.record("nothing is scheduled")
      return .zero
    }
    return time - now
  }

  @Test func secretsWithoutALeaseAreReadAgain() throws {
    var timer = timer()
    #expect(timer.next(at: start) == .fetch)
    #expect(timer.next(at: start) == .wait(until: nil))
    timer.fetched(.unlimited, at: start)
    #expect((TimeSpan.seconds(255)...TimeSpan.seconds(285)).contains(try due(&timer, start)))
  }

  @Test func leasesAreRenewedAndReplacedAtTheirMaximum() throws {
    var timer = timer()
    _ = timer.next(at: start)
    timer.fetched(.lease(id: "l", ttl: .seconds(100), isRenewable: true), at: start)
    var now = start + (try due(&timer, start))
    #expect((start + .seconds(60)...start + .seconds(67)).contains(now))
    #expect(timer.next(at: now) == .renew(lease: "l"))
    timer.renewed(ttl: .seconds(30), isRenewable: true, at: now)
    now = now + (try due(&timer, now))
    #expect(timer.next(at: now) == .fetch)
  }

  @Test func aRevokedLeaseIsReplacedAtOnce() throws {
    var timer = timer()
    _ = timer.next(at: start)
    timer.fetched(.lease(id: "l", ttl: .seconds(100), isRenewable: true), at: start)
    let now = start + (try due(&timer, start))
    _ = timer.next(at: now)
    timer.renewalFailed(hasEnded: true, at: now)
    #expect(timer.next(at: now) == .fetch)
  }

  @Test func leasesThatCannotBeRenewedAreReplacedBeforeTheirEnd() throws {
    var timer = timer()
    _ = timer.next(at: start)
    timer.fetched(.lease(id: "l", ttl: .seconds(100), isRenewable: false), at: start)
    #expect((TimeSpan.seconds(85)...TimeSpan.seconds(95)).contains(try due(&timer, start)))
  }

  /// Leases end with the token that created them. Other secrets stay.
  @Test func aNewTokenReplacesOnlyLeases() throws {
    var leased = timer()
    _ = leased.next(at: start)
    leased.fetched(.lease(id: "l", ttl: .hours(10), isRenewable: true), at: start)
    leased.tokenReplaced(end: start + .seconds(60), at: start)
    #expect(try due(&leased, start) <= .seconds(30))

    var plain = timer()
    _ = plain.next(at: start)
    plain.fetched(.unlimited, at: start)
    let before = try due(&plain, start)
    plain.tokenReplaced(end: start, at: start)
    #expect(try due(&plain, start) == before)
  }

  @Test func aRenewalDoesNotHideThatTheTokenWasReplaced() throws {
    var timer = timer(interval: .hours(24))
    _ = timer.next(at: start)
    timer.fetched(.lease(id: "l", ttl: .hours(10), isRenewable: true), at: start)
    let now = start + (try due(&timer, start))
    #expect(timer.next(at: now) == .renew(lease: "l"))
    timer.tokenReplaced(end: now + .seconds(60), at: now)
    timer.renewed(ttl: .hours(10), isRenewable: true, at: now)
    let next = now + (try due(&timer, now))
    #expect(next <= now + .seconds(30))
    #expect(timer.next(at: next) == .fetch)
  }

  @Test func failuresAreRetriedAfterLongerTimes() throws {
    var timer = timer()
    var now = start
    for _ in 0..<12 {
      #expect(timer.next(at: now) == .fetch)
      timer.fetchFailed(at: now)
      now = now + (try due(&timer, now))
    }
    #expect(timer.failures == 12)
    #expect((TimeSpan.seconds(120)...TimeSpan.seconds(360)).contains(now - start))
  }
}
