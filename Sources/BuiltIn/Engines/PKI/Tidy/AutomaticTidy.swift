internal import EngineAPI
internal import Primitives

/// When to tidy without a request, and what (`config/auto-tidy`).
struct AutomaticTidy: Record {
  var isEnabled = false
  var interval = TimeSpan.hours(12)
  var shortestDelay = TimeSpan.minutes(5)
  var longestDelay = TimeSpan.minutes(15)
  var countsCertificates = false
  private var publishesCounts = false
  var options = TidyOptions()

  static let schema: RecordSchema<AutomaticTidy> = RecordSchema("automatic tidying", durations: .seconds) { tidy in
    tidy.field(\.isEnabled, "enabled", "Whether to tidy regularly.")
    tidy.field(\.interval, "interval_duration", "The time between two runs, 12h by default.")
    tidy.field(\.shortestDelay, "min_startup_backoff_duration", "The shortest delay after the server's start.")
    tidy.field(\.longestDelay, "max_startup_backoff_duration", "The longest delay after the server's start.")
    tidy.field(
      \.countsCertificates, "maintain_stored_certificate_counts", "Whether tidy-status has the number of certificates.")
    tidy.field(\.publishesCounts, "publish_stored_certificate_count_metrics", "Accepted, and does nothing.")
    let options = TidyOptions.schema(
      bufferError: { name, seconds in "given \(name) must be at least one second; got: \(seconds)" },
      pauseError: "unable to parse given pause_duration")
    tidy.include(\.options, options)
    tidy.rule { settings, _ in try settings.check() }
  }

  private func check() throws(EngineError) {
    guard longestDelay >= shortestDelay else {
      throw .invalid(
        "max_startup_backoff_duration \(longestDelay.goDescription) must be greater or equal to "
          + "min_startup_backoff_duration \(shortestDelay.goDescription)")
    }
    if publishesCounts && !countsCertificates {
      throw .invalid(
        "Can not publish a running storage metrics count to metrics without first maintaining that count.  Enable "
          + "`maintain_stored_certificate_counts` to enable `publish_stored_certificate_count_metrics`.")
    }
    if isEnabled && options.operations.isEmpty {
      throw .invalid("Auto-tidy enabled but no tidy operations were requested. \(TidyOptions.hint)")
    }
  }
}

/// Decides when the next automatic run is due.
struct TidyTimer: Sendable {
  /// From 0 to 255, so that the nodes and mounts do not all begin at the same time.
  private let spread: Int64
  private let start: Timestamp
  /// When the last run ended, or the mount was opened.
  private(set) var lastEnd: Timestamp
  private var hasRun = false

  init(random: RandomSource, now: Timestamp) {
    spread = Int64(random.bytes(1)[0])
    start = now
    lastEnd = now
  }

  mutating func noteEnd(_ time: Timestamp) {
    lastEnd = time
    hasRun = true
  }

  /// Nil if there are no automatic runs.
  func next(_ settings: AutomaticTidy) -> Timestamp? {
    guard settings.isEnabled else { return nil }
    if hasRun { return lastEnd + max(settings.interval, .minutes(1)) }
    let range = settings.longestDelay.nanoseconds - settings.shortestDelay.nanoseconds
    return start + settings.shortestDelay + TimeSpan(nanoseconds: range / 255 * spread)
  }
}

extension PKIMount {
  var storedAutomaticTidy: StoredRecord<AutomaticTidy> { StoredRecord(storage, "config/auto-tidy") }

  func automaticTidy() throws -> AutomaticTidy { try storedAutomaticTidy.get() ?? AutomaticTidy() }

  /// Starts an automatic run if one is due.
  /// - Returns: when to ask again.
  func tidyIfDue(now: Timestamp) throws -> Timestamp? {
    let settings = try automaticTidy()
    let last = tidy.withLock { $0.isRunning ? nil : $0.finished }
    let next = tidyTimer.withLock { timer in
      if let last, last != timer.lastEnd { timer.noteEnd(last) }
      // After a run while the clock was ahead, the next one is due now.
      return timer.next(settings).map { timer.lastEnd.isAhead(of: now) ? now : $0 }
    }
    guard let next, next <= now else { return next }
    // The end of the run asks for the next one.
    _ = try startTidy(settings.options, now: now)
    return nil
  }
}
