internal import JSONText
internal import Primitives
internal import StorageAPI

/// The last trusted time, as the leader stores it.
struct TimeRecord: Sendable, Equatable {
  var time: Timestamp
  /// What servers have added to `time` for expiries since a clock was last usable.
  var margin = TimeSpan.zero
  /// How often operators have reset the time. Only a record with a higher number takes a node's trusted time back.
  var resets: Int64 = 0
  /// A leader has served with a clock that was ahead, so tokens and leases may be dated in the future.
  var hasRunAhead = false

  var bytes: [UInt8] {
    let record: JSONObject = [
      "time": .int(time.nanoseconds), "margin": .int(margin.nanoseconds), "resets": .int(resets),
      "ran_ahead": .bool(hasRunAhead),
    ]
    return JSONText(record).bytes
  }
}

extension TimeRecord {
  /// Nil if there is none, as in the data of earlier releases.
  init?(_ stored: StoredValue?) {
    guard let stored, let record = try? JSONParser.parse(stored.bytes), let time = record["time"]?.int64Value else {
      return nil
    }
    self.init(
      time: Timestamp(nanoseconds: time), margin: TimeSpan(nanoseconds: record["margin"]?.int64Value ?? 0),
      resets: record["resets"]?.int64Value ?? 0, hasRunAhead: record["ran_ahead"]?.boolValue ?? false)
  }
}
