internal import Primitives
package import SecretMemory
package import ServerMetrics

/// Logs in, writes tokens to sinks, renders templates, and runs the program that gets secrets as variables.
package final class Agent: Sendable {
  private let configuration: AgentConfiguration
  private let environment: AgentEnvironment
  private let events = AgentEventQueue()
  let keeper: TokenKeeper?
  private let currentToken: Locked<AgentToken?>

  package init(_ configuration: AgentConfiguration, _ environment: AgentEnvironment) {
    self.configuration = configuration
    var environment = environment
    // Secrets come from the namespace of the login, unless the connection has its own.
    if let namespace = configuration.autoAuth?.method.namespace, environment.server.configuration.namespace.isEmpty {
      environment.server = environment.server.with { $0.namespace = namespace }
    }
    self.environment = environment
    let currentToken = Locked<AgentToken?>(nil)
    self.currentToken = currentToken
    let events = events
    keeper = configuration.autoAuth.map { autoAuth in
      var observer = TokenKeeper.Observer(
        changed: { token in
          currentToken.withLock { $0 = token }
          events.post(.loggedIn(token))
        }, gaveUp: { events.post(.gaveUp($0)) })
      observer.failed = { events.post(.loginFailed($0)) }
      return TokenKeeper(
        autoAuth, server: environment.server, log: environment.log.logger("agent.auth"), clock: environment.clock,
        random: environment.random, observer: observer)
    }
  }

  /// The token of the last login. Nil before it, and for wrapped tokens.
  package var token: SecretBytes? { currentToken.withLock { $0?.token } }

  /// Whether the token may look up itself and its leases, without spending a use.
  package var mayCheck: Bool { currentToken.withLock { $0.map { $0.mayLookUp && !$0.hasLimitedUses } ?? false } }

  package var metrics: MetricsRegistry { environment.metrics }
  /// The server refused a request with the token.
  package func tokenRefused() { keeper?.requestRefused() }
  package func stop() { events.post(.stop) }
  package func reload() { events.post(.reload) }
  /// Passes a signal on to the program of `exec`.
  package func forward(_ signal: Int32) { events.post(.signal(signal)) }

  /// Checks what only the running agent can check. Returns the first problem.
  package func check() -> String? { sinks.check() }

  /// Runs until `stop`, until everything is done that `exit_after_auth` asks for, or until the program of `exec` ends.
  /// - Returns: the exit status.
  package func run() -> Int32 {
    if let keeper, !keeper.start() { return 1 }
    defer { keeper?.stop() }
    return makeLoop().run()
  }

  func makeLoop() -> AgentLoop { AgentLoop(configuration, environment, events: events, sinks: sinks, keeper: keeper) }

  private var sinks: SinkWriter {
    SinkWriter(
      configuration.autoAuth?.sinks ?? [], server: environment.server, variables: environment.variables,
      log: environment.log.logger("agent.sink"), random: environment.random)
  }
}
