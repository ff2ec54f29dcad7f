package import EngineAPI
package import JSONText
internal import Kernel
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

  // MARK: The storage

  /// Tells providers apart whose buckets have the same name: the host and port of the endpoint. Empty for the cloud
  /// that the storage type is named after.
  var provider: String {
    let names: StringMap<String> = [
      "aws-s3": "aws_s3_endpoint", "google-gcs": "google_endpoint", "azure-blob": "azure_endpoint",
    ]
    let url = (names[storageType].flatMap { settings[$0]?.stringValue } ?? "").lowercased()
    let rest = url.after(prefix: "https://") ?? url.after(prefix: "http://") ?? url[...]
    var host = String(decoding: rest.utf8.prefix { $0 != UInt8(ascii: "/") }, as: UTF8.self)
    if host.hasSuffix(":443") { host.removeLast(4) }
    if [".amazonaws.com", ".googleapis.com", ".core.windows.net"].contains(where: { host.hasSuffix($0) }) { return "" }
    return host.after(prefix: (settings["aws_s3_bucket"]?.stringValue ?? "") + ".").map(String.init) ?? host
  }

  /// What a person runs to replace the data by one of this schedule's snapshots.
  func commandToRestore(_ url: String) -> String {
    let command = "coffer operator raft snapshot restore"
    if let path = url.after(prefix: "file://") { return "\(command) \(path)" }
    guard url.hasPrefix("s3://") else { return "\(command) DOWNLOADED_FILE" }
    var words = [command]
    if let region = settings["aws_s3_region"]?.stringValue, !region.isEmpty { words.append("-s3-region=" + region) }
    if let endpoint = settings["aws_s3_endpoint"]?.stringValue, !endpoint.isEmpty {
      let isPlain = settings["aws_s3_disable_tls"] == true && !ParsedURL(endpoint).isHTTP
      words.append("-s3-endpoint=" + (isPlain ? "http://" : "") + endpoint)
    }
    return (words + [url]).joined(separator: " ")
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
