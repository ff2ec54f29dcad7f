internal import AuditAPI
internal import Glibc
internal import Primitives

/// Regular work for the files of a log. Compression takes seconds, so another thread does it.
final class LogMaintenance: Sendable {
  private struct State {
    var isRunning = false
    var lastRun: Timestamp?
    var lastWarning: Timestamp?
    var events: [AuditDeviceCondition.Event] = []
    var forecast: SpaceForecast?
    var budget: SpaceBudget?
  }

  private static let interval = TimeSpan.minutes(10)
  private static let warningInterval = TimeSpan.hours(24)

  private let retention: LogRetention
  private let clock: WallClock
  private let state = Locked(State())

  init(of file: AppendedFile, retention: LogRetention, clock: WallClock) {
    self.retention = retention
    self.clock = clock
    makeRoom(beside: file)
  }

  /// Nil without a limit of space.
  var budget: SpaceBudget? { state.withLock { $0.budget } }

  /// The next call of `condition` starts the work. A burst of entries could fill the volume until then, so this makes
  /// room at once, unless it would have to read the files of a chain.
  func hasRotated(to file: AppendedFile) {
    if !retention.isChained { makeRoom(beside: file) }
    state.withLock { $0.lastRun = nil }
  }

  private func makeRoom(beside file: AppendedFile) {
    let (budget, events) = retention.makeRoom(beside: file)
    state.withLock { state in
      state.budget = budget
      state.events += events
    }
  }

  func condition(of file: AppendedFile, runsInBackground: Bool = true) -> AuditDeviceCondition {
    let now = clock.now()
    let isDue = state.withLock { state in
      guard !state.isRunning, state.lastRun.map({ now - $0 >= Self.interval || now < $0 }) ?? true else { return false }
      state.isRunning = true
      state.lastRun = now
      return true
    }
    if isDue {
      if !runsInBackground {
        run(file, now)
      } else if let thread = BackgroundThread({ [self] in run(file, now) }) {
        thread.detach()
      } else {
        state.withLock { $0.isRunning = false }
      }
    }
    return state.withLock { state in
      defer { state.events = [] }
      return AuditDeviceCondition(
        freeBytes: file.freeBytes, timeUntilFull: state.forecast?.timeUntilFull,
        isShortOfSpace: state.forecast?.needsAttention ?? false, events: state.events)
    }
  }

  private func run(_ file: AppendedFile, _ now: Timestamp) {
    var events = retention.run(now: now)
    makeRoom(beside: file)
    // A log with a budget does not fill its volume.
    let forecast =
      budget != nil
      ? nil
      : SpaceForecast(
        freeBytes: file.freeBytes, logBytes: file.status.bytes, logStart: file.created, rotated: retention.series.files,
        deletionAge: retention.settings.deletionAge, now: now)
    state.withLock { state in
      if let forecast, forecast.needsAttention,
        state.lastWarning.map({ now - $0 >= Self.warningInterval }) ?? true
      {
        state.lastWarning = now
        events.append(
          .warning(
            "the volume of the audit log will be full in \(forecast.timeUntilFull.seconds / 3600) hours, before old "
              + "files may be deleted; then the server refuses requests: enlarge the volume"))
      }
      state.events += events
      state.forecast = forecast
      state.isRunning = false
    }
  }
}
