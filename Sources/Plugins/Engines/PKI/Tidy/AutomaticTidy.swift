internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

private enum Fields {
  static let enabled = Field.bool("enabled", "Whether to tidy regularly.")
  static let interval = Field<TimeSpan>.duration("interval_duration", "The time between two runs, 12h by default.")
  static let least = Field<TimeSpan>.duration(
    "min_startup_backoff_duration", "The shortest delay after the server's start.")
  static let most = Field<TimeSpan>.duration(
    "max_startup_backoff_duration", "The longest delay after the server's start.")
  static let counts = Field.bool(
    "maintain_stored_certificate_counts", "Whether tidy-status has the number of certificates.")
  static let metrics = Field.bool("publish_stored_certificate_count_metrics", "Accepted, and does nothing.")
}

/// When to tidy without a request, and what (`config/auto-tidy`).
struct AutomaticTidy: Sendable {
  var isEnabled = false
  var interval = TimeSpan.hours(12)
  var shortestDelay = TimeSpan.minutes(5)
  var longestDelay = TimeSpan.minutes(15)
  var countsCertificates = false
  private var publishesCounts = false
  var options = TidyOptions()

  static let fields =
    [
      Fields.enabled.description, Fields.interval.description, Fields.least.description, Fields.most.description,
      Fields.counts.description, Fields.metrics.description,
    ] + TidyOptions.fields

  init() {}

  /// Also the stored record.
  var members: JSONObject {
    var members = options.members
    members["enabled"] = .bool(isEnabled)
    members["interval_duration"] = .int(interval.seconds)
    members["min_startup_backoff_duration"] = .int(shortestDelay.seconds)
    members["max_startup_backoff_duration"] = .int(longestDelay.seconds)
    members["maintain_stored_certificate_counts"] = .bool(countsCertificates)
    members["publish_stored_certificate_count_metrics"] = .bool(publishesCounts)
    return members
  }

  fileprivate init(record: [UInt8]) throws(StoreError) {
    guard let record = try? JSONParser.parse(record) else {
      throw .damaged("the settings for tidying cannot be read: restore a snapshot")
    }
    func span(_ name: String, _ usual: TimeSpan) -> TimeSpan { record[name]?.int64Value.map { .seconds($0) } ?? usual }
    options = TidyOptions(record: record)
    isEnabled = record["enabled"]?.boolValue ?? false
    interval = span("interval_duration", interval)
    shortestDelay = span("min_startup_backoff_duration", shortestDelay)
    longestDelay = span("max_startup_backoff_duration", longestDelay)
    countsCertificates = record["maintain_stored_certificate_counts"]?.boolValue ?? false
    publishesCounts = record["publish_stored_certificate_count_metrics"]?.boolValue ?? false
  }

  mutating func change(_ call: Call) throws(EngineError) {
    isEnabled = try call[Fields.enabled] ?? isEnabled
    interval = try call[Fields.interval] ?? interval
    shortestDelay = try call[Fields.least] ?? shortestDelay
    longestDelay = try call[Fields.most] ?? longestDelay
    countsCertificates = try call[Fields.counts] ?? countsCertificates
    publishesCounts = try call[Fields.metrics] ?? publishesCounts
    try options.change(
      call, bufferError: { name, seconds in "given \(name) must be at least one second; got: \(seconds)" },
      pauseError: "unable to parse given pause_duration")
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
  private static let automaticTidyKey = "config/auto-tidy"

  func automaticTidy() throws -> AutomaticTidy {
    try storage.get(Self.automaticTidyKey).map { try AutomaticTidy(record: $0.bytes) } ?? AutomaticTidy()
  }

  func changeAutomaticTidy(_ body: (inout AutomaticTidy) throws -> Void) throws -> AutomaticTidy {
    try storage.transaction { transaction in
      var settings =
        try transaction.get(Self.automaticTidyKey).map { try AutomaticTidy(record: $0) } ?? AutomaticTidy()
      try body(&settings)
      transaction.put(Self.automaticTidyKey, JSONText(settings.members).bytes)
      return settings
    }
  }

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
