import JSONText
import KubernetesClient
import Primitives
import Reconciliation
import Testing
import WorkloadAccess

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
    _ controller: inout Controller, _ work: Controller.Work, _ outcome: AttemptOutcome, now: Timestamp,
    login: LoginSettings? = nil
  ) {
    let cache = controller.cache
    let attempt = Attempt(now: now, cache: { cache[$0] }, search: { _, _ in [] })
    let result = attempt.run { attempt throws(Interruption) in
      _ = attempt.object(.serviceAccount, ObjectName(namespace: "shop", name: "shop"))
      if login != nil { attempt.followReads(every: .seconds(30)) }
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
    run(&controller, work, AttemptOutcome(.never), now: Self.start)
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
    controller.end(work.key, attempt, AttemptOutcome(.never), now: Self.start, random: 500)

    run(&controller, try begin(&controller, Self.start), AttemptOutcome(.never), now: Self.start)
    let next = controller.nextAttempt()
    #expect(next == nil)
  }

  @Test func onlyRelevantChangesStartAnAttempt() throws {
    var controller = controller()
    let scope = WatchScope(Self.widget)
    controller.observe(scope, .replaced([object(Self.widget, "a", version: 1)]), now: Self.start)
    let work = try begin(&controller, Self.start)
    run(&controller, work, AttemptOutcome(.never), now: Self.start)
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
    run(&controller, work, AttemptOutcome(.never), now: Self.start)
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
      run(&controller, work, AttemptOutcome(.retry("no")), now: now)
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
    run(&controller, work, AttemptOutcome(.whenAvailable(address: "https://a")), now: Self.start)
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
      run(&controller, work, AttemptOutcome(.whenAvailable(address: "https://a")), now: now)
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
      run(&controller, work, AttemptOutcome(.whenAvailable(address: "https://a")), now: now)
      controller.serverIsAvailable("https://a", now: now, random: 500)
      let due = controller.nextAttempt()
      let next = try #require(due)
      delays.append((next - now).seconds)
      now = next
    }
    #expect(delays == [0, 5, 7, 11])
  }

  private static let login = LoginSettings(
    connection: ServerConnection(address: "https://a"), mount: "kubernetes",
    method: .jwt(role: "shop", .operatorAccount))

  private func report(_ notice: OpenWatch.Notice) -> SubscriptionReport {
    SubscriptionReport(id: Self.login.id, paths: ["secret/data/web"], notice)
  }

  /// With an object that reads a secret every 30 seconds.
  private func reading() throws -> Controller {
    var controller = controller()
    controller.observe(WatchScope(Self.widget), .replaced([object(Self.widget, "a", version: 1)]), now: Self.start)
    run(
      &controller, try begin(&controller, Self.start), AttemptOutcome(.refresh(.seconds(30))), now: Self.start,
      login: Self.login)
    return controller
  }

  @Test func onlyNewPathsChangeTheSubscriptions() throws {
    var controller = try reading()
    let requests = [controller.takeSubscriptions(), controller.takeSubscriptions()]
    #expect(requests.map { $0?.flatMap(\.paths) } == [["secret/data/web"], nil])
  }

  @Test(arguments: [
    (OpenWatch.Notice.started, 28), (.changed(paths: ["secret/data/web"]), 28), (.changed(paths: ["other"]), 30),
    (.confirmed(paths: ["secret/data/web"], leases: true), 58), (.confirmed(paths: [], leases: true), 30),
  ])
  func onlyAConfirmationPutsOffARead(notice: OpenWatch.Notice, second: Int) throws {
    var controller = try reading()
    controller.report(report(notice), now: Self.start + .seconds(28))
    let next = controller.nextAttempt()
    #expect(next == Self.start + .seconds(Int64(second)))
  }

  @Test func aConfirmationDoesNotHideAChangeFromAnOverdueRead() throws {
    var controller = try reading()
    let now = Self.start + .seconds(31)
    controller.report(report(.changed(paths: ["secret/data/web"])), now: now)
    controller.report(report(.confirmed(paths: ["secret/data/web"], leases: true)), now: now)
    _ = try begin(&controller, now)
  }

  @Test func confirmationsPutOffAReadForAboutAnHour() throws {
    var controller = try reading()
    var now = Self.start
    while controller.begin(now: now) == nil, now < Self.start + .hours(2) {
      controller.report(report(.confirmed(paths: ["secret/data/web"], leases: true)), now: now)
      now = now + .seconds(2)
    }
    #expect((55...65).contains((now - Self.start).seconds / 60))
  }

  /// Another object follows the path already, so no stream begins.
  @Test func aChangeDuringTheFirstReadStartsAnotherAttempt() throws {
    var controller = controller()
    controller.observe(WatchScope(Self.widget), .replaced([object(Self.widget, "a", version: 1)]), now: Self.start)
    let work = try begin(&controller, Self.start)
    controller.report(report(.changed(paths: ["secret/data/web"])), now: Self.start)
    run(&controller, work, AttemptOutcome(.refresh(.seconds(30))), now: Self.start, login: Self.login)
    let next = controller.nextAttempt()
    #expect(next == Self.start)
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
    run(&controller, work, AttemptOutcome(.never), now: Self.start)
    controller.reconsider(group: "other.example.com", now: Self.start)
    let none = controller.begin(now: Self.start)
    #expect(none == nil)
    controller.reconsider(group: "example.com", now: Self.start)
    _ = try begin(&controller, Self.start)
  }
}
