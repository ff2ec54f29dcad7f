internal import Client
internal import CommandFramework
internal import Commands
internal import ConfigurationAsCode
internal import FieldCopies
internal import Primitives
internal import WorkloadAccess

/// Updates copies when the server reports a change. It has its own thread, because comparisons and vendors can be slow.
final class CopyWatch: Sendable {
  private struct State {
    var secrets: [ApplicationSecret] = []
    /// A session is one login with its streams. Counting up ends it.
    var session: Int = 0
    var isDue: Bool = false
    /// Whether a stream could not be opened.
    var polls: Bool = false
    var isRunning: Bool = false
    /// Whether a run has had the present declarations.
    var hasTried: Bool = true
    var written: [String] = []
    var failures: [String] = []
  }

  /// Its token can change everything.
  private static let sessionLength: TimeSpan = .minutes(10)
  private static let pollingInterval: TimeSpan = .seconds(3)
  private static let backoff: Backoff = Backoff(shortest: .seconds(1), longest: sessionLength)
  private static let longestOutage: TimeSpan = .seconds(10)

  /// Only this object's thread uses this copy.
  private nonisolated(unsafe) let login: RoleLogin
  private let clock: WallClock
  private let state: ConditionLocked<State> = ConditionLocked(State())

  init(_ login: RoleLogin, clock: WallClock) {
    self.login = login
    self.clock = clock
  }

  /// Waits a moment for new copies, so that they exist when the files count as applied.
  func follow(_ secrets: [ApplicationSecret]) {
    let starts = state.update { state in
      if !state.secrets.elementsEqual(secrets, by: { $0.title == $1.title && $0.copies == $1.copies }) {
        state.secrets = secrets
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

  /// The secrets that were written since the last call, and what fails now.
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

  /// - Parameter timeout: how long the session lasts after a failure, which a new login may mend.
  private func serve(_ start: State, _ client: APIClient, timeout: TimeSpan) {
    let streams = subscribe(start, client)
    defer { for stream in streams { stream.stop() } }
    var end = Deadline(after: Self.sessionLength)
    var next = Deadline(after: Self.pollingInterval)
    // Also if a proxy ends each stream at once.
    var isFirst = true
    while true {
      _ = state.wait(atMost: min(next, end).remaining) { $0.isDue || $0.session != start.session ? true : nil }
      let isCurrent = state.update { state in
        state.isDue = false
        return state.session == start.session
      }
      guard isCurrent || isFirst, !end.hasPassed else { return }
      isFirst = false
      let run = CopyRun(start.secrets, client)
      let polls = state.update { state in
        state.written = (state.written + run.written).withoutDuplicates()
        state.failures = run.failures
        if state.session == start.session { state.hasTried = true }
        return state.polls
      }
      if !run.failures.isEmpty { end = min(end, Deadline(after: polls ? min(timeout, Self.longestOutage) : timeout)) }
      next = polls ? Deadline(after: Self.pollingInterval) : end
      // Two watches that disagree must not fill the storage.
      if !run.written.isEmpty { pause(until: Deadline(after: .seconds(1))) }
    }
  }

  private func subscribe(_ start: State, _ client: APIClient) -> [OpenWatch] {
    start.secrets.map(\.namespace).withoutDuplicates().flatMap { namespace in
      let client = client.forCopies(in: namespace)
      let addresses = start.secrets.filter { $0.namespace == namespace }.flatMap(\.copies)
        .flatMap { [$0.source.secret, $0.target.secret] }.withoutDuplicates()
      let paths = addresses.compactMap { try? CopiedSecret.locate($0, client).api("data") }
      if paths.count < addresses.count {
        state.update {
          $0.polls = true
          $0.isDue = true
        }
      }
      return stride(from: 0, to: paths.count, by: OpenWatch.maxPaths).map {
        open(Array(paths[$0...].prefix(OpenWatch.maxPaths)), client, session: start.session)
      }
    }
  }

  private func open(_ paths: [String], _ client: APIClient, session: Int) -> OpenWatch {
    let watch = OpenWatch(
      paths: paths, namespace: NamespaceHeader.prefix(client.configuration.namespace), every: .seconds(5), clock: clock)
    // The new thread gets its own copy, whose callbacks do nothing.
    nonisolated(unsafe) let client = client
    let thread = BackgroundThread { [state] in
      var request = APIRequest("GET", OpenWatch.path, query: watch.query)
      request.isObsolete = { watch.isOver }
      var isConfirmed = false
      _ = try? client.raw(request) { bytes in
        for notice in watch.receive(bytes) {
          if case .confirmed = notice { isConfirmed = true } else { state.update { $0.isDue = true } }
        }
        return !watch.isOver
      }
      state.update { state in
        guard state.session == session else { return }
        if isConfirmed {
          state.session += 1
        } else {
          state.polls = true
          state.isDue = true
        }
      }
    }
    if thread?.detach() == nil { state.update { $0.polls = true } }
    return watch
  }
}
