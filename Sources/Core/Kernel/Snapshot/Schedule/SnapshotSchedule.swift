package import EngineAPI
package import JSONText
internal import Primitives
internal import Schedules
internal import StorageAPI

/// The settings of regular snapshots.
package struct SnapshotSchedule: Sendable {
  /// As clients wrote them, with those of the storage. They contain secrets.
  package let settings: JSONObject
  private let times: Times
  /// How many snapshots the storage keeps.
  let retain: Int
  let filePrefix: String
  let storageType: String
  let followsChanges: Bool
  let followsChangesIfLocked: Bool
  let limits: BackupLimits
  let recentRetention: RecentRetention

  /// The beginning of the names of the snapshots that follow changes.
  var recentPrefix: String { SnapshotName.recentFolder + filePrefix }

  private enum Times {
    case every(TimeSpan)
    case cron(CronSchedule)
  }

  package static let defaultFilePrefix = "coffer-snapshot"
  /// Each restore reads the beginning of all files.
  static let maxRecentFiles: Int = 1000

  package init(_ settings: JSONObject) throws(EngineError) {
    self.settings = settings
    times = try Self.times(settings)
    guard let retain = Int(exactly: settings["retain"]?.int64Value ?? 1), retain >= 1 else {
      throw .invalid("retain must be at least 1")
    }
    self.retain = retain
    filePrefix = settings["file_prefix"]?.stringValue ?? Self.defaultFilePrefix
    let isName =
      !filePrefix.isEmpty && filePrefix.utf8.count <= 100 && filePrefix.utf8.first != UInt8(ascii: ".")
      && filePrefix.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F && $0 != UInt8(ascii: "/") }
    guard isName else { throw .invalid("file_prefix must be a part of a file name") }
    guard let storageType = settings["storage_type"]?.stringValue else { throw .invalid("storage_type is required") }
    self.storageType = storageType
    followsChanges = settings["follow_changes"] == true
    followsChangesIfLocked = settings["follow_changes_if_locked"] == true
    var limits = BackupLimits()
    limits.timePercent = settings["follow_max_time_percent"]?.int64Value ?? limits.timePercent
    limits.bytesPerDay = settings["follow_max_bytes_per_day"]?.int64Value ?? limits.bytesPerDay
    guard (1...100).contains(limits.timePercent) else {
      throw .invalid("follow_max_time_percent must be from 1 to 100")
    }
    guard limits.bytesPerDay >= 1_000_000 else { throw .invalid("follow_max_bytes_per_day must be at least 1000000") }
    self.limits = limits
    recentRetention = try Self.recentRetention(settings)
  }

  private static func recentRetention(_ settings: JSONObject) throws(EngineError) -> RecentRetention {
    var retention = RecentRetention()
    retention.maxFiles = settings["follow_retain_files"]?.int64Value.map { Int(clamping: $0) } ?? retention.maxFiles
    retention.maxBytes = settings["follow_retain_bytes"]?.int64Value.map { Int(clamping: $0) } ?? retention.maxBytes
    guard (RecentRetention.minFiles...maxRecentFiles).contains(retention.maxFiles) else {
      throw .invalid("follow_retain_files must be from \(RecentRetention.minFiles) to \(maxRecentFiles)")
    }
    guard retention.maxBytes >= 1_000_000 else { throw .invalid("follow_retain_bytes must be at least 1000000") }
    return retention
  }

  // MARK: Times

  private static func times(_ settings: JSONObject) throws(EngineError) -> Times {
    let seconds = settings["interval"]?.int64Value ?? 0
    guard let text = settings["schedule"]?.stringValue, !text.isEmpty else {
      guard seconds >= 60 else { throw .invalid("interval must be at least one minute") }
      return .every(.seconds(seconds))
    }
    guard seconds == 0 else { throw .invalid("set either interval or schedule, not both") }
    do throws(CronSchedule.ParseError) { return .cron(try CronSchedule(text)) } catch {
      throw .invalid("invalid schedule: \(error.reason)")
    }
  }

  /// How long after a snapshot at this time the next one is due.
  func pause(after time: Timestamp) -> TimeSpan {
    switch times {
    case .every(let interval): interval
    case .cron(let cron): cron.next(after: time).map { $0 - time } ?? .hours(24)
    }
  }
}
