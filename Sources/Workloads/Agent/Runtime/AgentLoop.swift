internal import Primitives
internal import SecretMemory
internal import ServerLogging
internal import WorkloadAccess

/// Connects the state machines of the agent with the outside world. It runs on one thread, which never waits for
/// anything but events.
final class AgentLoop {
  private static let sinkRetryInterval = TimeSpan.seconds(5)

  let configuration: AgentConfiguration
  let environment: AgentEnvironment
  let events: AgentEventQueue
  let keeper: TokenKeeper?
  let log: Logger
  let requests: BackgroundWork
  /// Not the same threads as for requests, so that a server that hangs does not delay files.
  let rendering: BackgroundWork
  let problems: ProblemFile
  let watch: WatchLoop
  private let sinks: SinkWriter

  var runner: TemplateRunner
  var secrets: [SecretQuery: QueryResponse] = [:]
  var subscription: ChangeSubscription = ChangeSubscription()
  /// The certificates that were looked for in their destinations. Only the first response can come from there.
  var searchedCertificates: Set<SecretQuery> = []
  /// Counts the logins, so that responses to requests with an old token are recognised.
  var login = 0
  var previousEnd: Timestamp?
  /// The last complete result of each template. It stays the same until an input changes.
  var lastRenderings: [Int: TemplateRenderer.Result] = [:]
  /// The files that each template reads.
  var watchedFiles: [Int: StringMap<FileVersion?>] = [:]
  var fileCheck: (earliest: Timestamp?, isOwed: Bool) = (nil, false)
  /// The values of the program's variables that the supervisor does not have yet.
  var values: StringMap<String> = [:]
  var supervisor: ExecSupervisor?
  var child: ChildProcess?

  /// The threads of `watch` read it, too.
  private let sharedToken: Locked<AgentToken?> = Locked(nil)
  private var lastToken: AgentToken? { sharedToken.withLock { $0 } }
  /// Set if the agent ends because of an error, but its program still runs.
  private var failureStatus: Int32?
  private var sinksDue: Timestamp?
  private var areSinksWritten = false
  private var status: Int32?

  init(
    _ configuration: AgentConfiguration, _ environment: AgentEnvironment, events: AgentEventQueue, sinks: SinkWriter,
    keeper: TokenKeeper?
  ) {
    self.configuration = configuration
    self.environment = environment
    self.events = events
    self.sinks = sinks
    self.keeper = keeper
    log = environment.log.logger("agent")
    requests = environment.background.limited(to: configuration.templateSettings.maxConnections)
    rendering = environment.background.limited(to: 2)
    supervisor = configuration.exec.map { ExecSupervisor($0) }
    problems = ProblemFile(environment.variables)
    watch = WatchLoop(
      AgentWatch(environment, keeper: keeper, token: sharedToken), clock: environment.clock, random: environment.random,
      background: environment.background
    ) { events.post(.changes($0)) }
    runner = Self.makeRunner(configuration, environment)
    publishWatchState()
  }

  var now: Timestamp { environment.clock.now() }
  var token: SecretBytes? { lastToken?.token }
  var hasLimitedUses: Bool { lastToken?.hasLimitedUses ?? false }
  var mayLookUp: Bool { lastToken?.mayLookUp ?? true }
  var isEnding: Bool { status != nil || failureStatus != nil }

  func run() -> Int32 {
    defer { watch.stop() }
    while true {
      step(waits: true)
      if let status { return status }
    }
  }

  /// Does what is due, and handles the next events. Returns whether there were any.
  @discardableResult
  func step(waits: Bool) -> Bool {
    let times = [performTemplates(), performSubscription(), performProgram(), performSinks(), nextFileCheck()]
    if status != nil { return false }
    let timeout = times.compactMap { $0 }.min().map { environment.clock.timeout(until: $0) }
    let next = events.take(atMost: waits ? timeout : .zero)
    for event in next { handle(event) }
    checkFiles()
    return !next.isEmpty
  }

  /// Ends the loop, after the program of `exec` if that runs.
  func end(_ status: Int32) {
    guard child == nil else {
      failureStatus = status
      supervisor?.stop()
      return
    }
    self.status = self.status ?? failureStatus ?? status
  }

  func fail(_ reason: String) {
    // The injector and scripts search for this text.
    log.error("runtime error encountered", [("error", reason), ("exitCode", "1")])
    end(1)
  }

  private func handle(_ event: AgentEvent) {
    switch event {
    case .loggedIn(let token):
      login += 1
      sharedToken.withLock { $0 = token }
      sinksDue = now
      problems.set(.login, nil)
      guard token.token != nil else { return }
      subscription.tokenChanged()
      previousEnd = token.previousEnd
      runner.tokenChanged(previousEnd: token.previousEnd, at: now)
    case .loginFailed(let reason): problems.set(.login, reason)
    case .gaveUp(let reason): fail(reason)
    case .sinksWritten(let isComplete):
      areSinksWritten = isComplete
      if !isComplete { sinksDue = now + Self.sinkRetryInterval }
      endIfDone()
    case .fetched(let query, let result, let login): fetched(query, result, login: login)
    case .changes(let event): changed(event)
    case .foundCertificate(let query, let found): store(found, for: query, isFromFile: true)
    case .renewed(let query, let result): renewed(query, result)
    case .checked(let query, let result): checked(query, result)
    case .rendered(let index, let result, let hasChanged): rendered(index, result, hasChanged: hasChanged)
    case .commandsFinished(let failed): runner.commandsFinished(failed: failed, at: now)
    case .programExited(let status):
      child = nil
      supervisor?.exited(status)
    case .signal(let number): child?.signal(number)
    case .stop:
      if supervisor == nil { return end(0) }
      supervisor?.stop()
    case .reload:
      for index in 0..<configuration.templates.count + configuration.variables.count {
        runner.invalidate(index, at: now)
      }
    }
  }

  // MARK: Sinks

  private func performSinks() -> Timestamp? {
    guard let due = sinksDue, let token = lastToken else { return nil }
    if due > now { return due }
    sinksDue = nil
    let sinks = sinks
    let events = events
    requests.run { events.post(.sinksWritten(isComplete: sinks.write(token))) }
    return nil
  }

  // MARK: The end

  private var areTemplatesDone = false

  func templatesFinished() {
    areTemplatesDone = true
    endIfDone()
  }

  /// With `exit_after_auth`, the agent ends when tokens and templates are written.
  private func endIfDone() {
    let isDone = areSinksWritten && (areTemplatesDone || configuration.templates.isEmpty)
    if configuration.exitsAfterAuth && supervisor == nil && isDone { end(0) }
  }
}
