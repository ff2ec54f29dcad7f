internal import Primitives

/// Remembers which events were written lately, so that a repeated one raises the count of the first one.
struct EventLedger: Sendable {
  enum Action: Sendable, Equatable {
    case create
    case raise(ObjectName, count: Int64)
    case nothing
  }

  struct Entry: Sendable {
    var event: ObjectName
    /// With those that were not written.
    var count: Int64
    var written: Timestamp
  }

  /// A repeated event is written at most once in this time. Otherwise one broken server would fill the API server's
  /// storage.
  static let pause = TimeSpan.minutes(5)
  /// API servers delete events after an hour.
  private static let lifetime = TimeSpan.hours(1)
  private static let maximumEntries = 10_000

  private var entries: StringMap<Entry> = [:]

  /// - Parameter key: says what the event is about, and its text.
  mutating func add(_ key: String, now: Timestamp) -> Action {
    guard var entry = entries[key], now - entry.written < Self.lifetime else { return .create }
    entry.count &+= 1
    defer { entries[key] = entry }
    if now - entry.written < Self.pause { return .nothing }
    entry.written = now
    return .raise(entry.event, count: entry.count)
  }

  mutating func created(_ event: ObjectName, _ key: String, now: Timestamp) {
    if entries.count >= Self.maximumEntries {
      entries = entries.filter { now - $0.value.written < Self.pause }
      if entries.count >= Self.maximumEntries { entries = [:] }
    }
    entries[key] = Entry(event: event, count: 1, written: now)
  }
}
