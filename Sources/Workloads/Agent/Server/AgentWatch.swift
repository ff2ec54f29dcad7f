internal import Client
internal import Primitives
internal import SecretMemory
internal import ServerLogging
internal import WorkloadAccess

/// The server as the agent or `coffer exec` watches it, with the token of the last login.
struct AgentWatch: WatchedServer {
  /// Secrets are reread at their own interval in any case, so the reports only show that the stream is alive.
  let reportInterval: TimeSpan = .seconds(10)

  private let server: ServerAccess
  private let log: Logger
  private let keeper: TokenKeeper?
  private let lastToken: Locked<AgentToken?>

  init(_ environment: AgentEnvironment, keeper: TokenKeeper?, token: Locked<AgentToken?>) {
    server = environment.server
    log = environment.log.logger("agent")
    self.keeper = keeper
    lastToken = token
  }

  var namespace: String { server.configuration.namespace }
  var token: SecretBytes? { lastToken.withLock { $0?.token } }

  func login() -> WatchLogin? {
    guard let token = lastToken.withLock({ $0 }) else { return nil }
    let client = server.with { $0.longestSilence = OpenWatch.longestSilence }.client(token: token.token)
    return WatchLogin(
      id: String(token.number), hasLimitedUses: token.hasLimitedUses, mayLookUp: token.mayLookUp,
      receive: { watch, report in
        client.receive(watch, report: report) { log.debug("the server reports no changes", [("error", $0.line)]) }
      }, verify: { keeper?.accessLost() })
  }

  func identify() -> WatchFallback.Server {
    let client = server.with { $0.namespace = "" }.client(token: nil)
    do throws(APIError) {
      return WatchFallback.Server(status: try client.object(APIRequest("GET", WatchFallback.statusPath)))
    } catch {
      return WatchFallback.Server(failure: error.status ?? 0)
    }
  }
}
