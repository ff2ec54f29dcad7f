internal import EngineAPI
internal import GRPC
internal import PluginPrograms
internal import Primitives
internal import Protobuf
internal import ServerLogging

/// Keeps the process of one plugin running as `Supervision` decides, and makes the calls to it. It has a thread from
/// its first use on, so a plugin that hangs delays nothing else.
final class PluginSupervisor: Sendable {
  /// Starts the program, and prepares it for requests.
  typealias Start = @Sendable (PluginConnection.Watcher) throws(PluginFailure) -> PluginConnection
  /// Finds what would prevent the next start.
  typealias Check = @Sendable () throws(PluginFailure) -> Void

  /// What the plugins of one mount share.
  struct Surroundings: Sendable {
    let calls: PluginCalls
    let withholdsWork: @Sendable () -> Bool
    let log: PluginLog
  }

  private struct State {
    var machine: Supervision = .init()
    var connection: PluginConnection?
    /// The newest process, also while it starts.
    var program: RunningProgram?
    var output: PluginOutput = .init()
    var hasThread: Bool = false
    /// Changes when the thread has to ask the machine again.
    var wakeUps: Int = 0
  }

  /// A call that can make a secret gets this much more time than its client, so that the secret can be revoked.
  private static let grace: TimeSpan = .minutes(2)
  /// Most reads end within this time, unless they wait for another system.
  private static let slowCall: TimeSpan = .milliseconds(100)
  /// For a start that is expected to succeed, and for one after a failed one.
  private static let startWait: TimeSpan = .seconds(45)
  private static let retryWait: TimeSpan = .seconds(2)
  private static let closed: PluginFailure = .init("the server has stopped it")

  private let state: ConditionLocked<State> = ConditionLocked(State())
  private let start: Start
  private let check: Check
  private let calls: PluginCalls
  private let withholdsWork: @Sendable () -> Bool
  private let log: PluginLog

  init(_ surroundings: Surroundings, check: @escaping Check, start: @escaping Start) {
    self.start = start
    self.check = check
    calls = surroundings.calls
    withholdsWork = surroundings.withholdsWork
    log = surroundings.log
  }

  var isRunning: Bool { state.withLock { $0.machine.takesCalls } }
  /// Why the plugin does not run, or has crashed a moment ago.
  var failure: PluginFailure? { state.withLock { $0.machine.failure } }

  /// For a start whose initialisation uses all its time.
  private var fullStartWait: TimeSpan { .seconds(Self.startWait.seconds + calls.limit.seconds) }

  // MARK: Commands

  /// Starts the plugin in the background, now and after each failure.
  func keepRunning() { change { $0.isWanted = true } }

  /// Replaces the process once its calls have ended, and waits for the new one.
  func reload() throws(PluginFailure) {
    // A running process is kept if its replacement cannot be started.
    try check()
    let awaited = change { machine in
      machine.reload(waitingUntil: WallClock.monotonicTime() + calls.limit)
      return machine.begunStarts + 1
    }
    let result = state.wait(atMost: .seconds(calls.limit.seconds + fullStartWait.seconds)) {
      state -> Result<Void, PluginFailure>? in
      if state.machine.isClosed { return .failure(Self.closed) }
      guard state.machine.finishedStarts >= awaited else { return nil }
      return state.machine.hasFailedToStart ? .failure(state.machine.failure ?? Self.closed) : .success(())
    }
    try (result ?? .failure(PluginFailure("it is still starting"))).get()
  }

  /// Only a new process can read a file that has replaced one of those that the sandbox allows.
  private func reloadAfterReplacedFile(isThorough: Bool) {
    guard let path = state.withLock({ $0.connection })?.replacedPath(isThorough: isThorough),
      state.withLock({ $0.machine.mayRefresh(now: WallClock.monotonicTime()) })
    else { return }
    do throws(PluginFailure) {
      // This takes long, so it comes before the claim. Otherwise other calls would reach the old process meanwhile.
      try check()
      let isFirst = change { machine in
        let now = WallClock.monotonicTime()
        guard machine.claimRefresh(now: now) else { return false }
        machine.reload(waitingUntil: now + calls.limit)
        return true
      }
      if isFirst {
        log.write(.info, "reloading a plugin, because a file that it may read was replaced", ["file": path])
      }
    } catch {
      guard state.withLock({ $0.machine.claimRefresh(now: WallClock.monotonicTime()) }) else { return }
      log.write(
        .warn, "a plugin cannot read a replaced file, and cannot be reloaded",
        ["file": path, "error": error.description])
    }
  }

  /// Ends the process for good, without waiting for that.
  func beginClosing() {
    let starting = state.update { state in
      state.machine.isClosed = true
      state.wakeUps += 1
      return state.connection == nil ? state.program : nil
    }
    starting?.kill()
  }

  /// Ends the process for good.
  func close() {
    beginClosing()
    guard state.wait(atMost: .seconds(3), until: { $0.hasThread ? nil : true }) == nil else { return }
    state.withLock { $0.program }?.kill()
  }

  @discardableResult
  private func change<R>(_ edit: (inout Supervision) -> R) -> R {
    let (result, needsThread) = state.update { state in
      state.wakeUps += 1
      let needsThread = !state.hasThread && !state.machine.isClosed
      if needsThread { state.hasThread = true }
      return (edit(&state.machine), needsThread)
    }
    if needsThread, BackgroundThread({ self.run() })?.detach() == nil {
      state.update { $0.hasThread = false }
      log.write(.error, "the system cannot create a thread for a plugin")
    }
    return result
  }

  // MARK: Calls

  /// Calls the plugin once, and starts it first if necessary. The calling thread blocks.
  /// - Parameters:
  ///   - mayIssue: whether the response can have a secret.
  ///   - ifSlow: runs while the plugin works, unless that ends at once.
  ///   - request: runs when the plugin is ready.
  /// - Throws: a `PluginFailure` if there is no response, and a `GRPCStatus` if that is the response.
  func call(
    _ method: String, mayIssue: Bool = false, ifSlow: (() -> Void)? = nil, request: () throws -> ProtobufWriter
  ) throws -> [UInt8] {
    reloadAfterReplacedFile(isThorough: false)
    let connection = try beginCall(waitingAtMost: Self.startWait)
    let responses = state.withLock { $0.machine.responses }
    var hasResponse = false
    defer {
      if state.withLock({ $0.machine.endCall(now: WallClock.monotonicTime(), hasResponse: hasResponse) }) {
        change { _ in }
      }
    }
    guard let ticket = calls.beginCall() else { throw PluginFailure(PluginCalls.refusal) }
    defer { ticket.end() }
    let request = try request()
    let limit = mayIssue ? TimeSpan(nanoseconds: calls.limit.nanoseconds + Self.grace.nanoseconds) : calls.limit
    do throws(GRPCError) {
      let reply = try connection.call(
        method, request, atMost: limit, ifSlow: ifSlow.map { (after: Self.slowCall, run: $0) })
      hasResponse = true
      return reply
    } catch {
      switch error {
      case .status(let status):
        hasResponse = true
        throw status
      case .tooLarge: throw GRPCStatus(.resourceExhausted, "the request or the plugin's response is too large")
      case .connection(let reason): throw failure(of: connection, reason)
      case .timeout:
        let failure = PluginFailure("it has not responded within \(limit.seconds) seconds")
        // While it responds to other calls, a restart would only interrupt those.
        if state.withLock({ $0.machine.responses }) == responses { lose(connection, failure) }
        throw failure
      }
    }
  }

  /// Starts the plugin unless it runs.
  func awaitStart() throws(PluginFailure) {
    _ = try beginCall(waitingAtMost: fullStartWait)
    change { _ = $0.endCall(now: WallClock.monotonicTime(), hasResponse: false) }
  }

  private func beginCall(waitingAtMost limit: TimeSpan) throws(PluginFailure) -> PluginConnection {
    func admit(_ state: inout State) -> PluginConnection? {
      guard state.machine.takesCalls, let connection = state.connection else { return nil }
      state.machine.beginCall(now: WallClock.monotonicTime())
      return connection
    }
    if let connection = state.withLock(admit) { return connection }
    let before = change { machine in
      machine.waiting += 1
      return machine
    }
    defer { state.withLock { $0.machine.waiting -= 1 } }
    if let failure = before.failure, before.notBefore - WallClock.monotonicTime() > Self.retryWait { throw failure }
    let result = state.wait(atMost: before.hasFailedToStart ? Self.retryWait : limit) {
      state -> Result<PluginConnection, PluginFailure>? in
      if let connection = admit(&state) { return .success(connection) }
      if state.machine.isClosed { return .failure(Self.closed) }
      let hasFailed = state.machine.finishedStarts > before.finishedStarts && state.machine.hasFailedToStart
      return hasFailed ? state.machine.failure.map { .failure($0) } : nil
    }
    return try (result ?? .failure(failure ?? PluginFailure("it is still starting"))).get()
  }

  private func failure(of connection: PluginConnection, _ reason: String) -> PluginFailure {
    let broken = PluginFailure("its connection has ended", detail: reason)
    guard !connection.isOpen else { return broken }
    // The exit of the process tells more, and is reported a moment later.
    _ = state.wait(atMost: .seconds(1)) { $0.connection === connection && $0.machine.takesCalls ? nil : true }
    lose(connection, broken)
    return failure ?? Self.closed
  }

  private func lose(_ connection: PluginConnection, _ failure: PluginFailure) {
    state.update { state in
      if state.connection === connection { state.machine.lost(failure, now: WallClock.monotonicTime()) }
      state.wakeUps += 1
    }
  }

  // MARK: The thread

  private func run() {
    while true {
      reloadAfterReplacedFile(isThorough: true)
      let isWithheld = withholdsWork()
      let (action, connection, wakeUps) = state.withLock {
        ($0.machine.next(now: WallClock.monotonicTime(), isWithheld: isWithheld), $0.connection, $0.wakeUps)
      }
      switch action {
      case .start: launch()
      case .stop, .kill: end(connection, isLost: action == .kill)
      case .checkLiveness:
        if let connection, !connection.isAlive(within: Supervision.silenceLimit) {
          lose(connection, PluginFailure("it hangs"))
        }
        state.withLock { $0.machine.responded(now: WallClock.monotonicTime()) }
      case .wait(let time):
        let isWoken = state.wait(atMost: time) { $0.wakeUps != wakeUps ? true : nil } != nil
        if !isWoken, let connection, !connection.isOpen { _ = failure(of: connection, "") }
      case .end: return state.update { $0.hasThread = false }
      }
    }
  }

  private func launch() {
    let (number, previous) = state.withLock { state in
      state.output = PluginOutput()
      return (state.machine.begunStarts, state.machine.failure)
    }
    let watcher = PluginConnection.Watcher(
      launched: { [state] program in
        let isClosed = state.withLock { state in
          state.program = program
          return state.machine.isClosed
        }
        if isClosed { program.kill() }
      },
      exited: { [weak state] how in
        state?.update { state in
          if state.machine.begunStarts == number {
            state.machine.lost(PluginFailure(how), now: WallClock.monotonicTime())
          }
          state.wakeUps += 1
        }
      },
      log: { [log, weak state] line in
        log.write(state?.withLock { $0.output.add(line) } ?? .debug, "a plugin reports", ["text": line])
      })
    do throws(PluginFailure) {
      let connection = try start(watcher)
      state.update { state in
        state.connection = connection
        state.machine.started(now: WallClock.monotonicTime())
      }
      log.write(.info, "started a plugin", ["name": connection.entry.name, "version": connection.entry.versionText])
    } catch {
      state.update { $0.machine.failedToStart(error, now: WallClock.monotonicTime()) }
      if error != previous { log.write(.error, "cannot start a plugin; will retry", details(of: error)) }
    }
  }

  private func end(_ connection: PluginConnection?, isLost: Bool) {
    if isLost {
      connection?.kill()
      log.write(.error, "a plugin has failed, and is started again", details(of: failure))
    } else {
      connection?.stop()
    }
    state.update { state in
      state.connection = nil
      state.machine.ended()
    }
  }

  private func details(of failure: PluginFailure?) -> StringMap<String> {
    ["error": failure?.description ?? "", "output": state.withLock { $0.output.lastLines }.joined(separator: " | ")]
  }
}
