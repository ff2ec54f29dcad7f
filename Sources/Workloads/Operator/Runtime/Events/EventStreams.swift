internal import Client
internal import HTTPClientAPI
internal import Primitives
internal import Reconciliation
internal import SecretMemory
internal import WorkloadAccess

/// Keeps watches open on the servers, so that a changed secret arrives at once and nothing is polled.
///
/// A login has streams for the paths that its resources follow. New paths get a stream of their own, until several that
/// are not full can be replaced together. Full ones stay, because all paths of a new stream are read again.
final class EventStreams: Sendable {
  private static let partialStreamsPerLogin: Int = 3
  /// Of the server's confirmations. Resources with a shorter interval are polled.
  private static let interval: TimeSpan = .seconds(2)
  /// A revoked token needs three: the one that ends, the one that is refused, and the one with the next token.
  private static let maxTriesWithoutPause: Int = 3

  private final class Stream: Sendable {
    struct Progress {
      /// When to open it; nil while it runs, and after it was stopped.
      var due: Timestamp? = Timestamp(nanoseconds: .min)
      var isStopped: Bool = false
      var retry: WatchRetry = WatchRetry()
      var fallback: WatchFallback = WatchFallback()
      /// False if the token has a use limit. Polls would use it up, too.
      var hasWatch: Bool = true
      /// The id of the last one.
      var token: String = ""
    }

    let login: LoginSettings
    let id: String
    let namespace: String
    let paths: [String]
    let progress: Locked<Progress> = Locked(Progress())

    init(_ request: SubscriptionRequest, paths: [String]) {
      login = request.login
      id = request.id
      namespace = request.namespace
      self.paths = paths
    }

    var isStopped: Bool { progress.withLock { $0.isStopped } }
    var isPolled: Bool { progress.withLock { $0.fallback.isPolling } }
    func stop() { progress.withLock { $0.isStopped = true } }
  }

  private let sessions: SessionPool
  private let http: any HTTPClient
  private let report: @Sendable (SubscriptionReport) -> Void
  /// Gets the address of a server whose watches are down.
  private let warn: (@Sendable (String) -> Void)?
  private let clock: WallClock
  private let random: RandomSource
  private let background: BackgroundWork
  private let streams: Locked<StringMap<[Stream]>> = Locked([:])

  init(
    sessions: SessionPool, http: any HTTPClient, clock: WallClock = .steady, random: RandomSource = .system,
    background: BackgroundWork = .threads, warn: (@Sendable (String) -> Void)? = nil,
    report: @escaping @Sendable (SubscriptionReport) -> Void
  ) {
    self.sessions = sessions
    self.http = http
    self.clock = clock
    self.random = random
    self.background = background
    self.report = report
    self.warn = warn
  }

  /// Plans and ends streams, so that there is one for each of these paths. `openDue` opens them.
  func update(_ wanted: [SubscriptionRequest]) {
    let ended = streams.withLock { all in
      let old = all.values.flatMap(\.self)
      all = StringMap(uniqueKeysWithValues: wanted.map { ($0.id, Self.plan($0, all[$0.id] ?? [])) })
      return old.filter { stream in all[stream.id]?.contains { $0 === stream } != true }
    }
    for stream in ended { stream.stop() }
  }

  private static func plan(_ request: SubscriptionRequest, _ present: [Stream]) -> [Stream] {
    let needed = StringSet(request.paths)
    var streams = present.filter { $0.paths.contains(where: needed.contains) }
    let covered = StringSet(streams.flatMap(\.paths))
    var missing = request.paths.filter { !covered.contains($0) }
    if missing.isEmpty { return streams }
    let firstPartial: Int = streams.partition { $0.paths.count(where: needed.contains) < OpenWatch.maxPaths }
    if streams.count - firstPartial >= partialStreamsPerLogin {
      missing += streams[firstPartial...].flatMap(\.paths).filter(needed.contains)
      streams.removeSubrange(firstPartial...)
    }
    for start in stride(from: 0, to: missing.count, by: OpenWatch.maxPaths) {
      streams.append(Stream(request, paths: Array(missing[start...].prefix(OpenWatch.maxPaths))))
    }
    return streams
  }

  func openDue() {
    let now = clock.now()
    for stream in streams.withLock({ $0 }).sorted(by: { $0.key < $1.key }).flatMap(\.value) {
      let isDue = stream.progress.withLock { progress in
        guard let due = progress.due, due <= now else { return false }
        progress.due = nil
        if progress.hasWatch { progress.fallback.down(at: now) }
        return true
      }
      if isDue, !background.startStream({ self.run(stream) }) { stream.progress.withLock { $0.due = now } }
    }
  }

  func stop() { update([]) }

  // MARK: Streams that are down

  /// How many streams are down, so that their paths are polled.
  var downCount: Int { streams.withLock { $0 }.values.joined().count(where: \.isPolled) }

  /// Reports the paths that are due for a poll. Each server is asked on a thread of its own, because it can hang.
  func pollDue() {
    let now = clock.now()
    let all = streams.withLock { $0 }.sorted { $0.key < $1.key }.flatMap(\.value)
    var due = all.filter { stream in stream.progress.withLock { $0.fallback.beginCheck(at: now) } }
    while let connection = due.first?.login.connection {
      let group = due.filter { $0.login.connection == connection }
      due.removeAll { $0.login.connection == connection }
      background.run { [self] in poll(group, beside: all.filter { $0.login.connection.address == connection.address }) }
    }
  }

  /// - Parameter others: all streams of the same server, which gets one warning.
  private func poll(_ group: [Stream], beside others: [Stream]) {
    guard let login = group.first?.login else { return }
    let server = sessions.identifyServer(of: login)
    let now = clock.now()
    for stream in group {
      let isKnown = others.contains(where: \.isPolled)
      let action = stream.progress.withLock { $0.fallback.checked(server, at: now) }
      if action == .warnAndPoll, !isKnown { warn?(login.connection.address) }
      if action != .wait { report(SubscriptionReport(id: stream.id, paths: stream.paths, .poll)) }
    }
  }

  // MARK: One stream

  private func run(_ stream: Stream) {
    var pause: TimeSpan = .zero
    for _ in 0..<Self.maxTriesWithoutPause where pause == .zero && !stream.isStopped {
      var end: WatchRetry.End = .interrupted
      var hasNextToken = false
      if let (session, token) = try? sessions.token(stream.login) {
        stream.progress.withLock { $0.hasWatch = !token.hasLimitedUses }
        // A stream would spend a use, and be refused.
        end = token.hasLimitedUses ? .declined : receive(stream, session, token)
        if stream.progress.withLock({ $0.retry.shouldVerifyToken(after: end, mayLookUp: token.mayLookUp) }) {
          session.accessLost(with: token)
        }
        if session.current?.id != token.id {
          end = .interrupted
          hasNextToken = session.current != nil
          // Without a login, nothing is reported any more. The resources must find that out, and say so.
          if !hasNextToken {
            report(SubscriptionReport(id: stream.id, paths: stream.paths, .changed(paths: stream.paths)))
          }
        }
      }
      let now = clock.now()
      pause = stream.progress.withLock { progress in
        if progress.hasWatch { progress.fallback.down(after: end, at: now) } else { progress.fallback.stop() }
        return progress.retry.pause(after: end, at: now, random: random)
      }
      if hasNextToken, pause < .seconds(1) { pause = .zero }
    }
    let due = clock.now() + pause
    stream.progress.withLock { $0.due = due }
  }

  /// Returns when the stream ends.
  private func receive(_ stream: Stream, _ session: LoginSession, _ token: LoginSession.Token) -> WatchRetry.End {
    stream.progress.withLock { progress in
      if progress.token != token.id { progress.retry.tokenChanged() }
      progress.token = token.id
    }
    let watch = OpenWatch(
      paths: stream.paths, namespace: NamespaceHeader.prefix(stream.namespace), every: Self.interval, clock: clock)
    var call = session.call("GET", OpenWatch.path, token: token.secret)
    call.namespace = stream.namespace
    call.query = watch.query
    guard var request = try? ServerClient.request(call) else { return .declined }
    request.limits.total = nil
    request.limits.idle = OpenWatch.longestSilence
    // The stream of an earlier token knows nothing about the leases of the next one.
    let isOver: @Sendable () -> Bool = { stream.isStopped || watch.isOver || session.current?.id != token.id }
    let start = StreamStart(warn: nil)
    request.isObsolete = isOver
    for _ in 0..<2 {
      let response = try? http.stream(request) { bytes in
        guard start.admits(bytes) else { return false }
        for notice in watch.receive(bytes) {
          let now = clock.now()
          if notice == .started {
            stream.progress.withLock { progress in
              progress.retry.started(at: now)
              progress.fallback.started()
            }
          }
          report(SubscriptionReport(id: stream.id, paths: stream.paths, notice))
        }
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
