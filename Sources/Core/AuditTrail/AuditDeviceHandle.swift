internal import AuditAPI
internal import Primitives
internal import ServerMetrics
internal import Synchronization

/// An opened device with the options that determine its entries. `AuditBroker.prepare` creates it.
package final class AuditDeviceHandle: Sendable {
  /// With a trailing slash.
  package let path: String
  /// Unique in this process, also after the device is gone.
  let number: UInt64
  let options: AuditOptions
  let hash: SaltedHash
  let writer: DeviceWriter
  let entryMetrics: EntryMetrics
  /// The number of entries that wait for the device.
  let queue: Gauge
  /// Whether the last entry failed. Only changes are logged.
  let isFailing = Atomic(false)
  let hasWritten: Atomic<Bool> = Atomic(false)
  let health: Locked<AuditDeviceHealth>
  /// `isFailing` as 1 or 0.
  let failing: Gauge

  init(path: String, options: AuditOptions, hash: SaltedHash, writer: DeviceWriter, metrics: MetricsRegistry) {
    self.path = path
    number = Self.created.wrappingAdd(1, ordering: .relaxed).newValue
    self.options = options
    self.hash = hash
    self.writer = writer
    health = Locked(AuditDeviceHealth(path: path, takesAllRequests: !options.isFallback && options.filter == nil))
    let label = [("device", path)]
    entryMetrics = EntryMetrics(
      requests: metrics.summary("vault.audit.\(path).log_request"),
      responses: metrics.summary("vault.audit.\(path).log_response"),
      requestFailures: metrics.counter("vault.audit.device.log_request_failure", label),
      responseFailures: metrics.counter("vault.audit.device.log_response_failure", label))
    queue = metrics.gauge("vault.audit.device.queue", label)
    failing = metrics.gauge("vault.audit.device.failing", label)
  }

  private static let created = Atomic<UInt64>(0)

  /// Formats entries as lines for this device.
  /// - Parameter cachedHashes: values that were hashed before.
  func lines(
    for entries: [DeviceEntry], cachedHashes: [HashedText] = [], about request: AuditRequest
  ) -> [UInt8] {
    guard options.exclusions.isEmpty, case .json = options.format else {
      return entries.reduce(into: []) { lines, entry in
        var writer = EntryWriter(self, cachedHashes: cachedHashes, reserving: entry.estimatedBytes)
        writer.entry(entry)
        lines += Array(options.prefix.utf8) + reshaped(writer.bytes, request.subject) + [UInt8(ascii: "\n")]
      }
    }
    var writer = EntryWriter(self, cachedHashes: cachedHashes, reserving: entries.reduce(0) { $0 &+ $1.estimatedBytes })
    for entry in entries { writer.line(options.prefix, entry) }
    return writer.bytes
  }
}
