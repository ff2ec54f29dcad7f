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
    var watch: WatchLoop?
    var isEnding: Bool = false
  }

  /// How long to wait before subscribing to changes. Most programs exit sooner, and need no subscription.
  private static let delay: TimeSpan = .seconds(2)

  private let environment: AgentEnvironment
  private let state: Locked<State> = Locked(State())

  init(_ environment: AgentEnvironment) { self.environment = environment }

  func add(_ fetched: FetchedSecret, for query: SecretQuery) {
    if fetched.changingPath != nil { state.withLock { $0.secrets.append((query, fetched)) } }
  }

  func start(_ server: AgentWatch) {
    let watch = WatchLoop(
      server, clock: environment.clock, random: environment.random, background: environment.background
    ) { [self] event in
      if event == .warnOfPolling { environment.log.logger("exec").error(WatchFallback.warning) }
      if case .notice(let notice) = event { handle(notice, server.token) }
    }
    let paths = state.withLock { state in
      state.watch = watch
      return StringSet(state.secrets.compactMap(\.fetched.changingPath))
    }
    if paths.isEmpty { return }
    watch.follow(paths.sorted(by: <), after: Self.delay)
    _ = watch.start()
  }

  func end() {
    let watch = state.withLock { state in
      state.isEnding = true
      return state.watch
    }
    watch?.stop()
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
      state.withLock { $0.secrets.isEmpty ? $0.watch : nil }?.stop()
    }
  }

  private func isOutdated(_ old: FetchedSecret, _ query: SecretQuery, _ token: SecretBytes?) -> Bool {
    guard old.secret.leaseID.isEmpty else {
      return (try? CredentialCheck(environment.server, token: token).hasEnded(old.credential)) == true
    }
    guard let new = try? QueryReader(environment.server).fetch(query, token: token) else { return false }
    return new.data.map { SecretValue.of($0).sorted } != old.secret.data.map { SecretValue.of($0).sorted }
  }
}
