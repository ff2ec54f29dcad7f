internal import Client
internal import CommandFramework
internal import Commands
internal import ConfigurationAsCode
internal import FieldCopies
internal import Primitives
internal import WorkloadAccess

/// Keeps KV fields equal to the fields that they are declared to copy, during `config apply -watch`.
///
/// It has its own thread, because comparing the configuration and rotating keys at external services can be slow. The
/// thread works in sessions: it logs in, subscribes to all source and target secrets, and updates the copies at each
/// reported change. While it has no subscription, it polls. A session ends after a time limit, or when the declarations
/// change or the server refuses the token.
final class CopyWatch: Sendable {
  private struct State {
    var secrets: [ApplicationSecret] = []
    /// The number of the current session of the thread that copies KV fields. A session is one login to the server with
    /// its event streams. Incrementing it ends the session.
    var session: Int = 0
    /// Counts the changes of `secrets`.
    var revision: Int = 0
    var isDue: Bool = false
    /// The API paths that the streams have reported as changed. Nil if any secret may have changed.
    var changedPaths: StringSet?
    /// Whether a secret cannot be watched, because its mount was not found. The session then polls all the time.
    var polls: Bool = false
    var isRunning: Bool = false
    /// Whether an update of the copied KV fields has been attempted since their declarations in the configuration files
    /// last changed.
    var hasTried: Bool = true
    var written: [String] = []
    var failures: [String] = []
  }

  /// How long the thread that copies KV fields uses one token before it logs in again. The time is short, because the
  /// token of `config apply -watch` can change everything on the server.
  private static let sessionLength: TimeSpan = .minutes(10)
  private static let pollingInterval: TimeSpan = .seconds(3)
  private static let backoff: Backoff = Backoff(shortest: .seconds(1), longest: sessionLength)
  private static let longestOutage: TimeSpan = .seconds(10)

  /// Unsynchronised access is safe, because only the thread that copies KV fields uses this value to log in to the
  /// server.
  private nonisolated(unsafe) let login: RoleLogin
  private let clock: WallClock
  private let state: ConditionLocked<State> = ConditionLocked(State())

  init(_ login: RoleLogin, clock: WallClock) {
    self.login = login
    self.clock = clock
  }

  /// Sets the KV secrets whose fields are kept equal to the fields that they copy. Waits up to five seconds for the
  /// first update, so that new copies exist by the time the configuration files are reported as applied.
  func follow(_ secrets: [ApplicationSecret]) {
    let starts = state.update { state in
      if !state.secrets.elementsEqual(secrets, by: { $0.title == $1.title && $0.copies == $1.copies }) {
        state.secrets = secrets
        state.revision += 1
        state.session = state.session + 1
        state.hasTried = secrets.isEmpty
      }
      guard !state.isRunning, !secrets.isEmpty else { return false }
      state.isRunning = true
      return true
    }
    if starts, BackgroundThread({ self.run() })?.detach() == nil {
      state.update {
        $0.isRunning = false
        $0.failures = ["No thread is available for copies"]
      }
    }
    _ = state.wait(atMost: .seconds(5)) { $0.hasTried ? true : nil }
  }

  func stop() {
    follow([])
    _ = state.wait(atMost: .seconds(5)) { $0.isRunning ? nil : true }
  }

  /// Returns the KV secrets into which copied fields were written since the last call, and the current error messages.
  func news() -> (written: [String], failures: [String]) {
    state.update { state in
      defer { state.written = [] }
      return (state.written, state.failures)
    }
  }

  private func run() {
    var failedSessions = 0
    while let start = nextSession() {
      failedSessions = start.failures.isEmpty ? 0 : failedSessions + 1
      let earliestEnd = Deadline(after: .seconds(1))
      let timeout = Self.backoff.pause(afterFailures: failedSessions + 1)
      do throws(CommandFailure) {
        try login.session { serve(start, $0, timeout: timeout) }
        pause(until: earliestEnd)
      } catch {
        state.update { $0.failures = ["Copies are not updated: \(error.message)"] }
        pause(until: Deadline(after: min(timeout, Self.longestOutage)))
      }
    }
  }

  private func nextSession() -> State? {
    state.update { state in
      state.session = state.session + 1
      state.polls = false
      state.isDue = false
      if state.secrets.isEmpty {
        state.isRunning = false
        state.failures = []
      }
      return state.isRunning ? state : nil
    }
  }

  private func pause(until end: Deadline) { _ = state.wait(atMost: end.remaining) { $0.secrets.isEmpty ? true : nil } }

  /// Runs one session (the use of one token): subscribes to changes of KV secrets, and updates the fields that copy
  /// other fields until the session ends.
  /// - Parameter timeout: how long the session continues after a failure, which a new login may fix.
  private func serve(_ start: State, _ client: APIClient, timeout: TimeSpan) {
    let (watches, paths) = subscribe(start, client)
    defer { for watch in watches { watch.stop() } }
    var end = Deadline(after: Self.sessionLength)
    var next = Deadline(after: Self.pollingInterval)
    // Update the copied KV fields at least once after each login, even if a proxy closes the event streams at once.
    var isFirst = true
    while true {
      _ = state.wait(atMost: min(next, end).remaining) { $0.isDue || $0.session != start.session ? true : nil }
      let (isCurrent, changed): (Bool, StringSet?) = state.update { state in
        defer { state.changedPaths = [] }
        state.isDue = false
        let isNarrow = !isFirst && !state.polls && state.failures.isEmpty
        return (
          isFirst ? state.revision == start.revision : state.session == start.session,
          isNarrow ? state.changedPaths : nil
        )
      }
      guard isCurrent, !end.hasPassed else { return }
      isFirst = false
      let due = start.secrets.filter { secret in
        changed.map { changed in paths[secret.title]?.contains { changed.contains($0) } ?? true } ?? true
      }
      let run = CopyRun(due, client)
      let polls = state.update { state in
        state.written = (state.written + run.written).withoutDuplicates()
        state.failures = run.failures
        if state.session == start.session { state.hasTried = true }
        return state.polls
      }
      if !run.failures.isEmpty {
        let isDown = polls || watches.contains(where: \.isPolling)
        end = min(end, Deadline(after: isDown ? min(timeout, Self.longestOutage) : timeout))
      }
      next = polls ? Deadline(after: Self.pollingInterval) : end
      // Pause after a write, so that two `config apply -watch` processes that copy different values into one field do
      // not fill the storage with KV versions.
      if !run.written.isEmpty { pause(until: Deadline(after: .seconds(1))) }
    }
  }

  /// - Returns: the watches, and the watched paths that concern each secret, by its title.
  private func subscribe(_ start: State, _ client: APIClient) -> ([WatchLoop], paths: StringMap<[String]>) {
    var watches: [WatchLoop] = []
    var pathsOfSecrets: StringMap<[String]> = [:]
    for namespace in start.secrets.map(\.namespace).withoutDuplicates() {
      let client = client.forCopies(in: namespace)
      let secrets = start.secrets.filter { $0.namespace == namespace }
      var located: StringMap<String> = [:]
      for address in secrets.flatMap(Self.addresses).withoutDuplicates() {
        located[address] = try? CopiedSecret.locate(address, client).api("data")
        if located[address] == nil {
          state.update {
            $0.polls = true
            $0.isDue = true
          }
        }
      }
      for secret in secrets { pathsOfSecrets[secret.title] = Self.addresses(secret).compactMap { located[$0] } }
      let paths = located.values.sorted()
      watches += stride(from: 0, to: paths.count, by: OpenWatch.maxPaths).map {
        watch(Array(paths[$0...].prefix(OpenWatch.maxPaths)), client, session: start.session)
      }
    }
    return (watches, pathsOfSecrets)
  }

  private static func addresses(_ secret: ApplicationSecret) -> [String] {
    [secret.address] + secret.copies.map(\.source.secret)
  }

  private func watch(_ paths: [String], _ client: APIClient, session: Int) -> WatchLoop {
    let server = CopiedServer(client: client) { [state] in
      state.update { if $0.session == session { $0.session += 1 } }
    }
    let watch = WatchLoop(
      server, fallback: WatchFallback(every: Self.pollingInterval), clock: clock, random: .system, background: .threads
    ) { [state] event in
      guard case .notice(let notice) = event else { return }
      state.update { state in
        switch notice {
        case .changed(let paths): state.changedPaths?.formUnion(paths)
        case .started, .poll: state.changedPaths = nil
        case .confirmed, .leaseEnded: return
        }
        state.isDue = true
      }
    }
    watch.follow(paths)
    if !watch.start() { state.update { $0.polls = true } }
    return watch
  }
}

/// The server as one session of `CopyWatch` watches it.
private struct CopiedServer: WatchedServer {
  let reportInterval: TimeSpan = .seconds(5)
  /// Other threads can use this copy of the client, because its callbacks do nothing.
  nonisolated(unsafe) let client: APIClient
  let endSession: @Sendable () -> Void

  var namespace: String { client.configuration.namespace }

  func login() -> WatchLogin? {
    WatchLogin(
      id: "", hasLimitedUses: false, mayLookUp: false, receive: { client.receive($0, report: $1) }, verify: endSession)
  }

  /// Copies have no refresh interval to fall back on, so every server is polled.
  func identify() -> WatchFallback.Server { .coffer }
}
