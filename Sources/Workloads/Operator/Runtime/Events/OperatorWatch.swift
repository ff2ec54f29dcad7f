internal import Client
internal import HTTPClientAPI
internal import Primitives
internal import Reconciliation
internal import SecretMemory
internal import WorkloadAccess

/// A server as the operator watches it with one of its logins.
struct OperatorWatch: WatchedServer {
  /// Resources with a shorter interval are polled.
  let reportInterval: TimeSpan = .seconds(2)

  let settings: LoginSettings
  let namespace: String
  let sessions: SessionPool
  let http: any HTTPClient

  func login() -> WatchLogin? {
    guard let (session, token) = try? sessions.token(settings) else { return nil }
    return WatchLogin(
      id: token.id, hasLimitedUses: token.hasLimitedUses, mayLookUp: token.mayLookUp,
      receive: { receive($0, session, token, report: $1) }, verify: { session.accessLost(with: token) },
      state: { session.current.map { $0.id == token.id ? .current : .replaced } ?? .lost })
  }

  func identify() -> WatchFallback.Server { sessions.identifyServer(of: settings) }

  private func receive(
    _ watch: OpenWatch, _ session: LoginSession, _ token: LoginSession.Token,
    report: @escaping (OpenWatch.Notice) -> Void
  ) -> WatchRetry.End {
    var call = session.call("GET", OpenWatch.path, token: token.secret)
    call.namespace = namespace
    call.query = watch.query
    guard var request = try? ServerClient.request(call) else { return .declined }
    request.limits.total = nil
    request.limits.idle = OpenWatch.longestSilence
    // The stream of an earlier token knows nothing about the leases of the next one.
    let isOver: @Sendable () -> Bool = { watch.isStopped || session.current?.id != token.id }
    let start = StreamStart(warn: nil)
    request.isObsolete = isOver
    request.isStalled = { watch.isStalled }
    for _ in 0..<2 {
      let response = try? http.stream(request) { bytes in
        guard start.admits(bytes) else { return false }
        for notice in watch.receive(bytes) { report(notice) }
        return !isOver()
      }
      guard let response else { break }
      guard let leader = Self.leader(response, from: request.url) else {
        return WatchRetry.End(refusal: ResponseBody(response.body).objections == nil ? nil : response.status)
      }
      request.url = leader
    }
    return .interrupted
  }

  /// Where a standby sends clients if it cannot pass events on. The HTTP client's own redirects would leave out
  /// the token.
  private static func leader(_ response: OutboundResponse, from url: String) -> String? {
    guard response.status == 307, let location = response[header: "location"] else { return nil }
    return location.hasPrefix("https://") || url.hasPrefix("http://") ? location : nil
  }
}
