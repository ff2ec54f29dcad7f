internal import Agent
internal import HTTPServer
internal import Primitives
internal import ServerLogging
internal import ServerMetrics

/// The listeners of an agent or a proxy.
final class RunningProxy: Sendable {
  private let server: HTTPServer
  private let renewer: LeaseRenewer?
  private let log: Logger

  init(
    _ program: AgentProgram, _ configuration: ProxyConfiguration, _ agent: Agent, server access: ServerAccess,
    log sink: LogSink
  ) throws {
    log = sink.logger("\(program.name).listener")
    var environment = ProxyEnvironment(
      server: access, token: { agent.token }, tokenRefused: { agent.tokenRefused() }, quit: { agent.stop() },
      metrics: agent.metrics, log: log, clock: .steady)
    environment.mayCheck = { agent.mayCheck }
    let cache = configuration.cachesLeases ? LeaseCache(environment) : nil
    renewer = cache.map { LeaseRenewer($0, environment) }
    let handler = ProxyHandler(program, configuration, cache: cache, environment: environment)
    let log = log
    server = try HTTPServer(
      listeners: configuration.listeners.map { ConfiguredServer.http($0.listener) }, handler: handler,
      log: { level, message in log.log(LogLevel(api: level) ?? .info, message) })
    try server.start()
    _ = renewer?.start()
  }

  func stop(grace: TimeSpan) {
    renewer?.stop()
    server.stop(grace: grace)
  }

  /// After an error, the old certificates stay in use.
  func reloadCertificates() {
    do { try server.reloadCertificates() } catch { log.error("reloading failed", [("error", "\(error)")]) }
  }
}
