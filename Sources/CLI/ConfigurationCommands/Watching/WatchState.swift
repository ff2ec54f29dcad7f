internal import ConfigurationAsCode
internal import Primitives

/// What one run of a watch has done. Objects are named by their titles.
struct WatchOutcome {
  struct Item: Equatable {
    let title: String
    /// Such as `created`.
    let verb: String
  }

  var made: [Item] = []
  /// The changes that are left. Nil if the files could not be compared with the server.
  var pending: [String]?
  var undeclared: [String] = []
  /// Of the applications that the run has removed.
  var remainingData: [RemainingData] = []
  /// Nil like `pending`.
  var declared: DeclaredConfiguration?
  /// Nil if the files were refused.
  var secretsWithCopies: [ApplicationSecret]?
  var comparedSecrets: [ComparedSecrets] = []
  var failures: [ChangeRun.Failure] = []
}

/// Decides when a watch applies the files, and what it reports.
struct WatchState {
  enum Report: Equatable {
    case applied([WatchOutcome.Item])
    /// Objects that had agreed with the same files before.
    case driftCorrected([WatchOutcome.Item])
    case undeclared([String])
    case failed(String)
  }

  /// A server that is installed together with the watch is there within these, so they come each second.
  private static let earlyAttempts = 120
  private static let backoff: Backoff = Backoff(shortest: .seconds(1), longest: .seconds(10))
  private static let pauseBetweenReminders = TimeSpan.minutes(1)

  /// Some changes leave the revision alone. Logins create entities, for example, and `-prune` may want those gone.
  private static let longestRest: TimeSpan = .hours(12)

  let interval: TimeSpan
  /// Those of the last run that had any.
  private(set) var files: [SourceFile]?
  /// On a clock that only goes forward.
  private(set) var due = Timestamp(seconds: 0)
  /// What the last comparison of `files` has left to do.
  private var pending: StringSet?
  private var undeclared: StringSet = []
  private var hasReachedServer = false
  private var failedRuns = 0
  private var reportedFailure: (subjects: [String], at: Timestamp)?

  /// The server's revision when it last agreed with `files`.
  private(set) var agreement: (revision: String, at: Timestamp, secrets: [ComparedSecrets])?

  init(interval: TimeSpan) { self.interval = interval }

  /// - Parameter files: nil if they cannot be read.
  /// - Returns: whether a run is due.
  mutating func begin(_ files: [SourceFile]?, now: Timestamp) -> Bool {
    guard let files else { return failedRuns == 0 || now >= due }
    if files == self.files { return now >= due }
    self.files = files
    pending = nil
    failedRuns = 0
    reportedFailure = nil
    agreement = nil
    return true
  }

  /// Whether the run that is due can be left out, because nothing that it compares has changed on either side.
  /// - Parameter isUnchanged: reads the secrets in these buckets again.
  mutating func rests(
    at revision: WatchContact.Revision?, now: Timestamp, isUnchanged: (ComparedSecrets, Set<Int>) -> Bool
  ) -> Bool {
    guard let agreement, let revision, now - agreement.at < Self.longestRest else { return false }
    guard let buckets = agreement.revision == revision.name ? [] : revision.secretBuckets,
      agreement.secrets.allSatisfy({ isUnchanged($0, buckets) })
    else { return false }
    self.agreement?.revision = revision.name
    due = now + interval
    return true
  }

  mutating func finish(_ outcome: WatchOutcome, revision: String? = nil, now: Timestamp) -> [Report] {
    agreement =
      outcome.failures.isEmpty && outcome.pending == [] ? revision.map { ($0, now, outcome.comparedSecrets) } : nil
    let reports = changes(outcome) + failures(outcome, now: now)
    due = now + (outcome.failures.isEmpty ? interval : min(interval, retryPause))
    return reports
  }

  private mutating func changes(_ outcome: WatchOutcome) -> [Report] {
    guard let left = outcome.pending else { return [] }
    if !hasReachedServer {
      hasReachedServer = true
      failedRuns = 0
    }
    let drift = outcome.made.filter { pending?.contains($0.title) == false }
    let applied = outcome.made.filter { pending?.contains($0.title) != false }
    var reports: [Report] = []
    // Also without changes, so that people see that new files have arrived or that a failure is over.
    if !applied.isEmpty || outcome.failures.isEmpty && (pending == nil || reportedFailure != nil) {
      reports.append(.applied(applied))
    }
    if !drift.isEmpty { reports.append(.driftCorrected(drift)) }
    let new = outcome.undeclared.filter { !undeclared.contains($0) }
    if !new.isEmpty { reports.append(.undeclared(new)) }
    pending = StringSet(left)
    undeclared = StringSet(outcome.undeclared)
    return reports
  }

  private mutating func failures(_ outcome: WatchOutcome, now: Timestamp) -> [Report] {
    guard !outcome.failures.isEmpty else {
      failedRuns = 0
      reportedFailure = nil
      return []
    }
    failedRuns &+= 1
    let subjects = outcome.failures.map(\.subject)
    if let last = reportedFailure, last.subjects == subjects, now - last.at < Self.pauseBetweenReminders { return [] }
    reportedFailure = (subjects, now)
    return outcome.failures.map { .failed($0.text) }
  }

  private var retryPause: TimeSpan {
    if !hasReachedServer && failedRuns <= Self.earlyAttempts { return .seconds(1) }
    return Self.backoff.pause(afterFailures: failedRuns)
  }
}
