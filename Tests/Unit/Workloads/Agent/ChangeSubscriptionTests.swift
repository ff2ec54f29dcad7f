import Primitives
import Testing
import WorkloadAccess

@testable import Agent

@Suite struct ChangeSubscriptionTests {
  private let start = Timestamp(seconds: 1000)

  /// With a watch for the secret `a`.
  private func subscribed() throws -> (ChangeSubscription, SecretQuery) {
    let query = try #require(SecretQuery(.read, "kv/a"))
    var subscription = ChangeSubscription()
    subscription.follow(query, at: "kv/data/a")
    let actions = [subscription.next(at: start - .seconds(1)), subscription.next(at: start)]
    #expect(actions == [.wait(until: start - .milliseconds(500)), .watch(["kv/data/a"])])
    return (subscription, query)
  }

  @Test func secretsAreReadAfterTheStartAndAfterTheirChanges() throws {
    let (subscription, query) = try subscribed()
    let notices: [OpenWatch.Notice] = [.started, .changed(paths: ["kv/data/b"]), .changed(paths: ["kv/data/a"]), .poll]
    #expect(notices.map(subscription.outdated) == [[query], [], [query], [query]])
  }

  @Test(arguments: [false, true]) func aNewSecretOrTokenReplacesTheWatch(isToken: Bool) throws {
    var (subscription, _) = try subscribed()
    if isToken {
      subscription.tokenChanged()
    } else {
      subscription.follow(try #require(SecretQuery(.read, "kv/b")), at: "kv/data/b")
    }
    _ = subscription.next(at: start)
    let actions = [subscription.next(at: start + .seconds(1)), subscription.next(at: start + .minutes(5))]
    #expect(actions == [.watch(isToken ? ["kv/data/a"] : ["kv/data/a", "kv/data/b"]), .wait(until: nil)])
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
