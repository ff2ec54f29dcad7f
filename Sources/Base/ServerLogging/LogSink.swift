internal import Files
package import Primitives
internal import Synchronization

/// The output of the server log, with a level for each logger, and temporary listeners (`sys/monitor`).
package final class LogSink: Sendable {
  package typealias Output = @Sendable ([UInt8]) -> Void

  /// The state of all loggers with one name. No output or listener needs lines below `threshold`.
  final class Source: Sendable {
    let name: String
    let threshold: Atomic<UInt8>

    init(name: String, threshold: UInt8) {
      self.name = name
      self.threshold = Atomic(threshold)
    }
  }

  private struct Listener {
    let level: LogLevel
    let format: LogFormat
    let output: Output
    let ended: @Sendable () -> Void
  }

  private struct State {
    var format: LogFormat
    var level: LogLevel
    let output: Output
    var levelsByName: StringMap<LogLevel> = [:]
    var sources: StringMap<Source> = [:]
    var listeners: [UInt64: Listener] = [:]
    var nextListener: UInt64 = 1
    var acceptsListeners = true

    func level(of name: String) -> LogLevel { levelsByName[name] ?? level }

    func threshold(of name: String) -> UInt8 {
      listeners.values.reduce(level(of: name).rank) { min($0, $1.level.rank) }
    }

    func applyThresholds() {
      for (name, source) in sources { source.threshold.store(threshold(of: name), ordering: .relaxed) }
    }
  }

  private let clock: WallClock
  private let state: Locked<State>

  /// - Parameter output: gets complete lines. Several threads can call it at the same time.
  package init(
    format: LogFormat = .standard, level: LogLevel = .info, clock: WallClock = .system,
    output: @escaping @Sendable ([UInt8]) -> Void = LogSink.descriptor(2)
  ) {
    self.clock = clock
    state = Locked(State(format: format, level: level, output: output))
  }

  /// Discards all lines.
  package static var silent: LogSink { LogSink(level: .error, output: { _ in }) }

  /// Writes lines to a descriptor, which must stay open. Lines that cannot be written are lost.
  package static func descriptor(_ descriptor: Int32) -> @Sendable ([UInt8]) -> Void {
    let file = OpenFile(borrowing: descriptor)
    return { try? file.write($0) }
  }

  /// Loggers with the same name share their level.
  package func logger(_ name: String) -> Logger {
    let source = state.withLock { state in
      if let existing = state.sources[name] { return existing }
      let source = Source(name: name, threshold: state.threshold(of: name))
      state.sources[name] = source
      return source
    }
    return Logger(sink: self, source: source)
  }

  /// Sets the level of every logger, also of those with their own level.
  package func setLevel(_ level: LogLevel) {
    state.withLock { state in
      state.level = level
      state.levelsByName = [:]
      state.applyThresholds()
    }
  }

  /// False if there is no logger with this name.
  @discardableResult
  package func setLevel(_ level: LogLevel, for name: String) -> Bool {
    state.withLock { state in
      guard state.sources[name] != nil else { return false }
      state.levelsByName[name] = level
      state.applyThresholds()
      return true
    }
  }

  /// Removes the levels of single loggers, so all use the common level.
  package func resetLevels() {
    state.withLock { state in
      state.levelsByName = [:]
      state.applyThresholds()
    }
  }

  /// False if there is no logger with this name.
  @discardableResult
  package func resetLevel(for name: String) -> Bool {
    state.withLock { state in
      guard state.sources[name] != nil else { return false }
      state.levelsByName[name] = nil
      state.applyThresholds()
      return true
    }
  }

  /// The current level of each logger.
  package var levels: StringMap<LogLevel> {
    state.withLock { state in
      let current = state
      return StringMap(uniqueKeysWithValues: current.sources.keys.map { ($0, current.level(of: $0)) })
    }
  }

  /// Sends all lines from `level` up to a listener, whatever the loggers' levels are. Neither `output` nor `ended` may
  /// block. `ended` is called after the last line.
  package func addListener(
    level: LogLevel, format: LogFormat, ended: @escaping @Sendable () -> Void = {},
    _ output: @escaping @Sendable ([UInt8]) -> Void
  ) -> UInt64 {
    let (id, isAccepted) = state.withLock { state in
      let id = state.nextListener
      state.nextListener &+= 1
      if state.acceptsListeners {
        state.listeners[id] = Listener(level: level, format: format, output: output, ended: ended)
        state.applyThresholds()
      }
      return (id, state.acceptsListeners)
    }
    if !isAccepted { ended() }
    return id
  }

  /// Ends all listeners and refuses new ones, because the server stops. The log itself continues.
  package func endListeners() {
    let listeners = state.withLock { state in
      defer {
        state.acceptsListeners = false
        state.listeners = [:]
        state.applyThresholds()
      }
      return state.listeners.values
    }
    for listener in listeners { listener.ended() }
  }

  package var listenerCount: Int { state.withLock { $0.listeners.count } }

  package func removeListener(_ id: UInt64) {
    state.withLock { state in
      state.listeners[id] = nil
      state.applyThresholds()
    }
  }

  func write(_ source: Source, _ level: LogLevel, _ message: String, _ details: [(String, String)]) {
    let line = LogLine(time: clock.now(), level: level, name: source.name, message: message, details: details)
    var targets: [(LogFormat, Output)] = []
    state.withLock { state in
      if level >= state.level(of: source.name) { targets.append((state.format, state.output)) }
      for listener in state.listeners.values where level >= listener.level {
        targets.append((listener.format, listener.output))
      }
    }
    for (format, output) in targets { output(line.bytes(format)) }
  }
}
