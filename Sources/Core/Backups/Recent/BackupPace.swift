package import EngineAPI
internal import Kernel
internal import Primitives

/// What a schedule may spend on following changes.
struct BackupLimits: Sendable, Equatable {
  var timePercent: Int64 = 5
  var bytesPerDay: Int64 = 1_000_000_000
}

/// What an attempt to store a snapshot has cost, whether or not it has succeeded.
struct SnapshotCost: Sendable, Equatable {
  /// The server's own work, without the time that it has waited for the storage.
  var work: TimeSpan = .zero
  var sentBytes: Int = 0
}

/// Decides when a schedule that follows changes takes its next snapshot.
///
/// Time and bytes each have a budget that refills steadily. A full budget pays for a few snapshots in a row, so a
/// single change is saved at once even in a large store. Only a stream of changes stretches the interval. Routine
/// changes wait until all that was spent has flowed back, and urgent ones ignore what routine ones have spent.
package struct BackupPace: Record, Equatable {
  enum Limit: Sendable { case time, bytes }

  /// When the budgets are full again.
  private struct Debt: Equatable {
    var time: Timestamp = Timestamp(seconds: 0)
    var bytes: Timestamp = Timestamp(seconds: 0)

    mutating func add(_ cost: (time: TimeSpan, bytes: TimeSpan), at start: Timestamp) {
      time = max(time, start) + cost.time
      bytes = max(bytes, start) + cost.bytes
    }
  }

  /// Lets the writes of one command share a snapshot.
  private static let urgentDelay: TimeSpan = .seconds(1)
  /// Five minutes, less the time for the upload.
  private static let routineDelay: TimeSpan = .seconds(290)
  private static let minInterval: TimeSpan = .seconds(5)
  /// How long an empty budget takes to refill. For bytes, a full one is a tenth of the daily limit, and the other nine
  /// tenths flow in during the day.
  private static let timeRefill: TimeSpan = .minutes(5)
  private static let bytesRefill: TimeSpan = .seconds(9600)

  /// The last snapshot of a change.
  package var last: SnapshotScheduleStatus.Success?
  private var lastAttempt: Timestamp = Timestamp(seconds: 0)
  /// The next snapshot is expected to cost the same.
  private var lastCost: SnapshotCost = SnapshotCost()
  private var all: Debt = Debt()
  private var urgent: Debt = Debt()

  package init() {}

  package static let schema: RecordSchema<BackupPace> = RecordSchema("the pace of a backup") { pace in
    pace.state(\.last, "last")
    pace.state(\.lastAttempt, "last_attempt")
    pace.state(\.lastCost.work, "last_work")
    pace.state(\.lastCost.sentBytes, "last_bytes")
    pace.state(\.all.time, "work_full")
    pace.state(\.all.bytes, "bytes_full")
    pace.state(\.urgent.time, "urgent_work_full")
    pace.state(\.urgent.bytes, "urgent_bytes_full")
  }

  /// Nil if everything is saved.
  func due(_ unsaved: Unsaved, _ limits: BackupLimits, now: Timestamp) -> Timestamp? {
    guard let oldest = unsaved.oldest else { return nil }
    // The clock was set back.
    if oldest > now || lastAttempt.isAhead(of: now) { return now }
    let routine = max(oldest + Self.routineDelay, all.time, all.bytes)
    guard let since = unsaved.urgent else { return routine }
    return min(routine, max(since + Self.urgentDelay, lastAttempt + Self.minInterval, affordable(limits).time))
  }

  /// When the budgets pay for the next urgent snapshot, and which of them is the later one.
  func affordable(_ limits: BackupLimits) -> (time: Timestamp, limit: Limit) {
    let cost = Self.refillTimes(of: lastCost, limits)
    let time = urgent.time + min(cost.time, Self.timeRefill) - Self.timeRefill
    let bytes = urgent.bytes + min(cost.bytes, Self.bytesRefill) - Self.bytesRefill
    return time > bytes ? (time, .time) : (bytes, .bytes)
  }

  mutating func spend(_ cost: SnapshotCost, at start: Timestamp, isUrgent: Bool, _ limits: BackupLimits) {
    if lastAttempt.isAhead(of: start) { refill() }
    let times = Self.refillTimes(of: cost, limits)
    all.add(times, at: start)
    if isUrgent { urgent.add(times, at: start) }
    lastAttempt = start
    lastCost = cost
  }

  mutating func refill() {
    all = Debt()
    urgent = Debt()
  }

  /// How long each budget takes to make up for the cost.
  private static func refillTimes(of cost: SnapshotCost, _ limits: BackupLimits) -> (time: TimeSpan, bytes: TimeSpan) {
    func span(_ seconds: Double) -> TimeSpan { .milliseconds(Int64(min(max(seconds, 0), 1e8) * 1000)) }
    let work = Double(cost.work.nanoseconds) / 1e9
    let share = Double(cost.sentBytes) / Double(limits.bytesPerDay)
    return (span(work * 100 / Double(limits.timePercent)), span(share * 10 * Double(bytesRefill.seconds)))
  }
}
