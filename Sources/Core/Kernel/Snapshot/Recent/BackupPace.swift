package import EngineAPI
internal import Primitives

/// What a schedule may spend on following changes.
struct BackupLimits: Sendable, Equatable {
  var timePercent: Int64 = 5
  var bytesPerDay: Int64 = 1_000_000_000
}

/// Decides when a schedule that follows changes takes its next snapshot.
///
/// Time and bytes each have a budget that refills steadily. A full budget pays for a few snapshots in a row, so a
/// single change is saved at once even in a large store. Only a stream of changes stretches the interval.
package struct BackupPace: Record, Equatable {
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
  package private(set) var last: SnapshotScheduleStatus.Success?
  /// When the budgets are full again.
  private var timeIsFull: Timestamp = Timestamp(seconds: 0)
  private var bytesAreFull: Timestamp = Timestamp(seconds: 0)

  package init() {}

  package static let schema: RecordSchema<BackupPace> = RecordSchema("the pace of a backup") { pace in
    pace.state(\.last, "last")
    pace.state(\.timeIsFull, "time_full")
    pace.state(\.bytesAreFull, "bytes_full")
  }

  /// Nil if everything is saved.
  func due(_ unsaved: Unsaved, _ limits: BackupLimits, now: Timestamp) -> Timestamp? {
    guard let oldest = unsaved.oldest else { return nil }
    // The clock was set back.
    if oldest > now || last?.start.isAhead(of: now) == true { return now }
    var routine = oldest + Self.routineDelay
    var urgent = unsaved.urgent.map { $0 + Self.urgentDelay }
    if let last {
      let (time, bytes) = Self.costs(of: last, limits)
      let affordable = max(
        last.start + Self.minInterval, timeIsFull + min(time, Self.timeRefill) - Self.timeRefill,
        bytesAreFull + min(bytes, Self.bytesRefill) - Self.bytesRefill)
      urgent = urgent.map { max($0, affordable) }
      // Logins must not use up what a new secret needs.
      routine = max(routine, timeIsFull, bytesAreFull)
    }
    return min(routine, urgent ?? routine)
  }

  mutating func spend(on snapshot: SnapshotScheduleStatus.Success, _ limits: BackupLimits) {
    if last?.start.isAhead(of: snapshot.start) == true { refill() }
    let (time, bytes) = Self.costs(of: snapshot, limits)
    timeIsFull = max(timeIsFull, snapshot.start) + time
    bytesAreFull = max(bytesAreFull, snapshot.start) + bytes
    last = snapshot
  }

  mutating func refill() {
    timeIsFull = Timestamp(seconds: 0)
    bytesAreFull = Timestamp(seconds: 0)
  }

  /// How long each budget takes to make up for the snapshot.
  private static func costs(
    of snapshot: SnapshotScheduleStatus.Success, _ limits: BackupLimits
  ) -> (time: TimeSpan, bytes: TimeSpan) {
    func span(_ seconds: Double) -> TimeSpan { .milliseconds(Int64(min(max(seconds, 0), 1e8) * 1000)) }
    let duration = Double((snapshot.end - snapshot.start).nanoseconds) / 1e9
    let share = Double(snapshot.bytes) / Double(limits.bytesPerDay)
    return (span(duration * 100 / Double(limits.timePercent)), span(share * 10 * Double(bytesRefill.seconds)))
  }
}
