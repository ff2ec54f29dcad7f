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
    do throws(APIError) {
      _ = try server.client(token: token).raw(request) { [watch] bytes in
        for notice in watch.receive(bytes) { report(notice) }
        return !watch.isOver
      }
      return .interrupted
    } catch {
      log.debug("the server reports no changes", [("error", error.line)])
      return WatchRetry.End(refusal: error.isFromServer ? error.status : nil)
    }
  }
}

extension ServerAccess {
  /// What is at the server's address, for `WatchFallback`.
  func identify() -> WatchFallback.Server {
    let client = with { $0.namespace = "" }.client(token: nil)
    do throws(APIError) {
      return WatchFallback.Server(status: try client.object(APIRequest("GET", WatchFallback.statusPath)))
    } catch {
      return WatchFallback.Server(failure: error.status ?? 0)
    }
  }
}
