internal import HTTPClientAPI
internal import Primitives
internal import Reconciliation
internal import WorkloadAccess

/// Keeps watches open on the servers, so that a changed secret arrives at once and nothing is polled.
///
/// A login has streams for the paths that its resources follow. New paths get a stream of their own, until several that
/// are not full can be replaced together. Full ones stay, because all paths of a new stream are read again.
final class EventStreams: Sendable {
  private static let partialStreamsPerLogin: Int = 3

  private struct Stream: Sendable {
    let login: LoginSettings
    let paths: [String]
    let loop: WatchLoop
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
      all = StringMap(uniqueKeysWithValues: wanted.map { ($0.id, plan($0, all[$0.id] ?? [])) })
      let kept = Set(all.values.joined().map { ObjectIdentifier($0.loop) })
      return old.filter { !kept.contains(ObjectIdentifier($0.loop)) }
    }
    for stream in ended { stream.loop.stop() }
  }

  private func plan(_ request: SubscriptionRequest, _ present: [Stream]) -> [Stream] {
    let needed = StringSet(request.paths)
    var streams = present.filter { $0.paths.contains(where: needed.contains) }
    let covered = StringSet(streams.flatMap(\.paths))
    var missing = request.paths.filter { !covered.contains($0) }
    if missing.isEmpty { return streams }
    let firstPartial: Int = streams.partition { $0.paths.count(where: needed.contains) < OpenWatch.maxPaths }
    if streams.count - firstPartial >= Self.partialStreamsPerLogin {
      missing += streams[firstPartial...].flatMap(\.paths).filter(needed.contains)
      streams.removeSubrange(firstPartial...)
    }
    for start in stride(from: 0, to: missing.count, by: OpenWatch.maxPaths) {
      streams.append(stream(request, paths: Array(missing[start...].prefix(OpenWatch.maxPaths))))
    }
    return streams
  }

  private func stream(_ request: SubscriptionRequest, paths: [String]) -> Stream {
    let server = OperatorWatch(settings: request.login, namespace: request.namespace, sessions: sessions, http: http)
    let loop = WatchLoop(server, clock: clock, random: random, background: background) {
      [report, warn, id = request.id] event in
      if event == .warnOfPolling { warn?(server.settings.connection.address) }
      if case .notice(let notice) = event { report(SubscriptionReport(id: id, paths: paths, notice)) }
    }
    loop.follow(paths)
    return Stream(login: request.login, paths: paths, loop: loop)
  }

  private var all: [Stream] { streams.withLock { $0 }.sorted { $0.key < $1.key }.flatMap(\.value) }

  func openDue() { for stream in all { stream.loop.openIfDue() } }

  func stop() { update([]) }

  // MARK: Streams that are down

  /// How many streams are down, so that their paths are polled.
  var downCount: Int { all.count(where: \.loop.isPolling) }

  /// Reports the paths that are due for a poll. Each server is asked on a thread of its own, because it can hang.
  func pollDue() {
    let all = all
    var due = all.filter { $0.loop.beginCheck() }
    while let login = due.first?.login {
      let group = due.filter { $0.login.connection == login.connection }
      due.removeAll { $0.login.connection == login.connection }
      // All streams of one server get one warning.
      let others = all.filter { $0.login.connection.address == login.connection.address }
      background.run { [sessions] in
        let server = sessions.identifyServer(of: login)
        for stream in group { stream.loop.checked(server, mayWarn: !others.contains(where: \.loop.isPolling)) }
      }
    }
  }
}
