package import Primitives
package import StorageAPI

/// An index in storage that groups entries by the hour in which they are due: `<prefix><hour>/<name>`. So a start reads
/// only the entries of the next hour. Hours are counted since the epoch.
package struct HourlyIndex: Sendable {
  /// Ends in "/".
  package let prefix: String

  package init(prefix: String) { self.prefix = prefix }

  package static func hour(of time: Timestamp) -> Int64 { max(0, time.seconds) / 3600 }
  package static func start(ofHour hour: Int64) -> Timestamp { Timestamp(seconds: hour &* 3600) }

  package func key(_ name: String, at time: Timestamp) -> String {
    let digits = String(Self.hour(of: time))
    // Leading zeros keep the hours in order.
    let folder = String(repeating: "0", count: max(0, 8 - digits.utf8.count)) + digits + "/"
    return prefix + folder + name
  }

  /// How many more entries the batch adds than it deletes.
  func growth(by batch: WriteBatch) -> Int {
    batch.writes.reduce(0) { sum, write in
      switch write {
      case .put(let key, _) where key.hasPrefix(prefix): sum + 1
      case .delete(let key) where key.hasPrefix(prefix): sum - 1
      default: sum
      }
    }
  }

  /// Calls `body` for every entry whose hour is greater than `after` and at most `last`.
  package func forEachEntry(
    in store: any LogicalStore, after: Int64 = -1, through last: Int64 = .max,
    _ body: (_ hour: Int64, _ name: String, _ key: String) throws -> Void
  ) throws {
    try store.forEachName(below: prefix) { folder in
      guard let hour = Int64(folder.dropLast()), hour > after, hour <= last else { return }
      try store.forEachName(below: prefix + folder) { name in try body(hour, name, prefix + folder + name) }
    }
  }
}
