internal import EngineAPI
internal import GRPC
internal import JSONText
internal import PluginPrograms
internal import Primitives
internal import Protobuf

/// Keeps the process of one plugin running as `Supervision` decides, and makes the calls to it. It has a thread from
/// its first use on, so a plugin that hangs delays nothing else.
final class Supervisor: Sendable {
  /// Starts the program, and prepares it for requests.
  typealias Start = @Sendable (PluginConnection.Watcher) throws(PluginFailure) -> PluginConnection
  typealias Log = @Sendable (_ message: StaticString, _ details: StringMap<String>) -> Void

  private struct State {
    var machine: Supervision = .init()
    var connection: PluginConnection?
    /// The newest process, also while it starts.
    var program: RunningProgram?
    var hasThread: Bool = false
    /// Changes when the thread has to ask the machine again.
    var wakeUps: Int = 0
  }

  /// Vault's limit for a request.
  private static let callLimit: TimeSpan = .seconds(90)
  /// For a start that is expected to succeed, and for one after a failed one.
  private static let startWait: TimeSpan = .seconds(45)
  private static let retryWait: TimeSpan = .seconds(2)
  private static let closed: PluginFailure = .init("the server has stopped it")

  private let state: ConditionLocked<State> = ConditionLocked(State())
  private let start: Start
  private let withholdsWork: @Sendable () -> Bool
  private let log: Log

  init(withholdsWork: @escaping @Sendable () -> Bool, log: @escaping Log, start: @escaping Start) {
    self.start = start
    self.withholdsWork = withholdsWork
    self.log = log
  }

  var isRunning: Bool { state.withLock { $0.machine.takesCalls } }
  /// Why the plugin does not run, or has crashed a moment ago.
  var failure: PluginFailure? { state.withLock { $0.machine.failure } }

  // MARK: Commands

  /// Starts the plugin in the background, now and after each failure.
  func keepRunning() { change { $0.isWanted = true } }

  /// Replaces the process, and waits for the new one.
  func reload() throws(PluginFailure) {
    let awaited = change { machine in
      machine.reload(now: WallClock.monotonicTime())
      return machine.begunStarts + 1
    }
    let result = state.wait(atMost: .seconds(80)) { state -> Result<Void, PluginFailure>? in
      if state.machine.isClosed { return .failure(Self.closed) }
      guard state.machine.finishedStarts >= awaited else { return nil }
      return state.machine.hasFailedToStart ? .failure(state.machine.failure ?? Self.closed) : .success(())
    }
    try (result ?? .failure(PluginFailure("it is still starting"))).get()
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
      log("the system cannot create a thread for a plugin", [:])
    }
    return result
  }

  // MARK: Calls

  /// Calls the plugin once, and starts it first if necessary. The calling thread blocks.
  /// - Parameters:
  ///   - subject: names a call that can create a credential, for the log.
  ///   - request: runs when the plugin is ready.
  /// - Throws: a `PluginFailure` if there is no response, and a `GRPCStatus` if that is the response.
  func call(
    _ method: String, subject: String? = nil, atMost limit: TimeSpan = callLimit,
    _ request: () throws -> ProtobufWriter
  ) throws -> [UInt8] {
    let connection = try beginCall()
    let responses = state.withLock { $0.machine.responses }
    var hasResponse = false
    defer {
      if state.withLock({ $0.machine.endCall(now: WallClock.monotonicTime(), hasResponse: hasResponse) }) {
        change { _ in }
      }
    }
    let request = try request()
    defer {
      if let subject, !hasResponse {
        log("a request got no response from its plugin, and may have left a credential behind", ["request": subject])
      }
    }
    do throws(GRPCError) {
      let reply = try connection.call(method, request, atMost: limit)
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
        if limit == Self.callLimit, state.withLock({ $0.machine.responses }) == responses { lose(connection, failure) }
        throw failure
      }
    }
  }

  /// Starts the plugin unless it runs.
  func awaitStart() throws(PluginFailure) {
    _ = try beginCall()
    change { _ = $0.endCall(now: WallClock.monotonicTime(), hasResponse: false) }
  }

  private func beginCall() throws(PluginFailure) -> PluginConnection {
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
    let result = state.wait(atMost: before.hasFailedToStart ? Self.retryWait : Self.startWait) {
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
    let (number, previous) = state.withLock { ($0.machine.begunStarts, $0.machine.failure) }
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
      log: { [log] line in if !Self.isForDebugging(line) { log("a plugin reports", ["text": line]) } })
    do throws(PluginFailure) {
      let connection = try start(watcher)
      state.update { state in
        state.connection = connection
        state.machine.started(now: WallClock.monotonicTime())
      }
      log("started a plugin", ["name": connection.entry.name, "version": connection.entry.versionText])
    } catch {
      state.update { $0.machine.failedToStart(error, now: WallClock.monotonicTime()) }
      if error != previous { log("cannot start a plugin; will retry", ["error": error.description]) }
    }
  }

  private func end(_ connection: PluginConnection?, isLost: Bool) {
    if isLost {
      log("a plugin has failed, and is started again", ["error": failure?.description ?? ""])
      connection?.kill()
    } else {
      connection?.stop()
    }
    state.update { state in
      state.connection = nil
      state.machine.ended()
    }
  }

  /// The SDK writes entries of all levels, and leaves it to the host to drop them. Low ones can contain secrets.
  private static func isForDebugging(_ line: String) -> Bool {
    line.hasPrefix(#"{"@level":"trace""#) || line.hasPrefix(#"{"@level":"debug""#)
      || ["trace", "debug"].contains((try? JSONParser.parse(line))?["@level"]?.stringValue ?? "")
  }
}
