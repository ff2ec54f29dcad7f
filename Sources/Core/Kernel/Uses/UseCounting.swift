package import EngineAPI
package import Primitives

/// Since when no use has gone uncounted. A state machine without a clock.
package struct UseCounting: Record, Equatable {
  /// Nil while uses are not counted.
  package private(set) var since: Timestamp?
  /// The last day on which a node has found that it lost uses, or 0.
  package private(set) var lastLoss: Int64 = 0
  /// See `LastRestore.id`. Empty if the data has never been restored.
  private var restoreID: String = ""

  package init() {}

  package static let schema: RecordSchema<UseCounting> = RecordSchema("the counting of uses") { counting in
    counting.state(\.since, "since")
    counting.state(\.lastLoss, "last_loss")
    counting.state(\.restoreID, "restore_id")
  }

  /// - Parameter isCounted: whether all nodes count uses now.
  mutating func advance(to now: Timestamp, restoreID: String, isCounted: Bool) {
    let isAhead = since.map { $0.day > now.day + 1 } ?? false
    if restoreID != self.restoreID || isAhead { interrupt() }
    self.restoreID = restoreID
    // The time from a clock that was never set until its correction would count as decades without a use.
    since = isCounted && now >= ClockRule.earliestSetClock ? since ?? now : nil
  }

  /// Makes the counting begin again.
  mutating func interrupt() { since = nil }

  mutating func noteLoss(on day: Int64) { lastLoss = max(lastLoss, day) }

  /// The whole days before today on which an object certainly existed, uses were counted, and it had none.
  package func unusedDays(of record: UseRecord, today: Int64) -> Int64 {
    since.map { max(0, today - max($0.day, record.used, record.written) - 1) } ?? 0
  }
}

extension Timestamp {
  /// The days since 1970 in UTC.
  package var day: Int64 { seconds / 86_400 }
}
