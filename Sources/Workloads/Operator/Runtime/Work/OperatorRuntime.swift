package import HTTPClientAPI
package import KubernetesClient
package import Primitives
package import Reconciliation
package import ServerLogging
package import ServerMetrics
package import WorkloadAccess

/// Connects the controller with the cluster and the servers: watches, worker threads, logins and event streams.
package final class OperatorRuntime: Sendable {
  package struct Settings: Sendable {
    /// How many attempts run at the same time.
    package var workers = 16
    /// How long one attempt may take.
    package var deadline = TimeSpan.minutes(2)
    package var addresses: AddressPolicy
    /// The ServiceAccount of stores that name none, in the operator's own namespace.
    package var account: ObjectName
    /// Whether tokens with leases are kept in Secrets for the next leader.
    package var keepsTokens = true

    package init(addresses: AddressPolicy, account: ObjectName) {
      self.addresses = addresses
      self.account = account
    }
  }

  private struct State: Sendable {
    var controller: Controller
    /// Watches that have not yet reported the objects that exist.
    var missingLists: Int
    var isStopped = false
    /// Calls of `maintain`.
    var seconds: Int = 0
    var running: [ObjectKey: (work: Controller.Work, limit: WorkLimit)] = [:]
    /// The logins of the running attempts. The controller learns of them only at their end.
    var runningLogins: [ObjectKey: [LoginSettings]] = [:]
  }

  /// By then, each resource has had an attempt, and has asked for the stored token of its login.
  private static let secondsUntilCleanUp: Int = 600

  private let state: ConditionLocked<State>
  private let reconcilers: StringMap<any Reconciler>
  private let scopes: [WatchScope]
  private let settings: Settings
  private let watches: any WatchSource
  private let sessions: SessionPool
  private let streams: EventStreams
  private let tokens: LoginSecrets
  private let log: Logger
  private let clock: WallClock
  private let calendar: WallClock
  private let random: RandomSource
  private let background: BackgroundWork
  private let performer: ActionPerformer
  private let metrics: OperatorMetrics

  /// - Parameters:
  ///   - clock: for waits, so it must not jump.
  ///   - calendar: for the times in resources.
  package init(
    api: any KubernetesAPI, watches: any WatchSource, http: any HTTPClient, events: any EventSink,
    reconcilers: [any Reconciler], scopes: [WatchScope], settings: Settings, log: Logger, metrics: MetricsRegistry,
    clock: WallClock = .steady, calendar: WallClock = .system, random: RandomSource = .system,
    background: BackgroundWork = .threads
  ) {
    let controller = Controller(reconciled: reconcilers.map(\.type), scopes: scopes, workers: settings.workers)
    let state = ConditionLocked(State(controller: controller, missingLists: scopes.count))
    let tokens = LoginSecrets(api, namespace: settings.account.namespace, keepsTokens: settings.keepsTokens)
    let client = ServerClient(http: http)
    let sessions = SessionPool(
      client: client,
      credentials: CredentialReader(api: api, addresses: settings.addresses, ownAccount: settings.account),
      tokens: tokens, clock: clock, random: random, background: background)
    self.state = state
    self.metrics = OperatorMetrics(metrics)
    self.tokens = tokens
    self.sessions = sessions
    self.reconcilers = StringMap(uniqueKeysWithValues: reconcilers.map { ($0.type.plural, $0) })
    self.scopes = scopes
    self.settings = settings
    self.watches = watches
    self.log = log
    self.clock = clock
    self.calendar = calendar
    self.random = random
    self.background = background
    let warn: @Sendable (String) -> Void = { log.warn("\($0): \(WatchFallback.warning)") }
    streams = EventStreams(
      sessions: sessions, http: http, clock: clock, random: random, background: background, warn: warn
    ) { report in
      let now = clock.now()
      // A confirmation makes no attempt due, so no worker has to wake.
      if case .confirmed = report.notice { return state.withLock { $0.controller.report(report, now: now) } }
      state.update { $0.controller.report(report, now: now) }
    }
    performer = ActionPerformer(
      api: api, sessions: sessions, events: events, calendar: calendar,
      wrote: { type, object in state.withLock { $0.controller.store(type, object) } },
      deleted: { type, name, uid in state.withLock { $0.controller.delete(type, name, uid: uid) } },
      recentLogins: { key in state.withLock { $0.controller.recentLogins(of: key) } },
      isLoginUsed: { login, key in state.withLock { $0.controller.isFollowed(login, byOthersThan: key) } })
  }

  /// Serves the resources until `stop` is called.
  package func run() throws(KubernetesError) {
    let running = try start()
    defer { for watch in running { watch.stop() } }
    let threads = (0..<settings.workers).compactMap { _ in BackgroundThread { self.work() } }
    while state.wait(atMost: .seconds(1), until: { $0.isStopped ? true : nil }) == nil { maintain() }
    for thread in threads { thread.join() }
    streams.stop()
  }

  /// Begins to watch the cluster. Without `run`, call `performDue` and `maintain`.
  func start() throws(KubernetesError) -> [any RunningWatch] {
    try tokens.load()
    var running: [any RunningWatch] = []
    do throws(KubernetesError) { for scope in scopes { running.append(try start(scope)) } } catch {
      for watch in running { watch.stop() }
      throw error
    }
    return running
  }

  package func stop() { state.update { $0.isStopped = true } }

  /// Another operator began or stopped to serve resources of this API group.
  package func reconsider(group: String) {
    let now = clock.now()
    state.update { $0.controller.reconsider(group: group, now: now) }
  }

  /// Whether all objects are known, so that the resources are served.
  package var isReady: Bool { state.withLock { $0.missingLists == 0 && !$0.isStopped } }

  /// The watched objects as they are now.
  package var cache: ObjectCache { state.withLock { $0.controller.cache } }

  /// Performs an action outside of an attempt, with the operator's rights and logins.
  package func perform(_ action: Action, for object: KubernetesObject, of type: ResourceType) -> ActionResult {
    performer.perform(action, for: object, ObjectKey(type, object.name), WorkLimit(settings.deadline, clock: clock))
  }

  private func start(_ scope: WatchScope) throws(KubernetesError) -> any RunningWatch {
    let isListed = Locked(false)
    return try watches.watch(scope) { [log] error in
      log.warn("watching \(scope.type.plural) failed: \(error)")
    } receive: { [state, clock] event in
      let now = clock.now()
      let isFirst = isListed.withLock { isListed in
        defer { isListed = true }
        return !isListed
      }
      state.update { state in
        state.controller.observe(scope, event, now: now)
        if isFirst { state.missingLists -= 1 }
      }
    }
  }

  // MARK: Attempts

  private enum Step {
    case attempt(Controller.Work, Attempt)
    case stop
  }

  private func work() {
    while case .attempt(let work, let attempt) = nextStep() { perform(work, attempt) }
  }

  /// Makes one attempt on the caller's thread. Returns false if none is due.
  func performDue() -> Bool {
    let now = clock.now()
    guard let work = state.withLock({ $0.controller.begin(now: now) }) else { return false }
    perform(work, attempt(work))
    return true
  }

  private func perform(_ work: Controller.Work, _ attempt: Attempt) {
    guard let reconciler = reconcilers[work.key.type.plural] else { return }
    let limit = WorkLimit(settings.deadline, clock: clock)
    state.withLock { $0.running[work.key] = (work, limit) }
    let outcome = attempt.run { attempt throws(Interruption) in
      try reconciler.reconcile(work.object, attempt)
    } perform: { [state, performer] action in
      let logins = attempt.usedLogins
      state.withLock { $0.runningLogins[work.key] = logins }
      return performer.perform(action, for: work.object, work.key, limit)
    } stop: {
      limit.exceeded
    }
    let now = clock.now()
    let random = random.below(.max)
    let wasAwaited = state.update { state in
      let awaited = state.controller.awaitedServers
      state.running[work.key] = nil
      state.runningLogins[work.key] = nil
      state.controller.end(work.key, attempt, outcome, now: now, random: random)
      return awaited
    }
    if attempt.hasRepairedDrift { metrics.repairs.increment() }
    record(work.key, outcome, wasAwaited)
  }

  private func record(_ key: ObjectKey, _ outcome: AttemptOutcome, _ awaited: [String]) {
    metrics.syncs.increment()
    switch outcome.next {
    case .retry(let reason):
      metrics.failures.increment()
      log.warn("\(key): \(reason)")
    case .whenAvailable(let address):
      metrics.failures.increment()
      if !awaited.contains(where: { $0 == address }) {
        log.warn("\(address) is sealed or does not respond; its resources wait for it")
      }
    case .never, .after, .refresh: log.debug("\(key): in sync")
    }
  }

  /// Waits until an object is due.
  private func nextStep() -> Step {
    while true {
      var delay = TimeSpan.seconds(60)
      let step = state.withLock { state -> Step? in
        if state.isStopped { return .stop }
        guard state.missingLists == 0 else { return nil }
        let now = clock.now()
        if let work = state.controller.begin(now: now) { return .attempt(work, attempt(work)) }
        if let next = state.controller.nextAttempt() { delay = min(delay, max(.milliseconds(1), next - now)) }
        return nil
      }
      if let step { return step }
      let end = clock.now() + delay
      _ = state.wait(atMost: delay) { state -> Bool? in
        if state.isStopped { return true }
        guard state.missingLists == 0, let next = state.controller.nextAttempt() else { return nil }
        // An earlier time than the one that this thread waits for.
        return next < end - .milliseconds(1) ? true : nil
      }
    }
  }

  private func attempt(_ work: Controller.Work) -> Attempt {
    let state = state
    return Attempt(
      now: calendar.now(), namespace: work.key.name.namespace, memory: work.memory, endedLeases: work.endedLeases,
      isWatchDown: work.isWatchDown,
      seed: random.below(.max), random: random,
      cache: { key in state.withLock { $0.controller.read(key, for: work.key) } },
      search: { type, namespace in state.withLock { $0.controller.cache.objects(type, namespace: namespace) } })
  }

  // MARK: Maintenance

  /// Looks after logins, event streams, and servers that are away. Call it once a second.
  func maintain() {
    cancelDeleted()
    let (seconds, used, awaited, wanted) = state.withLock { state in
      state.seconds += 1
      return (
        state.seconds, state.controller.usedLogins, state.controller.awaitedServers,
        state.controller.takeSubscriptions()
      )
    }
    let (recent, running) = state.withLock { ($0.controller.recentLogins, $0.runningLogins.values.flatMap(\.self)) }
    sessions.maintain(used: used.union(running.map(\.id)), recent: recent) { [state, clock] login in
      let now = clock.now()
      state.update { $0.controller.loggedInAgain(login, now: now) }
    }
    if let wanted { streams.update(wanted) }
    streams.openDue()
    streams.pollDue()
    metrics.downWatches.set(Double(streams.downCount))
    if seconds % Self.secondsUntilCleanUp == 0 { sessions.removeUnclaimedTokens() }
    metrics.unavailableServers.set(Double(awaited.count))
    if seconds % 5 == 0 { metrics.update(state.withLock { $0.controller.outOfSync }, now: clock.now()) }
    if seconds % 2 == 0 { for address in awaited { checkServer(address) } }
  }

  private func cancelDeleted() {
    let deleted = state.withLock { state in
      let controller = state.controller
      return state.running.values.filter { controller.isDeleted($0.work) }
    }
    for (work, limit) in deleted where limit.cancel("the object was deleted") {
      log.info("\(work.key) was deleted, so its work is cancelled")
    }
  }

  private func checkServer(_ address: String) {
    let check: @Sendable () -> Void = { [state, sessions, clock, log, random] in
      let health = sessions.checkHealth(address)
      let now = clock.now()
      switch health {
      case .available:
        log.info("\(address) is available again")
        let seed = random.below(.max)
        state.update { $0.controller.serverIsAvailable(address, now: now, random: seed) }
      case .unavailable(let isRetryDue):
        if isRetryDue { state.update { $0.controller.retryDuringOutage(address, now: now) } }
      }
    }
    background.run(check)
  }
}
