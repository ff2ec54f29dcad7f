internal import Client
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import ServerLogging
internal import WorkloadAccess

/// Warns when a secret of a running program is revoked or replaced on the server.
final class SecretMonitor: Sendable {
  private struct State {
    /// The monitored secrets. A secret is removed once its change has been logged.
    var secrets: [(query: SecretQuery, fetched: FetchedSecret)] = []
    var watch: OpenWatch?
    var fallback: WatchFallback = WatchFallback()
    var isEnding: Bool = false
  }

  /// How long to wait before subscribing to changes. Most programs exit sooner, and need no subscription.
  private static let delay: TimeSpan = .seconds(2)

  private let environment: AgentEnvironment
  private let state: ConditionLocked<State> = ConditionLocked(State())

  init(_ environment: AgentEnvironment) { self.environment = environment }

  func add(_ fetched: FetchedSecret, for query: SecretQuery) {
    if fetched.changingPath != nil { state.withLock { $0.secrets.append((query, fetched)) } }
  }

  func start(token: @escaping @Sendable () -> AgentToken?, keeper: TokenKeeper) {
    if state.withLock({ $0.secrets.isEmpty }) { return }
    _ = environment.background.startStream { [self] in run(token, keeper) }
    _ = environment.background.startStream { [self] in poll(token) }
  }

  func end() {
    let watch = state.update { state in
      state.isEnding = true
      return state.watch
    }
    watch?.stop()
  }

  private func run(_ currentToken: @Sendable () -> AgentToken?, _ keeper: TokenKeeper) {
    var retry = WatchRetry()
    var pause = Self.delay
    while state.wait(atMost: pause, until: { $0.isEnding || $0.secrets.isEmpty ? true : nil }) == nil {
      guard let token = currentToken(), !token.hasLimitedUses else { return }
      let paths = state.withLock { StringSet($0.secrets.compactMap(\.fetched.changingPath)) }.sorted(by: <)
      let request = WatchRequest(paths: Array(paths.prefix(OpenWatch.maxPaths)), environment)
      state.withLock {
        $0.watch = request.watch
        $0.fallback.down(at: environment.clock.now())
      }
      let end = request.run(token: token.token) { [self] notice in
        if notice == .started {
          retry.started(at: environment.clock.now())
          state.withLock { $0.fallback.started() }
        }
        handle(notice, token.token)
      }
      state.withLock { $0.fallback.down(after: end, at: environment.clock.now()) }
      if retry.shouldVerifyToken(after: end, mayLookUp: token.mayLookUp) { keeper.accessLost() }
      pause = retry.pause(after: end, at: environment.clock.now(), random: environment.random)
    }
  }

  /// Reads the secrets while the watch is down. It has a thread of its own, because a watch can hang.
  private func poll(_ currentToken: @Sendable () -> AgentToken?) {
    while state.wait(atMost: Self.delay, until: { $0.isEnding || $0.secrets.isEmpty ? true : nil }) == nil {
      guard state.withLock({ $0.fallback.beginCheck(at: environment.clock.now()) }) else { continue }
      let server = environment.server.identify()
      let action = state.withLock { $0.fallback.checked(server, at: environment.clock.now()) }
      if action == .warnAndPoll { environment.log.logger("exec").error(WatchFallback.warning) }
      if action != .wait { handle(.poll, currentToken()?.token) }
    }
  }

  private func handle(_ notice: OpenWatch.Notice, _ token: SecretBytes?) {
    for (query, fetched) in state.withLock({ $0.secrets }) {
      switch notice {
      case .leaseEnded(let lease): guard lease == fetched.secret.leaseID else { continue }
      case .changed(let paths):
        guard paths.contains(fetched.changingPath ?? ""), isOutdated(fetched, query, token) else { continue }
      case .started, .poll: guard isOutdated(fetched, query, token) else { continue }
      case .confirmed: continue
      }
      let isEnding = state.withLock { state in
        state.secrets.removeAll { $0.query == query }
        return state.isEnding
      }
      if isEnding { return }
      environment.log.logger("exec").error(
        "a secret of the program was revoked or replaced; restart the program to get the new one",
        [("path", query.path)])
    }
  }

  private func isOutdated(_ old: FetchedSecret, _ query: SecretQuery, _ token: SecretBytes?) -> Bool {
    guard old.secret.leaseID.isEmpty else {
      return (try? CredentialCheck(environment.server, token: token).hasEnded(old.credential)) == true
    }
    guard let new = try? SecretReader(environment.server).fetch(query, token: token) else { return false }
    return new.data.map { SecretValue.of($0).sorted } != old.secret.data.map { SecretValue.of($0).sorted }
  }
}
