package import Primitives
package import SecretMemory
package import ServerLogging
package import ServerMetrics

/// What the proxy uses of the agent.
package struct ProxyEnvironment: Sendable {
  package var server: ServerAccess
  /// The token of the automatic login. Nil before the first login, and without one.
  package var token: @Sendable () -> SecretBytes?
  /// The server refused a request with that token.
  package var tokenRefused: @Sendable () -> Void
  /// Whether that token may look up its leases, without spending a use.
  package var mayCheck: @Sendable () -> Bool = { false }
  package var quit: @Sendable () -> Void
  package var metrics: MetricsRegistry
  package var log: Logger
  package var clock: WallClock
  package var random: RandomSource

  package init(
    server: ServerAccess, token: @escaping @Sendable () -> SecretBytes?,
    tokenRefused: @escaping @Sendable () -> Void = {}, quit: @escaping @Sendable () -> Void = {},
    metrics: MetricsRegistry = MetricsRegistry(), log: Logger, clock: WallClock, random: RandomSource = .system
  ) {
    self.server = server
    self.token = token
    self.tokenRefused = tokenRefused
    self.quit = quit
    self.metrics = metrics
    self.log = log
    self.clock = clock
    self.random = random
  }
}
