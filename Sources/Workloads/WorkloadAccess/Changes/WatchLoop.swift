internal import Client
package import Primitives

/// Keeps a stream of changes open for some paths, and asks its holder to poll while there is none.
///
/// The operator, the agent, `exec` and `config apply -watch` all use it. `WatchRetry` decides when a stream is opened
/// again, and `WatchFallback` when to poll. A holder with a loop of its own calls `performDue`, and others call
/// `start`. Streams and questions to the server have their own threads, because each can hang.
package final class WatchLoop: Sendable {
  package enum Event: Sendable, Equatable {
    case notice(OpenWatch.Notice)
    /// Polling has begun, and people should see `WatchFallback.warning`.
    case warnOfPolling
    /// `performDue` would return another time now.
    case rescheduled
  }

  private struct State {
    var paths: [String] = []
    /// Changes with `paths`, so that a thread can tell that its stream is no longer wanted.
    var generation: Int = 0
    var watch: OpenWatch?
    /// When to open a stream. Nil while one runs, and without paths.
    var due: Timestamp?
    var retry: WatchRetry = WatchRetry()
    var fallback: WatchFallback
    /// False if the token has a use limit. A stream would spend a use and be refused, and polls would use it up.
    var mayWatch: Bool = true
    var lastToken: String = ""

    var nextTime: Timestamp? { [due, fallback.due].compactMap(\.self).min() }
  }

  /// A revoked token needs three streams: the one that ends, the one that is refused, and the one of the next token.
  private static let maxTriesWithoutPause: Int = 3

  private let server: any WatchedServer
  private let clock: WallClock
  private let random: RandomSource
  private let background: BackgroundWork
  private let report: @Sendable (Event) -> Void
  private let state: ConditionLocked<State>

  /// - Parameter report: is called on any thread.
  package init(
    _ server: any WatchedServer, fallback: WatchFallback = WatchFallback(), clock: WallClock, random: RandomSource,
    background: BackgroundWork, report: @escaping @Sendable (Event) -> Void
  ) {
    self.server = server
    self.clock = clock
    self.random = random
    self.background = background
    self.report = report
    state = ConditionLocked(State(fallback: fallback))
  }

  package var isPolling: Bool { state.withLock { $0.fallback.isPolling } }

  /// Ends the current stream, and plans one for the first `OpenWatch.maxPaths` of these paths.
  package func follow(_ paths: [String], after delay: TimeSpan = .zero) {
    let due = clock.now() + delay
    state.update { state in
      state.watch?.stop()
      state.generation += 1
      state.paths = Array(paths.prefix(OpenWatch.maxPaths))
      state.due = paths.isEmpty ? nil : due
      if paths.isEmpty { state.fallback.stop() }
    }
  }

  package func stop() { follow([]) }

  // MARK: Driving the loop

  /// Returns when to call it again. It does not block.
  package func performDue() -> Timestamp? {
    openIfDue()
    if beginCheck() { background.run { [self] in checked(server.identify()) } }
    return state.withLock { $0.nextTime }
  }

  /// Calls `performDue` on a thread of its own, until `stop`. Returns false if there is no thread.
  package func start() -> Bool {
    background.startStream { [self] in
      while state.withLock({ !$0.paths.isEmpty }) {
        let next = performDue()
        _ = state.wait(atMost: next.map { clock.timeout(until: $0) }) {
          $0.paths.isEmpty || $0.nextTime != next ? true : nil
        }
      }
    }
  }

  /// The first step of `performDue`. A holder with many loops takes the steps itself, and asks each server only once.
  package func openIfDue() {
    let now = clock.now()
    let generation: Int? = state.update { state in
      guard let due = state.due, due <= now else { return nil }
      state.due = nil
      if state.mayWatch { state.fallback.down(at: now) }
      return state.generation
    }
    guard let generation, !background.startStream({ [self] in run(generation) }) else { return }
    update(generation) { $0.due = now + $0.retry.pause(after: .interrupted, at: now, random: random) }
  }

  /// Whether it is time to identify the server. Then call `checked`.
  package func beginCheck() -> Bool {
    let now = clock.now()
    return state.update { $0.fallback.beginCheck(at: now) }
  }

  /// - Parameter mayWarn: false if another loop has warned of this server.
  package func checked(_ identity: WatchFallback.Server, mayWarn: Bool = true) {
    let now = clock.now()
    let action = state.update { $0.fallback.checked(identity, at: now) }
    if action == .warnAndPoll, mayWarn { report(.warnOfPolling) }
    if action != .wait { report(.notice(.poll)) }
    report(.rescheduled)
  }

  // MARK: Streams

  private func run(_ generation: Int) {
    var pause = TimeSpan.zero
    for _ in 0..<Self.maxTriesWithoutPause where pause == .zero {
      guard let paths = update(generation, { $0.paths }) else { return }
      var end = WatchRetry.End.interrupted
      var token = WatchLogin.State.current
      if let login = server.login() {
        end = stream(paths, login, generation)
        token = login.state()
      }
      if token != .current { end = .interrupted }
      // Without a login, nothing is reported any more. The holder must find that out, and say so.
      if token == .lost { report(.notice(.changed(paths: paths))) }
      let now = clock.now()
      pause =
        update(generation) { state in
          if state.mayWatch { state.fallback.down(after: end, at: now) } else { state.fallback.stop() }
          return state.retry.pause(after: end, at: now, random: random)
        } ?? .zero
      if token == .replaced, pause < .seconds(1) { pause = .zero }
      report(.rescheduled)
    }
    let due = clock.now() + pause
    update(generation) { $0.due = due }
    report(.rescheduled)
  }

  /// Returns when the stream has ended.
  private func stream(_ paths: [String], _ login: WatchLogin, _ generation: Int) -> WatchRetry.End {
    let watch = OpenWatch(
      paths: paths, namespace: NamespaceSpelling.prefix(server.namespace), every: server.reportInterval, clock: clock)
    let mayWatch = update(generation) { state in
      if state.lastToken != login.id { state.retry.tokenChanged() }
      state.lastToken = login.id
      state.watch = watch
      state.mayWatch = !login.hasLimitedUses
      return state.mayWatch
    }
    guard mayWatch == true else { return .declined }
    let end = login.receive(watch) { [self] in received($0, generation) }
    if update(generation, { $0.retry.shouldVerifyToken(after: end, mayLookUp: login.mayLookUp) }) == true {
      login.verify()
    }
    return end
  }

  private func received(_ notice: OpenWatch.Notice, _ generation: Int) {
    if notice == .started {
      let now = clock.now()
      let isWanted = update(generation) { state in
        state.retry.started(at: now)
        state.fallback.started()
        return true
      }
      // The holder would take it for the start of the stream that replaces this one.
      if isWanted == nil { return }
    }
    report(.notice(notice))
  }

  /// Does nothing and returns nil if the paths have been replaced since.
  @discardableResult
  private func update<Result>(_ generation: Int, _ change: (inout State) -> Result) -> Result? {
    state.update { $0.generation == generation ? change(&$0) : nil }
  }
}
