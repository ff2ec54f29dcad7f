internal import Client
internal import HTTPClientAPI
internal import Primitives
internal import Reconciliation
internal import SecretMemory
internal import WorkloadAccess

/// Receives change events from servers that send them, so that a changed secret arrives at once and nothing is polled.
///
/// A login has streams for the paths that its resources read. New paths get a stream of their own, until several that
/// are not full can be replaced together. Full ones stay, because all paths of a new stream are read again.
final class EventStreams: Sendable {
  private static let partialStreamsPerLogin: Int = 3
  private static let pathsPerStream = 50
  /// How long to leave a server alone that has no events.
  private static let pause = TimeSpan.minutes(10)
  private static let backoff: Backoff = Backoff(shortest: .seconds(2), longest: .seconds(60))

  private final class Stream: Sendable {
    let login: LoginSettings
    let id: String
    let namespace: String
    let paths: [String]
    let isStopped = Locked(false)

    init(_ request: SubscriptionRequest, paths: [String]) {
      login = request.login
      id = request.id
      namespace = request.namespace
      self.paths = paths
    }
  }

  private struct State: Sendable {
    var streams: StringMap<[Stream]> = [:]
    /// Logins whose last stream failed, and when to try again.
    var retries: StringMap<Timestamp> = [:]
    var failures: StringMap<Int> = [:]
  }

  private let sessions: SessionPool
  private let http: any HTTPClient
  private let report: @Sendable (SubscriptionReport) -> Void
  private let clock: WallClock
  private let state = Locked(State())

  init(
    sessions: SessionPool, http: any HTTPClient, clock: WallClock = .system,
    report: @escaping @Sendable (SubscriptionReport) -> Void
  ) {
    self.sessions = sessions
    self.http = http
    self.clock = clock
    self.report = report
  }

  /// Starts and ends streams, so that there is one for each of these paths.
  func update(_ wanted: [SubscriptionRequest]) {
    let now = clock.now()
    let ids: StringSet = StringSet(wanted.map(\.id))
    let (new, old) = state.withLock { state -> ([Stream], [Stream]) in
      var new: [Stream] = []
      var old: [Stream] = []
      for (id, streams) in state.streams where !ids.contains(id) {
        old += streams
        state.streams[id] = nil
      }
      for request in wanted {
        if let retry = state.retries[request.id], retry > now { continue }
        var streams = state.streams[request.id] ?? []
        let covered = StringSet(streams.flatMap(\.paths))
        var missing = request.paths.filter { !covered.contains($0) }
        if missing.isEmpty { continue }
        let needed: StringSet = StringSet(request.paths)
        let firstPartial: Int = streams.partition { $0.paths.count(where: needed.contains) < Self.pathsPerStream }
        if streams.count - firstPartial >= Self.partialStreamsPerLogin {
          old += streams[firstPartial...]
          missing += streams[firstPartial...].flatMap(\.paths).filter(needed.contains)
          streams.removeSubrange(firstPartial...)
        }
        for start in stride(from: 0, to: missing.count, by: Self.pathsPerStream) {
          let paths = Array(missing[start..<min(start + Self.pathsPerStream, missing.count)])
          streams.append(Stream(request, paths: paths))
          new.append(streams[streams.count - 1])
        }
        state.streams[request.id] = streams
      }
      return (new, old)
    }
    for stream in old { stream.isStopped.withLock { $0 = true } }
    for stream in new {
      if let thread = BackgroundThread({ self.run(stream) }) {
        thread.detach()
      } else {
        // The next update tries again.
        state.withLock { $0.streams[stream.id]?.removeAll { $0 === stream } }
      }
    }
  }

  func stop() {
    let streams = state.withLock { $0.streams.values.flatMap(\.self) }
    for stream in streams { stream.isStopped.withLock { $0 = true } }
  }

  // MARK: One stream

  private func run(_ stream: Stream) {
    var isActive = false
    var isSupported = true
    do throws(ServerError) {
      isSupported = try receive(stream) {
        isActive = true
        self.report(.subscribed(login: stream.id, paths: stream.paths))
      }
    } catch {
      if case .refused(let status, _) = error { isSupported = status == 403 || status == 429 }
    }
    let now = clock.now()
    state.withLock { state in
      state.streams[stream.id]?.removeAll { $0 === stream }
      if isActive { state.failures[stream.id] = nil }
      let failures = (state.failures[stream.id] ?? 0) + 1
      state.failures[stream.id] = failures
      let delay = isSupported ? Self.backoff.pause(afterFailures: failures) : Self.pause
      state.retries[stream.id] = stream.isStopped.withLock { $0 } ? nil : now + delay
    }
    if isActive { report(.unsubscribed(login: stream.id, paths: stream.paths)) }
  }

  /// Returns when the stream ends: whether the server has events at all.
  private func receive(_ stream: Stream, started: () -> Void) throws(ServerError) -> Bool {
    let session = sessions.session(stream.login)
    let token = try session.token()
    var call = session.call("GET", ChangedPaths.subscription, token: token.secret)
    call.namespace = stream.namespace
    call.query = [("json", "true")] + stream.paths.map { ("path", $0) }
    var request = try ServerClient.request(call)
    request.limits.total = nil
    request.limits.idle = ChangedPaths.longestSilence
    var changes = ChangedPaths(namespace: NamespaceHeader.prefix(stream.namespace))
    var isStarted = false
    var isRedirected = false
    do throws(HTTPClientError) {
      while true {
        let response = try http.stream(request) { bytes in
          if !isStarted {
            isStarted = true
            started()
          }
          for path in changes.add(bytes) { report(.changed(login: stream.id, path: path)) }
          return !stream.isStopped.withLock { $0 }
        }
        guard !isRedirected, let leader = Self.leader(response, from: request.url) else {
          return (200..<300).contains(response.status) || [307, 403].contains(response.status) || response.status >= 500
        }
        isRedirected = true
        request.url = leader
      }
    } catch { return true }
  }

  /// Where a standby sends clients, because it cannot pass events on. The HTTP client's own redirects would leave out
  /// the token.
  private static func leader(_ response: OutboundResponse, from url: String) -> String? {
    guard response.status == 307, let location = response[header: "location"] else { return nil }
    return location.hasPrefix("https://") || url.hasPrefix("http://") ? location : nil
  }
}
