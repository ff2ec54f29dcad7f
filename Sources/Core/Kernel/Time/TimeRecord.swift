internal import EngineAPI
internal import Primitives

/// The last trusted time, as the leader stores it.
struct TimeRecord: Record, Equatable {
  var time: Timestamp = Timestamp(seconds: 0)
  /// What servers have added to `time` for expiries since a clock was last usable.
  var margin = TimeSpan.zero
  /// How often operators have reset the time. Only a record with a higher number takes a node's trusted time back.
  var resets: Int64 = 0
  /// A leader has served with a clock that was ahead, so tokens and leases may be dated in the future.
  var hasRunAhead = false

  static let schema: RecordSchema<TimeRecord> = RecordSchema("the trusted time") { record in
    record.state(\.time, "time").essential()
    record.state(\.margin, "margin")
    record.state(\.resets, "resets")
    record.state(\.hasRunAhead, "ran_ahead")
  }
}
