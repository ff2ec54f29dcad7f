internal import Glibc
internal import HTTPClientAPI
internal import Primitives

/// Runs a watch on a thread of its own.
final class WatchRunner: RunningWatch {
  /// Load balancers drop idle connections without a word.
  private static let longestSilence = TimeSpan.minutes(3)

  private struct State {
    var isStopped = false
    /// The thread that runs one of the closures.
    var delivering: pthread_t?
  }

  private let client: APIServerClient
  private let scope: WatchScope
  private let random: RandomSource
  private let failed: @Sendable (KubernetesError) -> Void
  private let receive: @Sendable (WatchEvent) -> Void
  /// Nil waits until the time is over or the watch is stopped.
  private let pause: (@Sendable (TimeSpan) -> Void)?
  private let state = ConditionLocked(State())

  init(
    _ client: APIServerClient, _ scope: WatchScope, random: RandomSource = .system,
    pause: (@Sendable (TimeSpan) -> Void)? = nil, failed: @escaping @Sendable (KubernetesError) -> Void,
    receive: @escaping @Sendable (WatchEvent) -> Void
  ) {
    self.client = client
    self.scope = scope
    self.random = random
    self.pause = pause
    self.failed = failed
    self.receive = receive
  }

  /// The thread ends with the next data from the API server, at the latest after `longestSilence`.
  func stop() {
    state.update { $0.isStopped = true }
    _ = state.wait { state -> Bool? in
      guard let thread = state.delivering, pthread_equal(thread, pthread_self()) == 0 else { return true }
      return nil
    }
  }

  /// Returns when the watch has been stopped.
  func run() {
    var machine = WatchMachine()
    while !isStopped {
      let wait: TimeSpan
      do throws(KubernetesError) {
        switch machine.step {
        case .list:
          let (objects, version) = try client.list(scope)
          machine.listed(version: version)
          deliver { receive(.replaced(objects)) }
          wait = .zero
        case .watch(let version):
          let start = WallClock.monotonicNanoseconds()
          try client.inServedVersion(of: scope.type) { type throws(KubernetesError) in
            try follow(scope.with(type), from: version, &machine)
          }
          wait = machine.ended(after: WallClock.elapsed(since: start), random: random)
        }
      } catch {
        wait = machine.failed(error, random: random)
        // An expired version is usual after an interruption.
        if !error.isExpired { deliver { failed(error) } }
      }
      if wait > .zero { rest(wait) }
    }
  }

  private func follow(_ scope: WatchScope, from version: String, _ machine: inout WatchMachine) throws(KubernetesError)
  {
    // A watch of a kind without changes may get no bookmarks, so it ends before its silence counts as a failure.
    // Watches that begin together do not end together.
    let seconds = 110 + Int64(random.below(60))
    let call = try scope.watchCall(from: version, seconds: seconds)
    let credential = try client.access.credential.current()
    var stream = WatchLines(scope)
    var problem: KubernetesError?
    let response: OutboundResponse
    do throws(HTTPClientError) {
      var request = try client.request(call, credential)
      request.limits.total = .seconds(seconds + 60)
      request.limits.idle = Self.longestSilence
      response = try client.http.stream(request) { bytes in
        stream.read(bytes) { item in
          switch item {
          case .event(let event, let version):
            deliver { receive(event) }
            machine.received(version: version)
          case .bookmark(let version): machine.received(version: version)
          case .error(let error): problem = error
          }
          return problem == nil && !isStopped
        }
      }
    } catch { throw KubernetesError(error, call) }
    if let problem { throw problem }
    if (200..<300).contains(response.status) { return }
    if response.status == 401 { _ = client.access.credential.wasRefused(credential) }
    throw KubernetesError(response)
  }

  // MARK: Stopping

  private var isStopped: Bool { state.withLock { $0.isStopped } }

  private func deliver(_ body: () -> Void) {
    let mayRun = state.withLock { state in
      if !state.isStopped { state.delivering = pthread_self() }
      return !state.isStopped
    }
    guard mayRun else { return }
    body()
    state.update { $0.delivering = nil }
  }

  private func rest(_ time: TimeSpan) {
    if let pause { return pause(time) }
    _ = state.wait(atMost: time) { $0.isStopped ? true : nil }
  }
}

extension APIServerClient: WatchSource {
  package func watch(
    _ scope: WatchScope, failed: @escaping @Sendable (KubernetesError) -> Void,
    receive: @escaping @Sendable (WatchEvent) -> Void
  ) throws(KubernetesError) -> any RunningWatch {
    let watch = WatchRunner(self, scope, failed: failed, receive: receive)
    guard let thread = BackgroundThread({ watch.run() }) else {
      throw KubernetesError(status: 0, "the system cannot start another thread")
    }
    thread.detach()
    return watch
  }
}
