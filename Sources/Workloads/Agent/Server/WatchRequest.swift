internal import Client
internal import Primitives
internal import SecretMemory
internal import ServerLogging
internal import WorkloadAccess

/// The streaming request with which the agent or `coffer exec` subscribes to changes of secrets.
struct WatchRequest: Sendable {
  /// How often the server sends a report on the stream of secret changes. Secrets are reread at their own interval in
  /// any case, so these reports only show that the stream is alive.
  private static let interval: TimeSpan = .seconds(10)

  let watch: OpenWatch
  private let server: ServerAccess
  private let log: Logger

  init(paths: [String], _ environment: AgentEnvironment) {
    server = environment.server.with { $0.longestSilence = OpenWatch.longestSilence }
    log = environment.log.logger("agent")
    watch = OpenWatch(
      paths: paths, namespace: NamespaceHeader.prefix(server.configuration.namespace), every: Self.interval,
      clock: environment.clock)
  }

  /// Opens the stream of changes, passes each notice to `report`, and blocks until the stream ends.
  func run(token: SecretBytes?, report: @escaping (OpenWatch.Notice) -> Void) -> WatchRetry.End {
    var request = APIRequest("GET", OpenWatch.path, query: watch.query)
    request.isObsolete = { [watch] in watch.isOver }
    request.warnOfSilentStart = { [log] in log.warn("secrets are read only at their interval", [("cause", $0)]) }
    do throws(APIError) {
      _ = try server.client(token: token).raw(request) { [watch] bytes in
        for notice in watch.receive(bytes) { report(notice) }
        return !watch.isOver
      }
      return .interrupted
    } catch {
      log.debug("the server reports no changes, so secrets are read at their interval", [("error", error.line)])
      return WatchRetry.End(refusal: error.isFromServer ? error.status : nil)
    }
  }
}
