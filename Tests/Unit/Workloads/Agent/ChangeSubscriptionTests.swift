import Primitives
import Testing
import WorkloadAccess

@testable import Agent

@Suite struct ChangeSubscriptionTests {
  private let start = Timestamp(seconds: 1000)

  /// With the open stream 1 for the secret `a`.
  private func subscribed() throws -> (ChangeSubscription, SecretQuery) {
    let query = try #require(SecretQuery(.read, "kv/a"))
    var subscription = ChangeSubscription(random: .seeded(1))
    subscription.follow(query, at: "kv/data/a")
    let actions = [subscription.next(at: start - .seconds(1)), subscription.next(at: start)]
    #expect(actions == [.wait(until: start - .milliseconds(500)), .open(stream: 1, paths: ["kv/data/a"])])
    return (subscription, query)
  }

  @Test func secretsAreReadAfterTheStartAndAfterTheirChanges() throws {
    var (subscription, query) = try subscribed()
    let reports: [ChangeSubscription.Report] = [
      .notice(stream: 1, .started), .notice(stream: 1, .changed(paths: ["kv/data/b"])),
      .notice(stream: 1, .changed(paths: ["kv/data/a"])),
    ]
    let outdated = reports.map { subscription.handle($0, at: start) }
    #expect(outdated == [[.outdated(query)], [], [.outdated(query)]])
  }

  @Test func aNewSecretReplacesTheStream() throws {
    var (subscription, _) = try subscribed()
    subscription.follow(try #require(SecretQuery(.read, "kv/b")), at: "kv/data/b")
    _ = subscription.next(at: start)
    let second = subscription.next(at: start + .seconds(1))
    #expect(second == .open(stream: 2, paths: ["kv/data/a", "kv/data/b"]))
    _ = subscription.handle(.notice(stream: 2, .started), at: start + .seconds(2))
    _ = subscription.handle(.ended(stream: 1, .interrupted), at: start + .seconds(2))
    let rest = subscription.next(at: start + .minutes(5))
    #expect(rest == .wait(until: nil))
  }

  @Test(arguments: [WatchRetry.End.interrupted, .forbidden, .declined])
  func onlyARefusalIsFollowedByAPause(end: WatchRetry.End) throws {
    var (subscription, _) = try subscribed()
    let effects = subscription.handle(.ended(stream: 1, end), at: start)
    #expect(effects == (end == .forbidden ? [.checkToken] : []))
    let action = subscription.next(at: start + .seconds(5))
    #expect((action == .open(stream: 2, paths: ["kv/data/a"])) == (end == .interrupted))
  }

  /// Its lookup would be refused, too, and each new login would replace all leases.
  @Test(arguments: [false, true])
  func aTokenWithoutTheDefaultPolicyIsCheckedOnlyAfterItHadAStream(hadStream: Bool) throws {
    var (subscription, _) = try subscribed()
    if hadStream { _ = subscription.handle(.notice(stream: 1, .started), at: start) }
    let effects = subscription.handle(.ended(stream: 1, .forbidden), mayLookUp: false, at: start)
    #expect(effects == (hadStream ? [.checkToken] : []))
  }

  /// The response can be older than the change.
  @Test func aChangeDuringARequestCausesAnotherOneASecondLater() {
    var timer = SecretTimer(SecretTimer.Settings(), random: .seeded(1), start: start)
    _ = timer.next(at: start)
    timer.outdated(at: start)
    timer.fetched(.unlimited, at: start)
    let actions = [timer.next(at: start), timer.next(at: start + .seconds(1))]
    #expect(actions == [.wait(until: start + .seconds(1)), .fetch])
    timer.fetched(.unlimited, at: start + .seconds(1))
    let later = timer.next(at: start + .minutes(1))
    #expect(later != .fetch)
  }
}
