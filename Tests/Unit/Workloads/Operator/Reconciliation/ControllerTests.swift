import JSONText
import KubernetesClient
import Primitives
import Reconciliation
import Testing

@Suite struct ControllerTests {
  private static let widget = ResourceType(group: "example.com", version: "v1", kind: "Widget", plural: "widgets")
  private static let labelled = WatchScope(.secret, selector: "owner=widget", onlyMetadata: true)
  private static let start = Timestamp(seconds: 1000)

  private func controller() -> Controller {
    Controller(
      reconciled: [Self.widget], scopes: [WatchScope(Self.widget), WatchScope(.serviceAccount), Self.labelled])
  }

  private func object(
    _ type: ResourceType, _ name: String, version: Int, generation: Int64 = 1, labels: StringMap<String> = [:]
  ) -> KubernetesObject {
    var object = KubernetesObject(type, ObjectName(namespace: "shop", name: name))
    object.metadata["uid"] = .string("uid-\(name)")
    object.metadata["resourceVersion"] = .string("\(version)")
    object.metadata["generation"] = .int(generation)
    object.labels = labels
    return object
  }

  private func begin(_ controller: inout Controller, _ now: Timestamp) throws -> Controller.Work {
    let work = controller.begin(now: now)
    return try #require(work)
  }

  /// Runs one attempt that uses an account and reads a path.
  private func run(
    _ controller: inout Controller, _ work: Controller.Work, _ outcome: Outcome, now: Timestamp,
    login: LoginSettings? = nil
  ) {
    let cache = controller.cache
    let attempt = Attempt(now: now, cache: { cache[$0] }, search: { _, _ in [] })
    let result = attempt.run { attempt throws(Interruption) in
      _ = attempt.object(.serviceAccount, ObjectName(namespace: "shop", name: "shop"))
      if let login { _ = try attempt.send(ServerRequest(login, "GET", "secret/data/web")) }
      return outcome
    } perform: { _ in
      .response(ServerResponse(status: 200, json: [:]))
    }
    controller.end(work.key, attempt, result, now: now, random: 500)
  }

  @Test func anObjectGetsOneAttemptForItsCreation() throws {
    var controller = controller()
    controller.observe(WatchScope(Self.widget), .replaced([object(Self.widget, "a", version: 1)]), now: Self.start)
    let work = try begin(&controller, Self.start)
    #expect(work.object.name.name == "a")
    do {
      let value = controller.begin(now: Self.start)
      #expect(value == nil)
    }
    run(&controller, work, Outcome(.never), now: Self.start)
    do {
      let value = controller.nextAttempt()
      #expect(value == nil)
    }
  }

  /// The account appears, changes or is deleted after the attempt has looked at it.
  @Test(arguments: [(false, true), (true, true), (true, false)])
  func aChangeDuringTheFirstAttemptStartsAnother(existed: Bool, exists: Bool) throws {
    var controller = controller()
    let (accounts, old) = (WatchScope(.serviceAccount), object(.serviceAccount, "shop", version: 1))
    controller.observe(accounts, .replaced(existed ? [old] : []), now: Self.start)
    controller.observe(WatchScope(Self.widget), .replaced([object(Self.widget, "a", version: 1)]), now: Self.start)
    let work = try begin(&controller, Self.start)
    let attempt = Attempt(now: Self.start, cache: { controller.read($0, for: work.key) }, search: { _, _ in [] })
    #expect((attempt.object(.serviceAccount, old.name) != nil) == existed)
    let new = object(.serviceAccount, "shop", version: 2, generation: 2)
    controller.observe(accounts, exists ? .changed(new) : .deleted(old), now: Self.start)
    controller.end(work.key, attempt, Outcome(.never), now: Self.start, random: 500)

    run(&controller, try begin(&controller, Self.start), Outcome(.never), now: Self.start)
    let next = controller.nextAttempt()
    #expect(next == nil)
  }

  @Test func onlyRelevantChangesStartAnAttempt() throws {
    var controller = controller()
    let scope = WatchScope(Self.widget)
    controller.observe(scope, .replaced([object(Self.widget, "a", version: 1)]), now: Self.start)
    let work = try begin(&controller, Self.start)
    run(&controller, work, Outcome(.never), now: Self.start)
    var status = object(Self.widget, "a", version: 2, labels: ["app.kubernetes.io/version": "2"])
    status["status"] = ["ready": true]
    controller.observe(scope, .changed(status), now: Self.start)
    do {
      let value = controller.begin(now: Self.start)
      #expect(value == nil)
    }
    controller.observe(scope, .changed(object(Self.widget, "a", version: 3, generation: 2)), now: Self.start)
    do {
      let value = controller.begin(now: Self.start)
      #expect(value != nil)
    }
  }

  @Test func aMissingObjectStartsTheAttemptWhenItAppears() throws {
    var controller = controller()
    controller.observe(WatchScope(Self.widget), .replaced([object(Self.widget, "a", version: 1)]), now: Self.start)
    let work = try begin(&controller, Self.start)
    run(&controller, work, Outcome(.never), now: Self.start)
    controller.observe(
      WatchScope(.serviceAccount), .changed(object(.serviceAccount, "other", version: 2)), now: Self.start)
    do {
      let value = controller.begin(now: Self.start)
      #expect(value == nil)
    }
    controller.observe(
      WatchScope(.serviceAccount), .changed(object(.serviceAccount, "shop", version: 3)), now: Self.start)
    do {
      let value = controller.begin(now: Self.start)
      #expect(value != nil)
    }
  }

  @Test func failuresAreRetriedWithGrowingDelays() throws {
    var controller = controller()
    controller.observe(WatchScope(Self.widget), .replaced([object(Self.widget, "a", version: 1)]), now: Self.start)
    var now = Self.start
    var delays: [Int64] = []
    for _ in 0..<12 {
      let work = try begin(&controller, now)
      run(&controller, work, Outcome(.retry("no")), now: now)
      let due = controller.nextAttempt()
      let next = try #require(due)
      delays.append((next - now).seconds)
      now = next
    }
    #expect(delays.first == 5)
    #expect(delays == delays.sorted())
    #expect(delays.last == 60)
  }

  @Test func objectsWaitForTheirServer() throws {
    var controller = controller()
    controller.observe(WatchScope(Self.widget), .replaced([object(Self.widget, "a", version: 1)]), now: Self.start)
    let work = try begin(&controller, Self.start)
    run(&controller, work, Outcome(.whenAvailable(address: "https://a")), now: Self.start)
    do {
      let value = controller.nextAttempt()
      #expect(value == nil)
    }
    #expect(controller.awaitedServers == ["https://a"])
    controller.serverIsAvailable("https://a", now: Self.start, random: 500)
    do {
      let value = controller.begin(now: Self.start)
      #expect(value != nil)
    }
    #expect(controller.awaitedServers.isEmpty)
  }

  @Test func retriesDuringAnOutageDoNotDelayTheRecovery() throws {
    var controller = controller()
    controller.observe(WatchScope(Self.widget), .replaced([object(Self.widget, "a", version: 1)]), now: Self.start)
    var now = Self.start
    for _ in 0..<10 {
      now = now + .minutes(1)
      controller.retryDuringOutage("https://a", now: now)
      let work = try begin(&controller, now)
      run(&controller, work, Outcome(.whenAvailable(address: "https://a")), now: now)
    }
    controller.serverIsAvailable("https://a", now: now, random: 500)
    let next = controller.nextAttempt()
    #expect(next == now)
  }

  /// Each request can create an account, although its response comes too late.
  @Test func requestsThatFailOnAHealthyServerAreRetriedWithGrowingDelays() throws {
    var controller = controller()
    controller.observe(WatchScope(Self.widget), .replaced([object(Self.widget, "a", version: 1)]), now: Self.start)
    var now = Self.start
    var delays: [Int64] = []
    for _ in 0..<4 {
      let work = try begin(&controller, now)
      run(&controller, work, Outcome(.whenAvailable(address: "https://a")), now: now)
      controller.serverIsAvailable("https://a", now: now, random: 500)
      let due = controller.nextAttempt()
      let next = try #require(due)
      delays.append((next - now).seconds)
      now = next
    }
    #expect(delays == [0, 5, 7, 11])
  }

  @Test func eventsReplacePolling() throws {
    let login = LoginSettings(
      connection: ServerConnection(address: "https://a"), mount: "kubernetes",
      method: .jwt(role: "shop", .operatorAccount))
    var controller = controller()
    controller.observe(WatchScope(Self.widget), .replaced([object(Self.widget, "a", version: 1)]), now: Self.start)
    var work = try begin(&controller, Self.start)
    let outcome = Outcome(.refresh(.seconds(30)))
    run(&controller, work, outcome, now: Self.start, login: login)
    do {
      let value = controller.nextAttempt()
      #expect(value == Self.start + .seconds(30))
    }
    let requests = controller.takeSubscriptions(isRepeated: false)
    let wanted = try #require(requests?.first)
    #expect(wanted.paths == ["secret/data/web"])
    do {
      let value = controller.takeSubscriptions(isRepeated: false)
      #expect(value == nil)
    }

    // What was read before the subscription may be outdated.
    controller.report(.subscribed(login: wanted.id, paths: wanted.paths), now: Self.start)
    work = try begin(&controller, Self.start)
    run(&controller, work, outcome, now: Self.start, login: login)
    let verification = controller.nextAttempt()
    #expect(try #require(verification) > Self.start + .minutes(50))

    controller.report(.changed(login: wanted.id, path: "secret/data/other"), now: Self.start)
    do {
      let value = controller.begin(now: Self.start)
      #expect(value == nil)
    }
    controller.report(.changed(login: wanted.id, path: "secret/data/web"), now: Self.start)
    work = try begin(&controller, Self.start)
    run(&controller, work, outcome, now: Self.start, login: login)

    controller.report(.unsubscribed(login: wanted.id, paths: wanted.paths), now: Self.start)
    do {
      let value = controller.nextAttempt()
      #expect(value == Self.start + .seconds(30))
    }
  }

  /// A stream that replaces another one can begin before the other one has ended.
  @Test func overlappingStreamsKeepThePathsCovered() throws {
    let login = LoginSettings(
      connection: ServerConnection(address: "https://a"), mount: "kubernetes",
      method: .jwt(role: "shop", .operatorAccount))
    let paths = ["secret/data/web"]
    var controller = controller()
    for _ in 0..<2 { controller.report(.subscribed(login: login.id, paths: paths), now: Self.start) }
    controller.observe(WatchScope(Self.widget), .replaced([object(Self.widget, "a", version: 1)]), now: Self.start)
    let work = try begin(&controller, Self.start)
    run(&controller, work, Outcome(.refresh(.seconds(30))), now: Self.start, login: login)
    controller.report(.unsubscribed(login: login.id, paths: paths), now: Self.start)
    let covered = controller.nextAttempt()
    #expect(try #require(covered) > Self.start + .minutes(50))
    controller.report(.unsubscribed(login: login.id, paths: paths), now: Self.start)
    let polled = controller.nextAttempt()
    #expect(polled == Self.start + .seconds(30))
  }

  @Test func ownWritesAreSeenBeforeTheWatchReportsThem() {
    var controller = controller()
    let key = ObjectKey(.secret, ObjectName(namespace: "shop", name: "s"))
    controller.store(.secret, object(.secret, "s", version: 5, labels: ["owner": "widget"]))
    #expect(controller.cache[key]?.resourceVersion == "5")
    controller.observe(
      Self.labelled, .changed(object(.secret, "s", version: 4, labels: ["owner": "widget"])), now: Self.start)
    #expect(controller.cache[key]?.resourceVersion == "5")
    // A Secret that no watch reports would stay forever.
    controller.store(.secret, object(.secret, "foreign", version: 6))
    #expect(controller.cache[ObjectKey(.secret, ObjectName(namespace: "shop", name: "foreign"))] == nil)
  }

  @Test func contentsOfSecretsAreNotKept() {
    var controller = controller()
    var secret = object(.secret, "s", version: 5, labels: ["owner": "widget"])
    secret["data"] = ["password": "cGFzcw=="]
    controller.store(.secret, secret)
    #expect(controller.cache[ObjectKey(.secret, secret.name)]?["data"] == nil)
  }

  @Test func aListRemovesOnlyWhatItsWatchReports() {
    var controller = controller()
    controller.observe(
      Self.labelled, .replaced([object(.secret, "s", version: 5, labels: ["owner": "widget"])]), now: Self.start)
    let other = WatchScope(.secret, selector: "owner=gadget", onlyMetadata: true)
    controller.observe(other, .replaced([]), now: Self.start)
    #expect(controller.cache.names(.secret).count == 1)
    controller.observe(Self.labelled, .replaced([]), now: Self.start)
    #expect(controller.cache.names(.secret).isEmpty)
  }
}

extension ControllerTests {
  @Test func objectsAreReconsideredWhenAnotherOperatorIsGone() throws {
    var controller = controller()
    controller.observe(WatchScope(Self.widget), .replaced([object(Self.widget, "a", version: 1)]), now: Self.start)
    let work = try begin(&controller, Self.start)
    run(&controller, work, Outcome(.never), now: Self.start)
    controller.reconsider(group: "other.example.com", now: Self.start)
    let none = controller.begin(now: Self.start)
    #expect(none == nil)
    controller.reconsider(group: "example.com", now: Self.start)
    _ = try begin(&controller, Self.start)
  }
}
